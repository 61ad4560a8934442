import type { MemberStatus } from '../../model/api.ts';
import type { LabStatus, LogSummary } from '../../node/contract.ts';
import { stateOf, type LiveNode, type PageView } from '../../model/view.ts';

/** Derives the cluster's state from other nodes' reports, for when this tab's node is crashed, paused or isolated. */

/** The members according to the newest known log. `reachable` still comes from this tab's node. */
export function observedMembers(
  own: Pick<LabStatus, 'members' | 'detail'>,
  reports: Iterable<LiveNode>,
): readonly MemberStatus[] {
  let newest: Pick<LiveNode, 'members' | 'detail'> = own;
  for (const report of reports)
    if (report.members !== undefined && isNewer(report.detail.log, newest.detail.log)) newest = report;
  // Ignore the other nodes' reports until this tab has joined, so that it shows no members before then.
  if (newest === own || own.members.length === 0) return own.members;
  return (newest.members ?? []).map((member) => ({
    ...member,
    reachable: own.members.some(({ id, reachable }) => id === member.id && reachable),
  }));
}

/** Compares two logs as an election does (§5.4.1). A fully compacted log reports no term, so its index decides. */
function isNewer(one: LogSummary, other: LogSummary): boolean {
  const term = one.terms.at(-1)?.[1];
  const otherTerm = other.terms.at(-1)?.[1];
  if (term === undefined || otherTerm === undefined || term === otherTerm) return one.last > other.last;
  return term > otherTerm;
}

/** The running leader of the highest term, or null if the page knows of none. */
export function observedLeader({
  status,
  nodes,
  live,
}: Pick<PageView, 'status' | 'nodes' | 'live'>): { leader: string; term: number } | null {
  const leaders = live.nodes.flatMap(({ memberId, role, term }) => {
    const name = status.members.find(({ id }) => id === memberId)?.name;
    return role === 'leader' && name !== undefined && stateOf(nodes, name) === 'running'
      ? { leader: name, term }
      : [];
  });
  // This tab's node may know of an election before the reports show it.
  const { leader, term } = status;
  if (leader !== null && stateOf(nodes, leader) === 'running') leaders.push({ leader, term });
  return leaders.sort((one, other) => other.term - one.term)[0] ?? null;
}
