import type { GuestNetwork, GuestSide, Wire } from '../../library/platform.ts';
import { createRandom, mixSeed, type Random } from '../../../core/common/random.ts';
import { Delays } from '../../../instruments/proxy/delays.ts';
import { delayOf, ReliableLane } from '../../../instruments/proxy/reliable-lane.ts';
import { judge, type Wait } from '../../../instruments/proxy/rules.ts';
import { keepsSequence } from '../../../shared/config/fault-rule.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import { NO_FAULTS, WIRE_MESSAGE, type FaultView, type Uplink } from '../contract/contract.ts';

/** Applies the fault rules to the messages that one page receives on wires between guests and members. */
export class WireFaults {
  #view = NO_FAULTS;
  #introduction: 'due' | 'sent' | 'done' = 'due';
  readonly #random: Random;
  readonly #delays = new Delays();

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
    this.#delays.keepOnly(view.rules);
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
    return new FaultyWire(wire, this.page, clock, this.#delays, (from) => this.#delayOfText(from));
  }

  #introduce(): void {
    if (this.#introduction !== 'due') return;
    this.#introduction = 'sent';
    void this.uplink.introduce(this.page).then(() => (this.#introduction = 'done'));
  }

  /**
   * Returns the message's delay, or null to retry later: a rule blocks it, or the applicable rules are not yet known.
   */
  #delayOfText(sender: string): readonly Wait[] | null {
    if (this.#introduction !== 'done') return null;
    const { pages } = this.#view;
    const rules = this.#view.rules.filter(({ kind }) => keepsSequence(kind));
    if (rules.length === 0) return [];
    const from = pages[sender];
    const to = pages[this.page];
    if (from === undefined || to === undefined) return null;
    if (from === to) return [];
    const verdict = judge(rules, { from, to, type: WIRE_MESSAGE }, this.#random, ({ id }) => this.onHit(id));
    return delayOf(verdict);
  }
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
  readonly #arrivals: ReliableLane;

  constructor(
    private readonly wire: Wire,
    page: string,
    clock: Clock,
    delays: Delays,
    delayOfText: (sender: string) => readonly Wait[] | null,
  ) {
    this.#arrivals = new ReliableLane(clock, delays, () =>
      this.#peer === null ? [] : delayOfText(this.#peer),
    );
    wire.onText = (text) => {
      if (this.#peer === null) this.#peer = text;
      else this.#arrivals.add(() => this.onText(text));
    };
    wire.onClose = () => this.#arrivals.add(() => this.onClose());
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
    this.#arrivals.clear();
    this.wire.close();
  }
}
