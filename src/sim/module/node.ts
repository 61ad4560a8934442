import { nextInteger } from '../../core/common/random.ts';
import { ModuleErrors, textOf } from '../../harness/module/errors.ts';
import type { Bundle } from '../../harness/module/bundle.ts';
import { Instance, type Letter } from '../../harness/module/instance.ts';
import type { Finding } from '../../harness/workloads/workload.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { Dice } from './dice.ts';
import { simulatedGlobals } from './globals.ts';

interface Sender {
  send(from: string, to: string, letter: Letter): void;
}

/** What a node needs of its world. `ModuleWorld` describes the members. */
export interface NodeWorld {
  readonly setup: { readonly seed: number };
  readonly module: { readonly path: string; readonly bundle: Bundle };
  readonly members: readonly string[];
  readonly nodes: ReadonlyMap<string, ModuleNode>;
  readonly network: Sender & { readonly proxy: Sender | null };
  readonly clock: Pick<Clock, 'now'>;
  readonly diskMs: number;
  readonly realWork: Promise<unknown>[];
  timerChain: number;
  readonly tell:
    | ((event: { readonly kind: 'log'; readonly member: string; readonly text: string }) => void)
    | null;
  after(ms: number, node: ModuleNode | null, step: () => void): () => void;
  fail(finding: Finding): void;
  onError(member: string, text: string, error: unknown): void;
}

/** No run lasts this long. */
export const NEVER_MS = 2 ** 30;
const CALLS_PER_START = 2 ** 32;
/** A longer chain of timers without a delay counts as an endless loop. */
const MAX_TIMER_CHAIN = 10_000;

/** One member of a simulated cluster: its disk, and the module's instance while it runs. */
export class ModuleNode {
  instance: Instance | null = null;
  /** The result of the module's `state()` after this node's last event. */
  state: unknown = undefined;
  readonly durable = new Map<string, string>();
  readonly errors: ModuleErrors;
  /** The writes that have not reached the disk, in order. */
  #writes: (readonly [key: string, json: string])[] = [];
  #diskFreeAtMs = 0;
  #starts = 0;
  readonly #dice: Dice;

  constructor(
    readonly name: string,
    private readonly world: NodeWorld,
  ) {
    this.#dice = new Dice(world.setup.seed, `disk ${name}`);
    this.errors = new ModuleErrors(world.module.path, (text, error) => world.onError(name, text, error));
  }

  start(): void {
    if (this.instance !== null) return;
    const { name, world } = this;
    this.#starts += 1;
    const log = (...values: unknown[]): void =>
      world.tell?.({ kind: 'log', member: name, text: values.map(textOf).join(' ') });
    const instance: Instance = new Instance({
      id: name,
      members: world.members,
      errors: this.errors,
      firstCall: this.#starts * CALLS_PER_START,
      clock: { after: (ms, step) => this.#after(ms, step) },
      globals: simulatedGlobals(world.setup.seed, `${name} ${this.#starts}`, world.clock.now, log, (work) =>
        this.#inVirtualTime(work, instance),
      ),
      load: () => Promise.resolve(world.module.bundle),
      openDisk: () =>
        Promise.resolve({
          rows: [...this.durable],
          replaces: null,
          write: (key, json) => this.#write(key, json),
          close: () => undefined,
        }),
      isMember: (other) => world.nodes.has(other),
      send: (to, letter) => (world.network.proxy ?? world.network).send(name, to, letter),
      onChange: () => undefined,
    });
    this.instance = instance;
    void instance.starting.then((started) => {
      if (typeof started === 'string')
        world.fail({ property: 'start', text: `${name} could not start: ${started}` });
    });
  }

  /** Some of the pending writes may have reached the disk without the module having been told. */
  crash(): void {
    const survivors = nextInteger(
      this.#dice.at(this.world.clock.now()),
      -this.#writes.length,
      this.#writes.length,
    );
    for (const [key, json] of this.#writes.slice(0, Math.max(0, survivors))) this.durable.set(key, json);
    this.#writes = [];
    this.instance?.close('The node has crashed.');
    this.instance = null;
  }

  #write(key: string, json: string): Promise<void> {
    const { world } = this;
    const writes = this.#writes;
    const nowMs = Math.floor(world.clock.now());
    writes.push([key, json]);
    this.#diskFreeAtMs = Math.max(
      this.#diskFreeAtMs,
      nowMs + nextInteger(this.#dice.at(nowMs), 1, world.diskMs),
    );
    return new Promise((resolve) => {
      world.after(this.#diskFreeAtMs - nowMs, this, () => {
        if (writes !== this.#writes) return;
        writes.shift();
        this.durable.set(key, json);
        resolve();
      });
    });
  }

  /** Work of the real platform takes one virtual millisecond, however long it really takes. */
  async #inVirtualTime(work: Promise<unknown>, instance: Instance): Promise<unknown> {
    this.world.realWork.push(work.catch(() => undefined));
    await new Promise<void>((resolve) => this.world.after(1, this, () => instance.awake.run(resolve)));
    return work;
  }

  #after(ms: number, step: () => void): () => void {
    const { world } = this;
    // A call without a timeout would leave its timer in the queue for the rest of the run.
    if (ms >= NEVER_MS) return () => undefined;
    if (ms >= 1) return world.after(ms, this, step);
    const chain = world.timerChain + 1;
    if (chain > MAX_TIMER_CHAIN) {
      const place = this.errors.report(
        new Error('this timer is part of an endless chain of timers without a delay'),
      );
      world.fail({ property: 'termination', text: place, isUndecided: true });
    }
    return world.after(1, this, () => {
      world.timerChain = chain;
      step();
    });
  }
}
