import type { MemberAction } from '../../instruments/proxy/kinds.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import type { LinkCounters, Status } from './api.ts';
import type { Method } from './endpoint.ts';

export type { MemberAction };

/** Access to a cluster of tabs, either from one of the tabs or through browser automation. */
export interface ClusterPort {
  /** The status as one of the open tabs sees it. Rejects if no tab is open. */
  status(): Promise<Status>;
  /** Asks the member's tab to make the call. Rejects only for misuse. */
  call(member: string, method: Method, args: readonly unknown[]): Promise<unknown>;
  /** Adds or replaces rules, in all tabs. */
  setRules(rules: readonly FaultRule[]): Promise<void>;
  /** Clears the rules with these ids, ignoring any that are not active. */
  clearRules(ids: readonly string[]): Promise<void>;
  /** Returns each link's message counts, as reported by the tabs. A link may appear more than once. */
  links(): Promise<LinkCounters[]>;
  /** Rejects if the action is impossible. */
  act(action: MemberAction, member: string): Promise<void>;
}

/** A page's view of the cluster's state and faults, whether the test or the user injected them. */
export interface ClusterCondition {
  readonly status: Pick<Status, 'clusterId' | 'memberId' | 'name' | 'role' | 'members'>;
  /** This tab's node has crashed, and another tab runs its member. */
  readonly isTakenOver?: boolean | undefined;
  readonly rules: readonly { readonly id: string }[];
  readonly nodes: readonly {
    readonly name: string;
    readonly state: 'running' | 'paused' | 'stopped' | 'asleep' | 'gone';
  }[];
}

/**
 * Describes why the cluster has not settled. Returns null once every voter is reachable, a leader is known, and the
 * registers have been transferred to the voters.
 */
export function unsettled({ members, leader, registers }: Status, voters: number): string | null {
  const wanted = members.filter(({ kind }) => kind === 'voter');
  const away = wanted.filter(({ reachable }) => !reachable).map(({ name }) => name);
  if (wanted.length < voters) return `${wanted.length} of ${voters} voters are present`;
  if (away.length > 0) return `${away.join(', ')} cannot be reached`;
  if (leader === null) return 'no leader is known';
  const isSame =
    wanted.length === registers.replicas.length && wanted.every(({ name }) => registers.ready.includes(name));
  return isSame ? null : `the registers are still being transferred (epoch ${registers.epoch})`;
}
