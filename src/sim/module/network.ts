import { nextFraction, nextInteger } from '../../core/common/random.ts';
import { NO_NOISE, type Fault, type Link } from '../../harness/faults/plan.ts';
import type { Letter } from '../../harness/module/instance.ts';
import { Dice } from './dice.ts';
import type { NodeWorld } from './node.ts';

export interface Flight {
  readonly from: string;
  readonly to: string;
  readonly letter: Letter;
  /** A flight can be delayed or lost at any time until it arrives. */
  arrivesMs: number;
  isLost: boolean;
}

/** What the network needs of its world. */
interface NetworkWorld extends Pick<NodeWorld, 'setup' | 'clock' | 'nodes' | 'after'> {
  readonly tell: ((event: { readonly kind: 'send' | 'arrive'; readonly flight: Flight }) => void) | null;
}

interface LinkState {
  readonly dice: Dice;
  isCut: boolean;
}

/** Carries the messages of a simulated module. */
export class ModuleNetwork {
  messages = 0;
  noise = NO_NOISE as Extract<Fault, { kind: 'noise' }>;
  onSent: ((from: string, type: string, isResponse: boolean) => void) | null = null;
  /** Takes the nodes' messages, and may pass them on to `send`. */
  proxy: Pick<ModuleNetwork, 'send'> | null = null;
  readonly #links = new Map<string, Map<string, LinkState>>();

  constructor(
    private readonly world: NetworkWorld,
    private readonly latencyMs: readonly [least: number, most: number],
  ) {}

  cut(links: readonly Link[]): void {
    for (const outgoing of this.#links.values()) for (const link of outgoing.values()) link.isCut = false;
    for (const [from, to] of links) this.#link(from, to).isCut = true;
  }

  send(from: string, to: string, letter: Letter): void {
    const { world, noise } = this;
    const link = this.#link(from, to);
    const nowMs = world.clock.now();
    const random = link.dice.at(nowMs);
    const node = world.nodes.get(to) ?? null;
    this.messages += 1;
    this.onSent?.(from, letter.name, letter.isResponse);
    for (let copies = nextFraction(random) < noise.duplication ? 2 : 1; copies > 0; copies -= 1) {
      const mostMs = nextFraction(random) < noise.late ? noise.lateMs : this.latencyMs[1];
      const delayMs = nextInteger(random, this.latencyMs[0], Math.max(mostMs, this.latencyMs[1]));
      const isLost = nextFraction(random) < noise.loss || link.isCut;
      const flight: Flight = { from, to, letter, arrivesMs: Math.floor(nowMs) + delayMs, isLost };
      world.tell?.({ kind: 'send', flight });
      if (isLost) continue;
      const arrive = (): void => {
        const leftMs = flight.arrivesMs - world.clock.now();
        if (leftMs > 0) return void world.after(leftMs, node, arrive);
        flight.isLost ||= link.isCut || node?.instance === null;
        world.tell?.({ kind: 'arrive', flight });
        if (!flight.isLost) node?.instance?.receive(from, letter);
      };
      world.after(delayMs, node, arrive);
    }
  }

  #link(from: string, to: string): LinkState {
    const known = this.#links.get(from)?.get(to);
    if (known !== undefined) return known;
    const link = { dice: new Dice(this.world.setup.seed, `link ${from} ${to}`), isCut: false };
    this.#links.set(from, (this.#links.get(from) ?? new Map<string, LinkState>()).set(to, link));
    return link;
  }
}
