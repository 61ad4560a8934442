import type { HistoryEvent } from '../../check/history.ts';
import { boundsOfPrefix } from '../../core/kv/range.ts';
import type { OperationResult } from '../../core/raft/message.ts';
import { drawOne, nextInteger, type Random } from '../../core/random.ts';
import type { SimNode } from '../node.ts';
import { askWithPatience } from '../patience.ts';
import type { Scheduler } from '../scheduler.ts';
import { StoreRecorder } from './recorder.ts';

export interface RangeClientParts {
  readonly prefix: string;
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly history: HistoryEvent[];
  /** The nodes that know revisions. */
  nodes(): readonly SimNode[];
}

const READ_MS = 1500;

/** Reads all keys with a prefix, at random nodes. */
export class RangeClient {
  operations = 0;
  acknowledged = 0;
  #isStopped = false;
  readonly #recorder: StoreRecorder;

  constructor(private readonly parts: RangeClientParts) {
    this.#recorder = new StoreRecorder('reader', parts.history, () => parts.scheduler.now);
    this.#think();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #think(): void {
    const { scheduler, random } = this.parts;
    scheduler.at(scheduler.now + nextInteger(random, 100, 1500), () => {
      if (this.#isStopped) return;
      const nodes = this.parts.nodes();
      const node = drawOne(random, nodes);
      if (node === undefined) this.#think();
      else this.#read(node);
    });
  }

  #read(node: SimNode): void {
    const { scheduler, prefix } = this.parts;
    this.operations += 1;
    const answered = this.#recorder.begin({ f: 'entries', key: prefix, value: null });
    askWithPatience<OperationResult>(
      scheduler,
      2 * READ_MS,
      (finish) => node.process.run(() => node.driver.request({ kind: 'read' }, READ_MS, finish)),
      ({ outcome }) => {
        if (outcome === 'ok') {
          const { values } = node;
          const all = { ...boundsOfPrefix(prefix), limit: Number.POSITIVE_INFINITY, isReversed: false };
          const items = values.range(all).map(([key, { value, modified }]) => {
            return { key, value, revision: modified };
          });
          this.acknowledged += 1;
          answered('ok', { value: items, revision: values.revision });
          // A read changes nothing, so every other outcome counts as a failure.
        } else answered('fail');
        this.#think();
      },
    );
  }
}
