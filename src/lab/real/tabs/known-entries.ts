import type {
  BriefEntry,
  Content,
  KnownContent,
  LastWrite,
  LogPosition,
  LogSummary,
} from '../../node/contract.ts';
import { newerWrite } from '../../node/newer-write.ts';
import { SHOWN_ENTRIES } from '../../node/shorten.ts';

/** Entries that stay for people who look back, besides those at the end of each log. */
const MAX_KEPT = 256;

interface KnownLog {
  readonly end: LogPosition | null;
  readonly lastWrite: LastWrite | null;
}

/** What this page knows of the content of all members' logs. A node tells each entry once. */
export class KnownEntries {
  #ids: Set<string>;
  readonly #logs = new Map<string, KnownLog>();

  constructor(
    /** In the order in which they came. Each change creates another array. */
    public list: readonly BriefEntry[] = [],
  ) {
    this.#ids = new Set(list.map(idOf));
  }

  /** What the next question tells this member. */
  knownOf(memberId: string): KnownContent {
    const writes = [...this.#logs.values()].map(({ lastWrite }) => lastWrite);
    return { logEnd: this.#logs.get(memberId)?.end ?? null, lastWrite: writes.reduce(newerWrite, null) };
  }

  /** Takes the content that came with a report of this log. */
  take(memberId: string, log: LogSummary, { entries, lastWrite }: Content): void {
    const term = log.terms.at(-1)?.[1];
    this.#logs.set(memberId, { end: term === undefined ? null : { index: log.last, term }, lastWrite });
    const added = entries.filter((entry) => !this.#ids.has(idOf(entry)));
    if (added.length === 0) return;
    const all = [...this.list, ...added];
    // The entries of tests have their own bound, so that they push out none of the user's.
    const kept = new Set([
      ...all.filter(({ run }) => run === undefined).slice(-MAX_KEPT),
      ...all.filter(({ run }) => run !== undefined).slice(-MAX_KEPT),
    ]);
    this.list = all.filter((entry) => kept.has(entry) || this.#isAtAnEnd(entry));
    this.#ids = new Set(this.list.map(idOf));
  }

  /** The member has left the cluster. */
  forget(memberId: string): void {
    this.#logs.delete(memberId);
  }

  /** A log that has fallen behind still shows old entries. */
  #isAtAnEnd({ index, term }: BriefEntry): boolean {
    for (const { end } of this.#logs.values())
      if (end !== null && term <= end.term && index <= end.index && index > end.index - SHOWN_ENTRIES)
        return true;
    return false;
  }
}

/** A node of an earlier release tells an entry without its run. The page then keeps both forms. */
function idOf({ index, term, run }: BriefEntry): string {
  return `${index} ${term} ${run?.by ?? ''}`;
}
