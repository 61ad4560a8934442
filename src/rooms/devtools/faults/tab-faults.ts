import { createRandom, type Random } from '../../../core/common/random.ts';
import { Delays } from '../../../instruments/proxy/delays.ts';
import { delayOf, ReliableLane } from '../../../instruments/proxy/reliable-lane.ts';
import { judge, type Wait } from '../../../instruments/proxy/rules.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import type { Stream, Target } from '../room/target.ts';
import { HEALTHY, rulesOf, type Conditions } from './conditions.ts';
import { MemberFaults } from './member-faults.ts';

const ANY_ROUTE = { from: null, to: null, type: '' };

/**
 * Injects faults into a room that is already open. Nothing is intercepted before the first fault. The page's
 * interceptors then stay in place, so that later messages cannot overtake delayed ones. Create one instance per room.
 */
export class TabFaults {
  #conditions = HEALTHY;
  #member: MemberFaults | null = null;
  #isIntercepting = false;
  readonly #random: Random;
  readonly #wireDelays = new Delays();

  constructor(
    private readonly target: Target,
    private readonly clock: Clock,
    private readonly onChange: () => void,
  ) {
    this.#random = createRandom(clock.now() >>> 0);
  }

  get conditions(): Conditions {
    return this.#conditions;
  }

  /** False while a node's messages may still bypass the faults. */
  get isConfirmed(): boolean {
    return this.#member?.isConfirmed ?? true;
  }

  set(change: Partial<Conditions>): void {
    this.#conditions = { ...this.#conditions, ...change };
    const rules = rulesOf(this.#conditions);
    if (rules.length > 0 && !this.#isIntercepting) this.#intercept();
    this.#member?.setRules(rules);
    this.#wireDelays.keepOnly(rules);
    this.onChange();
  }

  heal(): void {
    this.set(HEALTHY);
  }

  #intercept(): void {
    const { target } = this;
    this.#isIntercepting = true;
    if (target.kind === 'member') this.#member = new MemberFaults(target, this.clock, this.onChange);
    target.streams.onAdded = (stream) => this.#interceptWire(stream);
    for (const stream of target.streams.all) this.#interceptWire(stream);
  }

  /** A wire between a guest and a member is reliable, so a dropped message is retransmitted. */
  #interceptWire(stream: Stream): void {
    const { wire } = stream;
    const nextDelay = (): readonly Wait[] | null =>
      delayOf(judge(rulesOf(this.#conditions), ANY_ROUTE, this.#random));
    const incoming = new ReliableLane(this.clock, this.#wireDelays, nextDelay);
    const outgoing = new ReliableLane(this.clock, this.#wireDelays, nextDelay);
    const { onText, onClose } = wire;
    const send = wire.send.bind(wire);
    const close = wire.close.bind(wire);
    wire.onText = (text) => {
      if (!stream.isClosed) incoming.add(() => onText(text));
    };
    wire.onClose = () => incoming.add(onClose);
    wire.send = (text) => outgoing.add(() => send(text));
    wire.close = () => {
      if (stream.isClosed) incoming.clear();
      // A stream's last messages precede its close. If the wire itself has failed, they cannot be sent.
      if (stream.isClosed && !this.#conditions.isOffline) {
        outgoing.add(close);
      } else {
        outgoing.clear();
        close();
      }
    };
  }
}
