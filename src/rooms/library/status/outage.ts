import type { RoomStatus, Voter } from '../contract/room-contract.ts';
import type { SignalingState } from '../../../tab/net/signaling-client.ts';
import { reachableOf } from '../../../tab/supervisor/quorum.ts';
import { logViewOf, missingVotes, type LogView } from '../common/votes.ts';

/** Why a member of the cluster cannot write. */
export interface Outage {
  /**
   * The cause of the outage:
   *
   * - `election`: enough voters are reachable, and writes will soon work again.
   * - `stalled`: enough voters are reachable, but several elections have produced no leader.
   * - `leader-unreachable`: other tabs have a leader, but this tab cannot reach it. It takes six election
   *   timeouts to report this.
   * - `cut-off`: this tab cannot reach any other browser, although voters may be open there.
   * - `others-left`: too many voters have left.
   * - `needs-reload`: this page cannot start the workers that stand in for this browser's closed tabs.
   * - `keeper-away`: too few of the room's keepers are reachable.
   */
  readonly cause:
    | 'election'
    | 'stalled'
    | 'leader-unreachable'
    | 'cut-off'
    | 'others-left'
    | 'needs-reload'
    | 'keeper-away';
  /** The names of voters that this tab does not reach. */
  readonly missing: readonly string[];
  /** How many of the `missing` voters must return. It does not matter which ones. */
  readonly needed: number;
}

/** The page's information about other tabs, in addition to its node's status. */
export interface Surroundings {
  readonly signaling: SignalingState;
  /** The member id of each page that the signaling server lists, or null for a page whose member is not known yet. */
  readonly listed: readonly (string | null)[];
  /** The members that this tab runs in place of closed tabs. */
  readonly standIns: readonly string[];
  /** The closed members whose stand-ins keep failing. The value says whether a page reload may help. */
  readonly broken: ReadonlyMap<string, 'reload' | 'corrupt'>;
  /** The newest log among this tab and its peers. Its voter list is used because this tab's own may be outdated. */
  readonly newestLog: LogView | null;
  /** True if a reachable member has a leader. */
  readonly hearsOfLeader: boolean;
  /**
   * True if this tab has had no leader for several election timeouts, although enough voters are present or another
   * member has one.
   */
  readonly isElectionOverdue: boolean;
}

export function outageOf(status: RoomStatus, around: Surroundings): Outage {
  const { signaling, standIns, broken } = around;
  const { voting } = status;
  const { ballot } = around.newestLog ?? logViewOf(status);
  const copies = [...standIns, ...(voting?.siblings?.closed ?? [])];
  const present = [...heardOf(status), ...copies.filter((id) => !broken.has(id))];
  const { missing, needed } = whoMustReturn(ballot, present);
  const afterReload = [...present, ...copies.filter((id) => broken.get(id) === 'reload')];
  const outage = (cause: Outage['cause']): Outage => ({
    cause,
    missing: missing.map(({ name }) => name),
    needed,
  });
  const { isElectionOverdue, hearsOfLeader } = around;
  if (isElectionOverdue && hearsOfLeader) return outage('leader-unreachable');
  if (needed === 0) return outage(isElectionOverdue ? 'stalled' : 'election');
  if (whoMustReturn(ballot, afterReload).needed < needed) return outage('needs-reload');
  const isSilent = (voter: Voter): boolean =>
    mayBeOpen(voter, around) && voting?.left.includes(voter.id) !== true;
  const isCutOff = missing.some(isSilent) && othersOf(status).length === 0;
  // If only keepers are missing, report `cut-off` only when this tab has also lost the signaling server. Being listed
  // by the server does not prove that a keeper is running: it may have hung or lost power.
  if (missing.length > 0 && missing.every(({ isKeeper }) => isKeeper))
    return outage(isCutOff && signaling.state === 'lost' ? 'cut-off' : 'keeper-away');
  return outage(isCutOff ? 'cut-off' : 'others-left');
}

/** Whether the signaling server is unreachable, or its list of pages is incomplete or has an unidentified page. */
export function mayAnyoneBeOpen({ signaling, listed }: Surroundings): boolean {
  return ['lost', 'connecting'].includes(signaling.state) || listed.includes(null);
}

/** Whether the voter's tab may be open. Its goodbye proves nothing, because a page that reloads says goodbye too. */
function mayBeOpen({ id }: Voter, around: Surroundings): boolean {
  return mayAnyoneBeOpen(around) || around.listed.includes(id);
}

/**
 * Whether a network partition could explain the outage: enough missing voters to restore a quorum may still be open.
 */
export function mayBeSplit(status: RoomStatus, around: Surroundings): boolean {
  const { missing, needed } = outageOf(status, around);
  const voters = new Map(
    (around.newestLog ?? logViewOf(status)).ballot.flat().map((voter) => [voter.name, voter]),
  );
  const open = [...voters.values()].filter(
    (voter) => missing.includes(voter.name) && mayBeOpen(voter, around),
  );
  return open.length >= needed;
}

/**
 * Returns a list of absent voters, any `needed` of which would restore the quorum. Joint consensus needs a majority in
 * two voter sets, so voters that belong to both are listed first. Voters in only one set are included only if that does
 * not increase `needed`.
 */
