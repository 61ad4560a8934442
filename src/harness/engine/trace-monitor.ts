import { DURABILITY_RULES, DurabilityChecker } from '../../instruments/check/traces/durability.ts';
import { TRACE_INVARIANTS, TraceInvariants } from '../../instruments/check/traces/trace-invariants.ts';
import { BROKEN_INVARIANT } from '../../core/common/assert.ts';
import type { MemberId } from '../../core/common/ids.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { parseTrace } from '../../instruments/trace/events/lines.ts';
import { mergeByCausality } from '../../instruments/trace/merging/merge.ts';
import type { TracePage } from '../../instruments/trace/log/pages.ts';
import type { TestViolation } from './report.ts';

export interface TraceMonitorOptions {
  /**
   * Fetches the member's events with sequence numbers above `after`. Returns null if its tab does not respond, its node
   * has stopped, or tracing is off.
   */
  readonly page: (member: string, after: number) => Promise<TracePage | null>;
  /** With `now`, the monitor skips the events that a member recorded before the first read of its trace. */
  readonly from: 'start' | 'now';
  /** Called with each batch of events that is read, as JSON lines. */
  readonly onLines?: (member: string, lines: string) => void;
}

/** Reads the traces of a running cluster, and checks Raft's invariants on them. */
export class TraceMonitor {
  /** How many events were checked. */
  eventCount = 0;
  #invariants = new TraceInvariants();
  readonly #durability = new DurabilityChecker();
  /** The first violation of each property. */
  readonly #violations = new Map<string, TestViolation>();
  /** The last event that was read from each member's tab. */
  readonly #cursors = new Map<string, number>();
  /**
   * Each member's last checked sequence number, so that the monitor can skip duplicates. A wiped tab briefly keeps
   * its old name, so its events can arrive twice.
   */
  readonly #checkedSeqs = new Map<MemberId, number>();
  readonly #listeners = new Set<(event: TraceEvent) => void>();
  #reading: Promise<unknown> = Promise.resolve();

  constructor(private readonly options: TraceMonitorOptions) {}

  get hasViolations(): boolean {
    return this.#violations.size > 0;
  }

  /** Returns the violations since the last call, so that each counts against one test. */
  takeViolations(): TestViolation[] {
    const violations = [...this.#violations.values()];
    if (this.hasViolations) this.#invariants = new TraceInvariants();
    this.#violations.clear();
    return violations;
  }

  subscribe(listener: (event: TraceEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Checks the events that the members have recorded until now. Returns the members whose traces it could not read to
   * the end. If `signal` is aborted, it returns at once, and the next read continues where this one stopped.
   */
  read(members: readonly string[], signal = new AbortController().signal): Promise<string[]> {
    const aborted = new Promise<null>((resolve) => signal.addEventListener('abort', () => resolve(null)));
    const pageOf: TraceMonitorOptions['page'] = async (member, after) =>
      signal.aborted ? null : Promise.race([this.options.page(member, after), aborted]);
    const earlier = this.#reading;
    const reading = Promise.race([earlier, signal.aborted ? null : aborted]).then(async () => {
      const streams = new Map<MemberId, TraceEvent[]>();
      const isRead = await Promise.all(members.map((member) => this.#readMember(member, pageOf, streams)));
      this.#checkAll(streams);
      return members.filter((_, at) => isRead[at] === false);
    });
    this.#reading = earlier.then(() => reading);
    return reading;
  }

  async #readMember(
    member: string,
    pageOf: TraceMonitorOptions['page'],
    streams: Map<MemberId, TraceEvent[]>,
  ): Promise<boolean> {
    if (this.options.from === 'now' && !this.#cursors.has(member)) {
      const page = await pageOf(member, Number.MAX_SAFE_INTEGER);
      if (page !== null) this.#cursors.set(member, page.newest ?? 0);
      return page !== null;
    }
    // A busy node may record faster than it is read, so stop at the event that was newest when reading began.
    let end = Infinity;
    for (let after = this.#cursors.get(member) ?? 0; after < end;) {
      const page = await pageOf(member, after);
      if (page === null) return false;
      if (page.next === null) break;
      end = Math.min(end, page.newest ?? end);
      after = page.next;
      this.#cursors.set(member, after);
      this.options.onLines?.(member, page.lines);
      for (const event of parseTrace(page.lines).events) {
        const stream = streams.get(event.node) ?? [];
        streams.set(event.node, stream);
        stream.push(event);
      }
    }
    return true;
  }

  #checkAll(streams: ReadonlyMap<MemberId, readonly TraceEvent[]>): void {
    const iterators = new Map([...streams].map(([node, events]) => [node, events.values()]));
    // Ordering contradictions are safe to ignore: a wrong order can hide a violation, but cannot cause a false one.
    const merged = mergeByCausality(iterators, {
      timeOf: ({ time }) => time,
      onContradiction: () => undefined,
    });
    for (const event of merged) this.#check(event);
    for (const { invariant, violations } of this.#invariants.verdicts())
      for (const { text } of violations) this.#report(TRACE_INVARIANTS[invariant], text);
  }

  #check(event: TraceEvent): void {
    if (event.seq <= (this.#checkedSeqs.get(event.node) ?? 0)) return;
    this.#checkedSeqs.set(event.node, event.seq);
    this.eventCount += 1;
    this.#invariants.feed(event);
    const violation = this.#durability.feed(event);
    if (violation !== null) this.#report(DURABILITY_RULES[violation.rule], violation.text);
    if (event.kind === 'stop' && event.reason.includes(BROKEN_INVARIANT))
      this.#report(
        { name: 'an assertion', section: null },
        `${event.name ?? event.node} stopped. ${event.reason}`,
      );
    for (const listener of this.#listeners) listener(event);
  }

  #report({ name, section }: { name: string; section: string | null }, detail: string): void {
    if (!this.#violations.has(name)) this.#violations.set(name, { property: name, section, detail });
  }
}
