import type { NodeStatus } from '../node/contract.ts';
import type { SignalingState } from './mesh/signaling-client.ts';
import { missingVotes, reachableOf, votersOf } from './supervisor/votes.ts';

/** Why a member of the cluster cannot write. */
export interface Outage {
  /**
   * `election`: enough voters are there, and writes will soon work again. `cut-off`: this tab reaches no other browser,
   * though voters may be open there. `others-left`: too many voters have left.
   */
  readonly cause: 'election' | 'cut-off' | 'others-left';
  /** The names of the voters in other browsers that this tab does not reach. */
  readonly missing: readonly string[];
  /** How many of them must come back. */
  readonly needed: number;
}

/** What the page knows of the other tabs, beyond what its node says. */
export interface Surroundings {
  readonly signaling: SignalingState;
  /** The members of the pages that the signaling server lists. Null: a page that has not said which one it runs. */
  readonly listed: readonly (string | null)[];
  /** The members that this tab runs in place of closed tabs. */
  readonly standIns: readonly string[];
}

export function outageOf(status: NodeStatus, { signaling, listed, standIns }: Surroundings): Outage {
  const { members, voting } = status;
  const present = [...reachableOf(status), ...standIns, ...(voting?.siblings?.closed ?? [])];
  const missing = members.filter(({ id }) => votersOf(status).includes(id) && !present.includes(id));
  const needed = missingVotes(status, present);
  const mayBeOpen = ({ id }: { id: string }): boolean =>
    voting?.left.includes(id) !== true &&
    (['lost', 'connecting'].includes(signaling.state) || listed.includes(id) || listed.includes(null));
  const isCutOff = missing.some(mayBeOpen) && othersOf(status).length === 0;
  const cause = needed === 0 ? 'election' : isCutOff ? 'cut-off' : 'others-left';
  return { cause, missing: missing.map(({ name }) => name), needed };
}

export function describeOutage({ cause, missing, needed }: Outage): string {
  if (cause === 'election') return 'The tabs choose a leader. Until there is one, nothing can be changed.';
  if (cause === 'cut-off')
    return 'This tab cannot reach the other tabs, so nothing can be changed. Check the network connection.';
  const [who, them] =
    missing.length === 1 ? [`Tab ${missing.join()} has`, 'it'] : [`Tabs ${inWords(missing)} have`, 'they'];
  const back =
    needed < missing.length
      ? `${needed} of them ${needed === 1 ? 'is' : 'are'}`
      : `${them} ${them === 'it' ? 'is' : 'are'}`;
  return `${who} left. Nothing can be changed until ${back} back, or this tab starts anew.`;
}

function inWords(names: readonly string[]): string {
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
}

/** Whether tabs of other browsers can write now, and could not if this tab closed without `close` or `leave`. */
export function isEssential(status: NodeStatus, { standIns }: Surroundings): boolean {
  const others = othersOf(status);
  // Another open tab of this browser would stand in for this one.
  const hasSibling = reachableOf(status).some(
    (id) => id !== status.memberId && !others.includes(id) && !standIns.includes(id),
  );
  return status.hasQuorum && others.length > 0 && !hasSibling && missingVotes(status, others) > 0;
}

/** The reachable members of other browsers. */
export function othersOf(status: NodeStatus): string[] {
  const own = [status.memberId, ...(status.voting?.siblings?.stored ?? [])];
  return reachableOf(status).filter((id) => !own.includes(id));
}
