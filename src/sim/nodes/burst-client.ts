import { encodeTransaction } from '../../core/kv/instruction.ts';
import { drawOne, nextInteger, type Random } from '../../core/common/random.ts';
import type { CommandResult } from '../../node/session/session.ts';
import type { SimNode } from './node.ts';
import type { Process, Scheduler } from '../common/scheduler.ts';
import type { InvariantName } from '../common/invariant-names.ts';

export interface BurstParts {
  readonly scheduler: Scheduler;
  readonly random: Random;
  /** The nodes that run. */
  nodes(): readonly SimNode[];
  violate(invariant: InvariantName, detail: string): void;
}

interface Write {
  /** The run of the node that accepted the write. Order is guaranteed only within one run. */
  readonly process: Process;
  outcome: CommandResult['outcome'] | null;
  isApplied: boolean;
}

const KEY = 'burst';
const MAX_PAUSE_MS = 2000;
const MAX_WRITES = 8;
const MAX_SPREAD_MS = 150;

/**
 * Makes several writes at one node without waiting for results, with different sizes and timeouts. It checks that they
 * take effect in the order of the calls, and that their outcomes are true.
 */
export class BurstClient {
  operations = 0;
  acknowledged = 0;
  /** All writes so far. The value that each one stores is its index in this list. */
  readonly #writes: Write[] = [];
  readonly #lastApplied = new Map<Process, number>();
  #checkedIndex = 0;
  #isStopped = false;

  constructor(private readonly parts: BurstParts) {
    this.#pause();
  }

  stop(): void {
    this.#isStopped = true;
  }

  onApply({ values }: SimNode, index: number): void {
    if (index <= this.#checkedIndex) return;
    this.#checkedIndex = index;
    const item = values.item(KEY);
    if (item?.modified !== index) return;
    const number = Number(item.value);
    const write = this.#writes[number];
    if (write === undefined) throw new Error(`No client has written "${item.value}".`);
    const last = this.#lastApplied.get(write.process) ?? -1;
    if (number <= last)
      this.parts.violate(
        'commands take effect in call order',
        `write ${number} follows write ${last} at ${index}`,
      );
    this.#lastApplied.set(write.process, number);
    write.isApplied = true;
    this.#checkOutcome(number, write);
  }

  #checkOutcome(number: number, { outcome, isApplied }: Write): void {
    if (outcome === 'failed' && isApplied)
      this.parts.violate('what failed never happens', `write ${number} was reported as failed`);
    if (outcome === 'ok' && !isApplied)
      this.parts.violate('what succeeded has happened', `no node has applied write ${number}`);
  }

  #pause(): void {
    const { scheduler, random } = this.parts;
    scheduler.at(scheduler.now + nextInteger(random, 1, MAX_PAUSE_MS), () => {
      if (this.#isStopped) return;
      const node = drawOne(random, this.parts.nodes());
      if (node !== undefined) this.#burst(node);
      this.#pause();
    });
  }

  #burst(node: SimNode): void {
    const { random } = this.parts;
    const spreadMs = nextInteger(random, 0, 1) * MAX_SPREAD_MS;
    for (let left = nextInteger(random, 2, MAX_WRITES); left > 0;) {
      // Issue several writes in one task with the same timeout, so that they form a batch.
      const count = nextInteger(random, 0, 1) === 0 ? 1 : nextInteger(random, 1, left);
      const timeoutMs = nextInteger(random, 1, nextInteger(random, 0, 2) === 0 ? 50 : 4000);
      left -= count;
      node.process.after(nextInteger(random, 0, spreadMs), () => {
        for (let written = 0; written < count; written += 1) this.#write(node, timeoutMs);
      });
    }
  }

  #write({ process, session }: SimNode, timeoutMs: number): void {
    const { random } = this.parts;
    const write: Write = { process, outcome: null, isApplied: false };
    const number = this.#writes.push(write) - 1;
    // Vary the value's length, because a full state rejects only writes that make a value longer.
    const val = String(number).padEnd(nextInteger(random, 1, 12));
    this.operations += 1;
    session.command(encodeTransaction([{ op: 'SET', key: KEY, val }]), timeoutMs, ({ outcome }) => {
      write.outcome = outcome;
      if (outcome === 'ok') this.acknowledged += 1;
      this.#checkOutcome(number, write);
    });
  }
}
