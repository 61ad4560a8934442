import type { StoredChange } from '../../core/kv/history.ts';
import { drawOne, nextFraction, nextInteger, type Random } from '../../core/random.ts';
import type { WatchResponse, WatchMessage } from '../../node/contract.ts';
import type { WatchPort } from '../../node/watches.ts';
import type { SimNode } from '../node.ts';
import type { Process, Scheduler } from '../scheduler.ts';
import type { Truth } from './truth.ts';

export interface WatcherParts {
  readonly prefix: string;
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly truth: Truth;
  /** The nodes that can be watched. */
  nodes(): readonly SimNode[];
  readonly violate: (invariant: string, detail: string) => void;
}

const RETRY_MS = 200;
const READ_MS = 1000;
const INVARIANT = 'a watch sees exactly the committed changes';

/** The way between a node and a page of the same tab. */
class SimPort implements WatchPort {
  onmessage: WatchPort['onmessage'] = null;
  isOpen = true;

  constructor(
    readonly process: Process,
    readonly postMessage: (message: WatchMessage) => void,
  ) {}

  close(): void {
    this.isOpen = false;
  }

  answer(data: WatchResponse): void {
    const event = { data } as MessageEvent<WatchResponse>;
    this.process.run(() => {
      this.onmessage?.call(this as unknown as MessagePort, event);
    });
  }
}

/**
 * The page of a tab that watches some keys, and compares what it is told with what the log has done. Its tab is
 * reloaded now and then, and then asks another node for what follows.
 */
export class Watcher {
  /** How many of all changes were told, or do not matter. */
  #place = 0;
  /** The revision at which a new tab goes on. Null: nothing was told yet. */
  #next: number | null = null;
  #port: SimPort | null = null;
  #isSettled = false;

  constructor(private readonly parts: WatcherParts) {
    this.#follow();
  }

  /** The first change that was not told. Null: all were. */
  get missing(): StoredChange | null {
    return this.parts.truth.changes.slice(this.#place).find((change) => this.#covers(change)) ?? null;
  }

  /** Goes on with one of these nodes, and stays there. */
  settle(nodes: readonly SimNode[]): void {
    this.#isSettled = true;
    this.#port?.answer('end');
    this.#follow(nodes);
  }

  #follow(nodes = this.parts.nodes()): void {
    const { scheduler, random, prefix } = this.parts;
    const node = drawOne(random, nodes);
    if (node === undefined) {
      scheduler.at(scheduler.now + RETRY_MS, () => this.#follow());
      return;
    }
    const port: SimPort = new SimPort(node.process, (message) => {
      scheduler.at(scheduler.now + 1, () => {
        if (this.#port === port) this.#onMessage(port, message);
      });
    });
    this.#port = port;
    const scope = this.#next === null ? { prefix } : { prefix, from: this.#next };
    // A reloaded tab shows its own copy if nobody confirms it. That copy may be older than what the page has seen.
    const isPatient = nextFraction(random) < 0.5;
    const { driver, watches } = node;
    const ask = (): void =>
      driver.request({ kind: 'read' }, READ_MS, ({ outcome }) => {
        if (outcome === 'ok' || !isPatient) watches.add(scope, port);
        else if (this.#port === port) port.process.after(RETRY_MS, ask);
      });
    port.process.run(ask);
    this.#leaveLater(port, nextInteger(random, 2000, 15_000));
  }

  #leaveLater(port: SimPort, inMs: number): void {
    const { scheduler } = this.parts;
    const endsAt = scheduler.now + inMs;
    const look = (): void => {
      if (this.#port !== port || this.#isSettled) return;
      if (port.process.isAlive && scheduler.now < endsAt) {
        scheduler.at(Math.min(endsAt, scheduler.now + 500), look);
        return;
      }
      port.answer('end');
      this.#follow();
    };
    look();
  }

  #onMessage(port: SimPort, message: WatchMessage): void {
    if (message.type === 'state') this.#onState(message);
    else for (const change of message.changes) this.#onChange(change);
    const { scheduler, random } = this.parts;
    const readMs = !this.#isSettled && nextFraction(random) < 0.1 ? nextInteger(random, 100, 3000) : 1;
    scheduler.at(scheduler.now + readMs, () => port.answer('more'));
  }

  #onState({ revision, items }: WatchMessage & { type: 'state' }): void {
    const { truth, prefix } = this.parts;
    if (this.#next !== null && this.#next > truth.raisedAt)
      this.#violate(`got the state at ${revision} in place of the changes from ${this.#next} on`);
    const found = items.map(({ key, value }) => `${key}=${value}`).join();
    const expected = [...truth.stateAt(revision)]
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, value]) => `${key}=${value}`)
      .sort()
      .join();
    if (found !== expected) this.#violate(`was told ${found} at ${revision}, not ${expected}`);
    this.#next = revision + 1;
    while ((truth.changes[this.#place]?.revision ?? Number.POSITIVE_INFINITY) <= revision) this.#place += 1;
  }

  #onChange(change: StoredChange): void {
    const { changes } = this.parts.truth;
    while (this.#place < changes.length) {
      const expected = changes[this.#place];
      if (expected !== undefined && this.#covers(expected)) break;
      this.#place += 1;
    }
    const expected = changes[this.#place];
    if (JSON.stringify(inOrder(expected)) !== JSON.stringify(inOrder(change)))
      this.#violate(`was told ${JSON.stringify(change)}, not ${JSON.stringify(expected)}`);
    this.#place += 1;
    this.#next = change.revision + 1;
  }

  #covers({ key }: StoredChange): boolean {
    return key.startsWith(this.parts.prefix);
  }

  #violate(what: string): void {
    this.parts.violate(INVARIANT, `a watch of "${this.parts.prefix}" ${what}`);
  }
}

function inOrder(change: StoredChange | undefined): unknown[] {
  return [change?.revision, change?.key, change?.value, change?.previous];
}
