import type { Remote } from 'comlink';
import { messageOf } from '../../../core/common/error-text.ts';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { Seen } from '../../../instruments/trace/merging/export.ts';
import type { LabNodeApi } from '../../node/contract.ts';
import { NO_NODE, NO_TRACE } from '../tabs/lab-handle.ts';
import type { RemoteCallOutcome, RemoteMember } from '../tabs/remote-nodes.ts';
import { eventsIn, type AnyPage, type PageRequest } from '../tabs/trace-pages.ts';

const PAGE_TIMEOUT_MS = 10_000;

export interface TraceDeps {
  /** Throws if this tab runs no node. */
  node(): Remote<LabNodeApi>;
  /** Whether the configuration enables tracing. */
  readonly isEnabled: boolean;
  /** Reads this tab's node, even if it has stopped. Resolves with null if it keeps no trace. */
  page(after: number, request: PageRequest): Promise<AnyPage | null>;
  /** The member that this tab runs or can restart, or null if there is none. */
  self(): RemoteMember | null;
  members(): readonly RemoteMember[];
  /** The last event before `time` that this page has seen from a node, or null. */
  lastBefore(memberId: string, time: number): Seen | null;
  /** The first event after `time` that this page has seen from a node, or null. */
  firstAfter(memberId: string, time: number): Seen | null;
  call(
    member: RemoteMember,
    method: 'trace.page',
    args: readonly unknown[],
    timeoutMs: number,
  ): Promise<RemoteCallOutcome>;
  /** Warns the user about a problem that does not stop the reading. */
  onWarning(text: string): void;
}

/** The `seq` of a node's first and last wanted event. Undefined means the start or the current end of its trace. */
export type Bounds = readonly [first: number | undefined, last: number | undefined];

/** Reads the stored traces of this tab's node, or of all nodes. This module is loaded on demand. */
export class TraceReader {
  /** The member whose events relate the traces to this page's clock. */
  readonly reference: string;
  readonly #sources: readonly RemoteMember[];
  readonly #selfId: string | undefined;
  readonly #failed = new Set<RemoteMember>();

  /** `purpose` names the result in warnings. Once `signal` aborts, no more pages are requested. */
  constructor(
    private readonly deps: TraceDeps,
    scope: 'node' | 'cluster',
    private readonly purpose: string,
    private readonly signal?: AbortSignal,
  ) {
    if (!deps.isEnabled) throw new Error(NO_TRACE);
    const self = deps.self();
    const others = scope === 'node' ? [] : deps.members().filter(({ id }) => id !== self?.id);
    this.#selfId = self?.id;
    this.#sources = self === null ? others : [self, ...others];
    const [first] = this.#sources;
    if (first === undefined) throw new Error(NO_NODE);
    this.reference = first.id;
  }

  /**
   * Returns each member's events, always in the same order of members. They may include more than was requested. A
   * member that cannot be read causes one warning, and is not asked again. If it is the only one, the call rejects.
   */
  read(request: PageRequest, boundsOf: (memberId: string) => Bounds): Promise<TraceEvent[][]> {
    return Promise.all(
      this.#sources.map(async (member) => {
        if (this.#failed.has(member)) return [];
        try {
          return await this.#readOne(member, request, boundsOf(member.id));
        } catch (error) {
          if (this.#sources.length === 1 || this.signal?.aborted === true) throw error;
          this.#failed.add(member);
          this.deps.onWarning(`${member.name}’s trace is missing from ${this.purpose}: ${messageOf(error)}`);
          return [];
        }
      }),
    );
  }

  async #readOne(
    member: RemoteMember,
    request: PageRequest,
    [first = 0, last = Number.POSITIVE_INFINITY]: Bounds,
  ): Promise<TraceEvent[]> {
    const events: TraceEvent[] = [];
    let end = last;
    for (let after: number | null = Math.max(0, first - 1); after !== null;) {
      this.signal?.throwIfAborted();
      const page: AnyPage = await this.#page(member, after, request);
      for (const event of eventsIn(page)) if (event.seq > after && event.seq <= last) events.push(event);
      end = Math.min(end, page.newest ?? end);
      after = page.next !== null && page.next >= end ? null : page.next;
    }
    return events;
  }

  async #page(member: RemoteMember, after: number, request: PageRequest): Promise<AnyPage> {
    const page = await (member.id === this.#selfId
      ? this.deps.page(after, request)
      : this.#remotePage(member, after, request));
    if (page === null) throw new Error(NO_TRACE);
    return page;
  }

  async #remotePage(member: RemoteMember, after: number, request: PageRequest): Promise<AnyPage | null> {
    const outcome = await this.deps.call(member, 'trace.page', [after, ...request], PAGE_TIMEOUT_MS);
    if (outcome.kind !== 'answered') throw new Error(outcome.reason);
    const { answer } = outcome;
    if (answer !== null && !('next' in answer)) throw new Error('the answer is not a page of a trace');
    return answer;
  }
}
