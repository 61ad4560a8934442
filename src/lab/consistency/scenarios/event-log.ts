import type { MessageType } from '../../../core/message.ts';
import type { EventKind, TraceEvent } from '../../../instruments/trace/events/event.ts';

/** The trace events of one scenario, and the state of the members that follows from them. */
export class ScenarioLog {
  readonly #events: TraceEvent[] = [];

  add(event: TraceEvent): void {
    this.#events.push(event);
  }

  /** The member's events of one kind, after its event `afterSeq`. */
  of<Kind extends EventKind>(member: string, kind: Kind, afterSeq = 0): (TraceEvent & { kind: Kind })[] {
    return this.#events.filter(
      (event): event is TraceEvent & { kind: Kind } =>
        event.name === member && event.kind === kind && event.seq > afterSeq,
    );
  }

  /** The messages of one type and term that the member has sent or received. */
  messages<Kind extends 'send' | 'receive'>(
    member: string,
    kind: Kind,
    type: MessageType,
    term: number,
  ): (TraceEvent & { kind: Kind })[] {
    return this.of(member, kind).filter(
      (event: TraceEvent) => 'facts' in event && event.message === type && event.facts['term'] === term,
    );
  }

  idOf(member: string): string | undefined {
    return this.#events.find(({ name }) => name === member)?.node;
  }

  lastSeq(member: string): number {
    return this.#events.findLast(({ name }) => name === member)?.seq ?? 0;
  }

  lastIndex(member: string): number {
    const append = this.of(member, 'append').at(-1);
    return append === undefined ? 0 : append.first + append.terms.length - 1;
  }

  commitIndex(member: string): number {
    return this.of(member, 'commit').at(-1)?.to ?? 0;
  }

  /**
   * Uses the member's last `role` event. A leader elected before the scenario has no such event, and is recognized by
   * its append requests instead.
   */
  isLeader(member: string): boolean {
    const change = this.of(member, 'role').at(-1);
    if (change !== undefined) return change.role === 'leader';
    return this.of(member, 'send').some(({ message }) => message === 'appendRequest');
  }
}
