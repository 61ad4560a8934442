import type { MemberId } from '../../core/common/ids.ts';
import type { Message } from '../../core/message.ts';
import type { ProxyAct, TraceDetail, TraceEvent } from '../../instruments/trace/events/event.ts';
import { MemoryTrace } from '../../instruments/trace/log/store.ts';
import { Tracer, type Stamp } from '../../instruments/trace/log/tracer.ts';

const NO_STAMP: Stamp = { seq: 0, time: 0, clock: { nodes: [], counts: [] } };

export interface TraceWatcher {
  now(): number;
  /** Whether to discard events. A rewind discards those long before its target, which makes it faster. */
  isMuted(): boolean;
  count(what: ProxyAct | 'sent' | 'delivered', from: MemberId, to: MemberId): void;
}

/** The tracer of one run of a node in a steered world. It sets no timers, and keeps only the newest events. */
export class WatchedTracer extends Tracer {
  #taken = 0;

  constructor(
    node: MemberId,
    run: number,
    private readonly watcher: TraceWatcher,
  ) {
    const never = (): void => undefined;
    super(node, new MemoryTrace(0, null, run), {
      now: () => watcher.now(),
      after: () => never,
      onFailure: never,
    });
  }

  /** The events since the last call. */
  take(): TraceEvent[] {
    const events = this.log.recent(this.#taken);
    this.#taken = events.at(-1)?.seq ?? this.#taken;
    return events;
  }

  override record(detail: TraceDetail, time?: number): void {
    if (!this.watcher.isMuted()) super.record(detail, time);
  }

  override sent(message: Message): Stamp {
    this.watcher.count('sent', message.from, message.to);
    return this.watcher.isMuted() ? NO_STAMP : super.sent(message);
  }

  override received(message: Message, stamp: Stamp | null): void {
    this.watcher.count('delivered', message.from, message.to);
    if (!this.watcher.isMuted()) super.received(message, stamp === NO_STAMP ? null : stamp);
  }

  override proxied(act: ProxyAct, message: Message, stamp: Stamp): void {
    this.watcher.count(act, message.from, message.to);
    super.proxied(act, message, stamp);
  }
}
