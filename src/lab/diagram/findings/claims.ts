import type { LabelOf } from '../../common/entry-label.ts';
import type { Copy } from '../../node/contract.ts';
import { committedUpTo } from '../../model/seen-commits.ts';
import type { LiveNodesView } from '../../model/view.ts';
import type { Figure } from '../layout/figures.ts';
import { boxAt, type Box } from './columns.ts';

/** Whether the page has a current view of a member's disk, an outdated one, or none. */

export type Knowledge = 'seen' | 'last-seen' | 'unknown';

export interface CopyClaim {
  readonly knowledge: Knowledge;
  /** The member's value for the key. Undefined if the page cannot tell what it is or whether the key exists. */
  readonly copy: Copy | undefined;
  /** False if the value comes from a log entry that the page has not seen committed. */
  readonly isConfirmed: boolean;
}

export interface WriteClaim {
  readonly index: number;
  readonly term: number | null;
  readonly label: string;
  readonly commit: 'committed' | 'pending' | 'unknown';
  /** The entry is committed, but changed nothing. */
  readonly changedNothing: boolean;
  /** The names of the members whose disks have the entry. */
  readonly stored: readonly string[];
  /** The members whose disks may or may not have the entry. Members in neither list do not have it. */
  readonly unseen: readonly string[];
}

type Source = Pick<LiveNodesView, 'isObserved' | 'entries'>;

/** How current the page's view of a member's disk is. In a simulation, even stopped nodes' disks are visible. */
export function knowledgeOf({ live }: Figure, { isObserved }: Source): Knowledge {
  if (live === null) return 'unknown';
  return isObserved === true && live.role === 'stopped' ? 'last-seen' : 'seen';
}

/**
 * Whether the page can tell if the member has committed the entry at `index`. It cannot if its view of the member is
 * outdated, or if the member restored the entry from disk and may have committed it before restarting.
 */
export function isCommitKnown(figure: Figure, source: Source, index: number): boolean {
  return knowledgeOf(figure, source) === 'seen' && (figure.live?.detail.restored?.entries ?? 0) < index;
}

/** The member's value for the last key written. After a restart, this includes stored but unapplied entries. */
export function copyClaimOf(figure: Figure, source: Source): CopyClaim {
  const knowledge = knowledgeOf(figure, source);
  const detail = figure.live?.detail;
  if (detail?.copy === undefined) return { knowledge, copy: undefined, isConfirmed: true };
  const { copy, log, restored } = detail;
  const logged = restored?.unapplied;
  const value = logged === undefined ? copy.value : logged.value;
  const isKnown = value !== undefined && (value !== null || knowledge === 'seen');
  return {
    knowledge,
    copy: isKnown ? { key: copy.key, value } : undefined,
    isConfirmed: logged === undefined || logged.index <= committedUpTo(log),
  };
}

/** The replication status of the newest write in these members' logs, or null if the page knows of no write. */
export function writeClaimOf(
  figures: readonly Figure[],
  source: Source,
  labelOf: LabelOf,
): WriteClaim | null {
  const logs = figures.map(({ live }) => live?.detail.log ?? null);
  const entries = [source, ...logs].flatMap((holder) => holder?.entries ?? []);
  const ofUsers = entries.filter((entry) => entry.kind === 'transaction' && !('run' in entry && entry.run));
  for (const { index } of ofUsers.sort((one, other) => other.index - one.index)) {
    const writes = logs
      .map((log) => boxAt(log, index, labelOf))
      .filter(({ label }) => label.kind === 'write');
    const [newest] = writes.sort((one, other) => (other.term ?? 0) - (one.term ?? 0));
    if (newest !== undefined) return claimAbout({ ...newest, index }, figures, source, labelOf);
  }
  return null;
}

function claimAbout(
  { index, term, label }: Box & { readonly index: number },
  figures: readonly Figure[],
  source: Source,
  labelOf: LabelOf,
): WriteClaim {
  const stored: string[] = [];
  const unseen: string[] = [];
  let isCommitted = false;
  for (const figure of figures) {
    const log = figure.live?.detail.log ?? null;
    const box = boxAt(log, index, labelOf);
    // Treat a compacted entry as a match, because only committed entries are compacted.
    const isSame = box.kind === 'compacted' || (box.term === term && box.label.text === label.text);
    isCommitted ||= isSame && log !== null && index <= committedUpTo(log);
    if (isSame && box.kind !== 'volatile') stored.push(figure.name);
    else if (source.isObserved && knowledgeOf(figure, source) !== 'seen') unseen.push(figure.name);
  }
  const remembers = (figure: Figure): boolean => isCommitKnown(figure, source, index);
  // While the leader that appended the entry still leads, its commit index shows whether the entry is committed.
  const hasAuthor = figures.some(({ live }) => live?.role === 'leader' && live.term === term);
  const otherwise = !source.isObserved || hasAuthor || figures.every(remembers) ? 'pending' : 'unknown';
  const commit = isCommitted ? 'committed' : otherwise;
  const changedNothing = isCommitted && label.changedNothing === true;
  return { index, term, label: label.text, commit, changedNothing, stored, unseen };
}
