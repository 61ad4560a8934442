import type { MemberId } from '../../../core/common/ids.ts';
import { MessageProxy } from '../../../instruments/proxy/proxy.ts';
import type { InspectedRun } from '../../library/inspect.ts';
import type { GateCommand, GateEvent } from '../../../node/contract/contract.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import type { FaultRule } from '../../../shared/config/fault-rule.ts';
import type { MemberTarget } from '../room/target.ts';

const MAX_DELAYED_MESSAGES = 10_000;

/** A message in the form that the fault proxy expects. For a message between pages, the ids are page ids. */
interface Routed {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly type: string;
  readonly settle: (verdict: 'pass' | 'drop') => void;
}

interface Gate {
  readonly port: MessagePort;
  isConfirmed: boolean;
}

/** Applies fault rules to a member's messages to and from other members: those of its page and of its nodes. */
export class MemberFaults {
  readonly #proxy: MessageProxy<Routed>;
  readonly #gates = new Map<InspectedRun, Gate>();

  constructor(
    private readonly target: MemberTarget,
    clock: Clock,
    private readonly onConfirmed: () => void,
  ) {
    this.#proxy = new MessageProxy<Routed>(
      { seed: clock.now() >>> 0, maxDelayed: MAX_DELAYED_MESSAGES, maxHeld: 0 },
      {
        clock,
        nameOf: () => null,
        send: ({ settle }) => {
          settle('pass');
          return true;
        },
        onFault: (what, { settle }) => {
          if (what === 'dropped' || what === 'delay-overflow') settle('drop');
        },
      },
    );
    this.#interceptTopics();
  }

  /** False while a worker has not confirmed its gate. */
  get isConfirmed(): boolean {
    return [...this.#gates].every(([run, { isConfirmed }]) => isConfirmed || !run.hasNode);
  }

  setRules(rules: readonly FaultRule[]): void {
    const { runs, data } = this.target;
    this.#proxy.setRules(rules);
    if (rules.length > 0) {
      runs.onAdded = (run) => this.#addGate(run);
      for (const run of runs.all) if (!this.#gates.has(run)) this.#addGate(run);
    } else {
      runs.onAdded = null;
      for (const { port } of this.#gates.values()) port.postMessage({ type: 'remove' } satisfies GateCommand);
      this.#gates.clear();
    }
    // An idle node would take many seconds to notice the change.
    data.calls.node?.post({ type: 'wake' });
  }

  #addGate(run: InspectedRun): void {
    const { port1, port2 } = this.target.data.deps.platform.createChannel();
    const gate = { port: port1, isConfirmed: false };
    port1.onmessage = ({ data: event }: MessageEvent<GateEvent>) => {
      if (event.type === 'active') {
        gate.isConfirmed = true;
        this.onConfirmed();
        return;
      }
      const { id, from, to } = event;
      const settle: Routed['settle'] = (type) => port1.postMessage({ type, id } satisfies GateCommand);
      // A tab's own node and its stand-ins need no network to reach each other.
      if (this.#runsHere(from) && this.#runsHere(to)) settle('pass');
      else this.#route(from, to, settle);
    };
    this.#gates.set(run, gate);
    run.connections.links.command({ type: 'gate', port: port2 }, [port2]);
  }

  #runsHere(member: string): boolean {
    return this.target.runs.all.some(({ memberId }) => memberId === member);
  }

  #interceptTopics(): void {
    const { topics } = this.target;
    const transmit = topics.transmit.bind(topics);
    const receive = topics.receive.bind(topics);
    const route = (from: string | null, to: string | null, deliver: () => void): void => {
      const { page } = topics;
      this.#route(from ?? '', to ?? '', (verdict) => {
        // A restart of the node changes the page id, and closes the connection that carried the message.
        if (verdict === 'pass' && page === topics.page) deliver();
      });
    };
    topics.transmit = (page, message) => {
      // Copy the message, because the sender may mutate it while it is delayed.
      const copy = JSON.parse(JSON.stringify(message)) as typeof message;
      route(topics.page, page, () => transmit(page, copy));
    };
    topics.receive = (page, message) => {
      if (page === topics.page) receive(page, message);
      else route(page, topics.page, () => receive(page, message));
    };
  }

  #route(from: string, to: string, settle: Routed['settle']): void {
    this.#proxy.send({ from: from as MemberId, to: to as MemberId, type: '', settle });
  }
}
