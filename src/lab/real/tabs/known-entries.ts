import type {
  BriefEntry,
  Content,
  KnownContent,
  LastWrite,
  LogPosition,
  LogSummary,
} from '../../node/contract.ts';
import { termAt } from '../../model/seen-commits.ts';
import { newerWrite } from '../../node/last-write.ts';
import { SHOWN_ENTRIES } from '../../node/shorten.ts';

/** How many entries are retained for rewinding, in addition to those at the end of each log. */
const MAX_KEPT = 256;

interface KnownLog {
  readonly end: LogPosition | null;
  readonly applied: LogPosition | null;
  readonly lastWrite: LastWrite | null;
}

/** The entries that this page has seen in the members' logs. A node reports an entry until it has applied it. */
export class KnownEntries {
  #ids: Set<string>;
  readonly #logs = new Map<string, KnownLog>();
  /** The user's writes that no member has reported after applying them, so that their effect is unknown. */
  readonly #pending = new WeakSet<BriefEntry>();

  constructor(
    /** In order of arrival. Each change creates a new array. */
    public list: readonly BriefEntry[] = [],
  ) {
    this.#ids = new Set(list.map(idOf));
  }

  /** The known content to send with the next poll of this member. */
  knownOf(memberId: string): KnownContent {
    const writes = [...this.#logs.values()].map(({ lastWrite }) => lastWrite);
    return { logEnd: this.#logs.get(memberId)?.applied ?? null, lastWrite: writes.reduce(newerWrite, null) };
  }

  /** Records the log content from a member's report. */
  take(memberId: string, log: LogSummary, { entries, lastWrite }: Content): void {
    this.#dropApplied(this.#logs.get(memberId)?.applied?.index ?? 0, log);
    this.#logs.set(memberId, {
      end: positionOf(log, log.last),
      applied: positionOf(log, log.appliedIndex),
      lastWrite,
    });
    const added = entries.filter((entry) => !this.#ids.has(idOf(entry)));
    if (added.length === 0) return;
    for (const entry of added)
      if (entry.index > log.appliedIndex && isUserWrite(entry)) this.#pending.add(entry);
    const all = [...this.list, ...added];
    // Test entries have a separate limit, so that they do not evict the user's entries.
    const kept = new Set([
      ...all.filter(({ run }) => run === undefined).slice(-MAX_KEPT),
      ...all.filter(({ run }) => run !== undefined).slice(-MAX_KEPT),
    ]);
    this.#keep(all.filter((entry) => kept.has(entry) || this.#isAtAnEnd(entry)));
  }

  /**
   * Drops the pending entries that this log has just applied. Its report usually has them again, with their effect. A
   * busy node reports only its newest entries, and the old copy would then show a refused write as a normal one.
   */
  #dropApplied(appliedBefore: number, log: LogSummary): void {
    const applied = new Set<BriefEntry>();
    for (const entry of this.list) {
      const { index, term } = entry;
      if (!this.#pending.has(entry) || index <= appliedBefore || index > log.appliedIndex) continue;
      this.#pending.delete(entry);
      if ((termAt(log, index) ?? term) === term) applied.add(entry);
    }
    if (applied.size > 0) this.#keep(this.list.filter((entry) => !applied.has(entry)));
  }

  #keep(list: readonly BriefEntry[]): void {
    this.list = list;
    this.#ids = new Set(list.map(idOf));
  }

  /** Discards the log state of a member that has left the cluster. */
  forget(memberId: string): void {
    this.#logs.delete(memberId);
  }

  /** Whether the entry is near the end of any log. A lagging log still displays old entries. */
  #isAtAnEnd({ index, term }: BriefEntry): boolean {
    for (const { end } of this.#logs.values())
      if (end !== null && term <= end.term && index <= end.index && index > end.index - SHOWN_ENTRIES)
        return true;
    return false;
  }
}

function isUserWrite({ kind, run }: BriefEntry): boolean {
  return kind === 'transaction' && run === undefined;
}

function positionOf(log: LogSummary, index: number): LogPosition | null {
  const term = termAt(log, index);
  return term === null ? null : { index, term };
}

/** An entry's deduplication key. A copy that lacks `run` or `changedNothing` must not hide a copy that has it. */
function idOf({ index, term, run, changedNothing }: BriefEntry): string {
  return `${index} ${term} ${run?.by ?? ''} ${changedNothing === true}`;
}
