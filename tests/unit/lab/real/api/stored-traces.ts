import type { MemberId } from '../../../../../src/core/common/ids.ts';
import { RunningClock } from '../../../../../src/instruments/trace/events/clock.ts';
import { RUN_LENGTH, type TraceDetail } from '../../../../../src/instruments/trace/events/event.ts';
import { TraceLog } from '../../../../../src/instruments/trace/log/log.ts';
import { MemoryTrace } from '../../../../../src/instruments/trace/log/store.ts';
import type { Seen } from '../../../../../src/instruments/trace/merging/export.ts';
import type { TraceDeps } from '../../../../../src/lab/real/api/trace-reader.ts';
import { parseLabMessage } from '../../../../../src/lab/real/tabs/messages.ts';
import { OwnTrace } from '../../../../../src/lab/real/tabs/own-trace.ts';
import { id } from '../../../../support/core-cluster.ts';

export const BEGIN = Date.UTC(2026, 10, 28);

/** A node that stores its trace, and answers `trace.page` as its tab does. */
export class StoredNode {
  readonly id: MemberId;
  /** Its events, with their times on the page's clock. */
  readonly seen: Seen[] = [];
  readonly #clock: RunningClock;
  readonly #log: TraceLog;
  readonly #trace = new OwnTrace();

  constructor(
    readonly name: string,
    private readonly aheadMs: number,
  ) {
    this.id = id(name);
    this.#clock = new RunningClock(this.id, RUN_LENGTH);
    const deps = { after: () => () => undefined, onFailure: () => undefined };
    this.#log = new TraceLog(this.id, new MemoryTrace(Number.POSITIVE_INFINITY), deps);
  }

  /** `at` is in milliseconds since `BEGIN`. */
  record(at: number, detail: TraceDetail): number {
    const seq = this.#clock.tick();
    const time = BEGIN + at;
    this.#log.push({ seq, name: this.name, time: time + this.aheadMs, clock: this.#clock.read(), detail });
    this.seen.push({ node: this.id, seq, time });
    return seq;
  }

  /** Sends a message that takes a millisecond. */
  send(at: number, to: StoredNode): void {
    const message = { message: 'appendRequest', facts: { term: 1 } } as const;
    const sent = this.record(at, { kind: 'send', to: to.id, ...message });
    to.#clock.learn(this.id, sent);
    to.record(at + 1, {
      kind: 'receive',
      from: this.id,
      sent,
      sentAt: BEGIN + at + this.aheadMs,
      ...message,
    });
  }

  page(after: number, request: readonly unknown[]) {
    this.#log.flush();
    return this.#trace.page(after, request, (use) =>
      Promise.resolve({ chunks: this.#log.chunks(after, use), newest: this.#clock.seq }),
    );
  }
}

/** The page of the first node. `isOld`: the other tabs ignore the extra arguments of `trace.page`, as in 2.0.0. */
export function pageAt(nodes: readonly [StoredNode, ...StoredNode[]], isOld = false) {
  const [own] = nodes;
  const nodeOf = (member: string): StoredNode => nodes.find((node) => node.id === member) ?? own;
  const fetched = { requests: 0, characters: 0 };
  const warnings: string[] = [];
  const deps: TraceDeps = {
    node: () => ({}) as never,
    isEnabled: true,
    page: (after, request) => own.page(after, request),
    self: () => own,
    members: () => nodes,
    lastBefore: (member, before) => nodeOf(member).seen.findLast(({ time }) => time < before) ?? null,
    firstAfter: (member, after) => nodeOf(member).seen.find(({ time }) => time > after) ?? null,
    async call(member, _method, [after, ...request]) {
      const answer = await nodeOf(member.id).page(after as number, isOld ? [] : request);
      const text = JSON.stringify({ type: 'answer', token: 1, answer, problem: null });
      fetched.requests += 1;
      fetched.characters += text.length;
      const message = parseLabMessage(JSON.parse(text) as object);
      if (message?.type !== 'answer') throw new Error('the answer is invalid');
      return { kind: 'answered', answer: message.answer };
    },
    onWarning: (text) => warnings.push(text),
  };
  return { deps, fetched, warnings };
}
