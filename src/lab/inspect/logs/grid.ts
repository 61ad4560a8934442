import type { MemberStatus, Role } from '../../model/api.ts';
import type { LogSummary } from '../../node/contract.ts';
import { isInPreVote, type LiveNode } from '../../model/view.ts';

/** One member's log, and what the leader knows of it. */
export interface LogRow {
  readonly id: string;
  readonly name: string;
  /** The role that the member reported, or null if it has not reported yet. */
  readonly role: Role | null;
  readonly term: number | null;
  readonly isInPreVote: boolean;
  /** True only for the leader of the highest term. A deposed leader may still report the role `leader`. */
  readonly isLeader: boolean;
  readonly log: LogSummary | null;
  readonly matchIndex: number | null;
  readonly nextIndex: number | null;
}

/** Extra columns rendered beyond each edge, so that scrolling reveals no gaps. */
const MARGIN_COLUMNS = 6;
/**
 * Limits the grid's width, because browsers clip elements wider than about ten million pixels. In a longer log, the
 * oldest entries are omitted.
 */
const MAX_COLUMNS = 250_000;
/** Old columns are dropped in batches of this size, because each drop shifts all later columns. */
const DROPPED_COLUMNS = 50_000;

export function logRows(members: readonly MemberStatus[], nodes: readonly LiveNode[]): LogRow[] {
  const leader = leaderAmong(nodes);
  return members.map(({ id, name }) => {
    const node = nodes.find(({ memberId }) => memberId === id);
    const progress = leader?.detail.progress.find((one) => one.name === name);
    return {
      id,
      name,
      role: node?.role ?? null,
      term: node?.term ?? null,
      isInPreVote: isInPreVote(node),
      isLeader: id === leader?.memberId,
      log: node?.detail.log ?? null,
      matchIndex: progress?.matchIndex ?? null,
      nextIndex: progress?.nextIndex ?? null,
    };
  });
}

function leaderAmong(nodes: readonly LiveNode[]): LiveNode | null {
  let leader: LiveNode | null = null;
  for (const node of nodes) if (node.role === 'leader' && node.term > (leader?.term ?? 0)) leader = node;
  return leader;
}

/** The highest index in any log, according to the members' reports or the leader's next indexes. */
export function lastIndexOf(rows: readonly LogRow[]): number {
  return Math.max(0, ...rows.flatMap(({ log, nextIndex }) => [log?.last ?? 0, (nextIndex ?? 1) - 1]));
}

/** How many of the oldest columns to omit. This is 0 except for very long logs. */
export function baseOf(lastIndex: number): number {
  const tooMany = lastIndex - MAX_COLUMNS;
  return Math.max(0, Math.ceil(tooMany / DROPPED_COLUMNS) * DROPPED_COLUMNS);
}

/** The range of columns to render, numbered from 1: the visible ones plus a margin. */
export function visibleColumns(
  scrollLeft: number,
  width: number,
  columnWidth: number,
  count: number,
): { first: number; last: number } {
  return {
    first: Math.max(1, Math.floor(scrollLeft / columnWidth) + 1 - MARGIN_COLUMNS),
    last: Math.min(count, Math.ceil((scrollLeft + width) / columnWidth) + MARGIN_COLUMNS),
  };
}