function whoMustReturn(
  ballot: LogView['ballot'],
  present: readonly string[],
): { readonly missing: readonly Voter[]; readonly needed: number } {
  const isAbsent = ({ id }: Voter): boolean => !present.includes(id);
  const short = ballot
    .map((voters) => ({
      voters,
      lack: Math.floor(voters.length / 2) + 1 - voters.filter((voter) => !isAbsent(voter)).length,
    }))
    .filter(({ lack }) => lack > 0);
  const absent = [...new Map(ballot.flat().map((voter) => [voter.id, voter])).values()].filter(isAbsent);
  if (short.length === 0) return { missing: absent, needed: 0 };
  const weightOf = ({ id }: Voter): number => short.filter(({ voters }) => hasId(voters, id)).length;
  const ranked = absent.toSorted((a, b) => weightOf(b) - weightOf(a));
  let best = { missing: ranked, needed: Number.POSITIVE_INFINITY };
  for (let count = ranked.length; count >= 0; count -= 1) {
    const missing = ranked.slice(0, count);
    // For each voter set, assume the worst case: all listed voters outside the set return before the `lack` voters that
    // it needs.
    const needed = Math.max(
      ...short.map(({ voters, lack }) => lack + missing.filter(({ id }) => !hasId(voters, id)).length),
    );
    if (needed <= count && needed < best.needed) best = { missing, needed };
  }
  return best;
}

/** The reachable members, including linked members that are not yet in this node's configuration. */
function heardOf(status: RoomStatus): string[] {
  const linked = status.links.flatMap(({ memberId }) => memberId ?? []);
  return [...reachableOf(status), ...linked.filter((id) => !hasId(status.members, id))];
}

function hasId(members: readonly Voter[], wanted: string): boolean {
  return members.some(({ id }) => id === wanted);
}

const CAUSES = {
  election: 'The tabs are electing a leader. Until there is one, nothing can be changed.',
  stalled:
    'Enough tabs are open, but this tab cannot find a leader, so nothing can be changed. Some tabs may not reach each other. Check the network connection.',
  'leader-unreachable':
    'The other tabs have a leader, but this tab cannot reach it, so it cannot make changes. The network may block that connection.',
  'cut-off': 'This tab cannot reach the other tabs, so nothing can be changed. Check the network connection.',
  'needs-reload':
    'This tab cannot take over from a closed tab, perhaps because the app was updated. Reload the page.',
} as const;

export function describeOutage(outage: Outage): string {
  const { cause, missing } = outage;
  if (cause === 'others-left')
    return describeMissing(outage, missing.length === 1 ? 'has left' : 'have left');
  if (cause !== 'keeper-away') return CAUSES[cause];
  const keepers = missing.length === 1 ? `keeper ${missing.join()}` : `keepers ${inWords(missing)}`;
  return `This tab cannot reach the room’s ${keepers}. ${describeWait(outage)}`;
}

/**
 * Describes missing voters as unresponsive instead of gone. Used when the signaling server may still list them, as it
 * does for a while after a laptop is closed.
 */
export function describeSilent(outage: Outage): string {
  return describeMissing(outage, outage.missing.length === 1 ? 'is not responding' : 'are not responding');
}

/** Builds the message that names the missing voters. It does not suggest `startAnew`, which can fork the room. */
function describeMissing(outage: Outage, predicate: string): string {
  const { missing } = outage;
  const subject = missing.length === 1 ? `Tab ${missing.join()}` : `Tabs ${inWords(missing)}`;
  const users = missing.length === 1 ? 'its user' : 'their users';
  return `${subject} ${predicate}. Ask ${users} to return to the app. ${describeWait(outage)}`;
}

function describeWait({ missing, needed }: Outage): string {
  const all = missing.length === 1 ? 'it is' : 'they are';
  const enough = needed < missing.length ? `${needed} of them ${needed === 1 ? 'is' : 'are'}` : all;
  return `Nothing can be changed until ${enough} back.`;
}

function inWords(names: readonly string[]): string {
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/**
 * Whether other browsers or guests would lose the room if this tab closed without calling `close` or `leave`. Only the
 * tab's own guests need to be known, because any other guest has a member that counts already.
 */
export function isEssential(status: RoomStatus, { standIns }: Surroundings, servesGuests: boolean): boolean {
  const others = othersOf(status);
  const isUsed = others.length > 0 || servesGuests;
  // This tab is not essential if its browser has another open tab, which would run a stand-in for it.
  const hasSibling = siblingsOf(status, standIns).length > 0;
  return status.hasQuorum && isUsed && !hasSibling && missingVotes(status, others) > 0;
}

/** Whether the outage is caused by an unresponsive tab of this browser, which holds the lock of a needed member. */
export function awaitsSilentSibling(status: RoomStatus, around: Surroundings): boolean {
  if (status.hasQuorum || around.hearsOfLeader) return false;
  const { memberId, voting } = status;
  const { stored = [], closed = [] } = voting?.siblings ?? {};
  const excused = [memberId, ...closed, ...around.standIns, ...heardOf(status)];
  const silent = stored.filter((id) => !excused.includes(id));
  // A joining tab may not know the voters yet. In that case, assume that the unresponsive tab is the cause only if no
  // member is reachable.
  const voters = (around.newestLog ?? logViewOf(status)).ballot.flat();
  if (voters.length === 0) return silent.length > 0 && heardOf(status).length === 0;
  const { missing, needed } = outageOf(status, around);
  const wanted = voters.filter(({ name }) => missing.includes(name));
  return needed > 0 && silent.filter((id) => hasId(wanted, id)).length >= needed;
}

/** The reachable members of other browsers. */
export function othersOf(status: RoomStatus): string[] {
  const own = [status.memberId, ...(status.voting?.siblings?.stored ?? [])];
  return reachableOf(status).filter((id) => !own.includes(id));
}

/** The reachable members that other tabs of this browser run. */
export function siblingsOf(status: RoomStatus, standIns: readonly string[]): string[] {
  const excluded = [status.memberId, ...othersOf(status), ...standIns];
  return reachableOf(status).filter((id) => !excluded.includes(id));
}
