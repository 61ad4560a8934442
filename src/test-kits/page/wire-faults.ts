import type { GuestNetwork, GuestSide, Wire } from '../../library/platform.ts';
import { createRandom, mixSeed, type Random } from '../../core/common/random.ts';
import { judge } from '../../instruments/proxy/rules.ts';
import { keepsSequence } from '../../shared/config/fault-rule.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { NO_FAULTS, WIRE_MESSAGE, type FaultView, type Uplink } from '../contract/contract.ts';

/** A dropped or held message is retransmitted after this delay, as on any reliable connection. */
const RETRY_MS = 200;

/** Applies the fault rules to the messages that one page receives on wires between guests and members. */
export class WireFaults {
  #view = NO_FAULTS;
  #introduction: 'due' | 'sent' | 'done' = 'due';
  readonly #random: Random;

  /** `page` is an id that is unique among the pages of a test. */
  constructor(
    private readonly page: string,
    private readonly uplink: Uplink,
    private readonly onHit: (rule: string) => void,
    seed: number,
  ) {
    this.#random = createRandom(mixSeed(seed, page));
  }

  setView(view: FaultView): void {
    this.#view = view;
  }

  /** Returns a network whose wires obey the rules. */
  wrap(network: GuestNetwork, clock: Clock): GuestNetwork {
    return {
      ...this.wrapGuestSide(network, clock),
      createGuestKeys: () => network.createGuestKeys(),
      listen: (guestKeys, options, onWire, onFailure) => {
        this.#introduce();
        return network.listen(guestKeys, options, (wire) => onWire(this.#faulty(wire, clock)), onFailure);
      },
    };
  }

  wrapGuestSide(network: GuestSide, clock: Clock): GuestSide {
    return {
      digest: (text) => network.digest(text),
      search: (...given) => {
        this.#introduce();
        const search = network.search(...given);
        const dial = search.dial.bind(search);
        search.dial = (host) => this.#faulty(dial(host), clock);
        return search;
      },
    };
  }

  #faulty(wire: Wire, clock: Clock): Wire {
    return new FaultyWire(wire, this.page, clock, (from) => this.#delayOfText(from));
  }

  #introduce(): void {
    if (this.#introduction !== 'due') return;
    this.#introduction = 'sent';
    void this.uplink.introduce(this.page).then(() => (this.#introduction = 'done'));
  }

  /**
   * Returns the message's delay, or null to retry later: a rule blocks it, or the applicable rules are not yet known.
   */
  #delayOfText(sender: string): number | null {
    if (this.#introduction !== 'done') return null;
    const { pages } = this.#view;
    const rules = this.#view.rules.filter(({ kind }) => keepsSequence(kind));
    if (rules.length === 0) return 0;
    const from = pages[sender];
    const to = pages[this.page];
    if (from === undefined || to === undefined) return null;
    if (from === to) return 0;
    const verdict = judge(rules, { from, to, type: WIRE_MESSAGE }, this.#random, ({ id }) => this.onHit(id));
    if (verdict.action === 'disturb') return verdict.delayMs ?? 0;
    return verdict.action === 'pass' ? 0 : null;
  }
}

interface Arrival {
  /** The received message, or null to signal that the wire has closed. */
  readonly text: string | null;
  state: 'lost' | 'late' | 'due';
}

/**
 * A wire that applies the fault rules to incoming messages. Each end sends its page id as the first message, because a
 * member cannot otherwise tell which page connected.
 */
class FaultyWire implements Wire {
  onText: (text: string) => void = () => undefined;
  onPath: () => void = () => undefined;
  onEarlyData: () => void = () => undefined;
  onDisturbed: () => void = () => undefined;
  onClose: () => void = () => undefined;
  #peer: string | null = null;
  #arrivals: Arrival[] = [];
  #isRetrying = false;

  constructor(
    private readonly wire: Wire,
    page: string,
    private readonly clock: Clock,
    private readonly delayOfText: (sender: string) => number | null,
  ) {
    wire.onText = (text) => {
      if (this.#peer === null) this.#peer = text;
      else this.#add(text);
    };
    wire.onClose = () => this.#add(null);
    wire.onPath = () => this.onPath();
    wire.onEarlyData = () => this.onEarlyData();
    wire.onDisturbed = () => this.onDisturbed();
    wire.send(page);
  }

  get path(): Wire['path'] {
    return this.wire.path;
  }

  get wasCut(): boolean {
    return this.wire.wasCut;
  }

  send(text: string): void {
    this.wire.send(text);
  }

  admit(): Promise<boolean> {
    return this.wire.admit();
  }

  close(): void {
    this.#arrivals = [];
    this.wire.close();
  }

  #add(text: string | null): void {
    const arrival: Arrival = { text, state: 'lost' };
    this.#arrivals.push(arrival);
    this.#try(arrival);
  }

  #try(arrival: Arrival): void {
    const { clock } = this;
    const delayMs = this.#peer === null ? 0 : this.delayOfText(this.#peer);
    if (delayMs === null) {
      this.#retryLater();
      return;
    }
    arrival.state = 'late';
    const arrive = (): void => {
      arrival.state = 'due';
      this.#deliver();
    };
    if (delayMs === 0) arrive();
    else clock.after(delayMs, arrive);
  }

  #retryLater(): void {
    if (this.#isRetrying) return;
    this.#isRetrying = true;
    this.clock.after(RETRY_MS, () => {
      this.#isRetrying = false;
      for (const arrival of this.#arrivals.filter(({ state }) => state === 'lost')) this.#try(arrival);
    });
  }

  #deliver(): void {
    for (let next = this.#arrivals[0]; next?.state === 'due'; next = this.#arrivals[0]) {
      this.#arrivals.shift();
      if (next.text === null) this.onClose();
      else this.onText(next.text);
    }
  }
}
