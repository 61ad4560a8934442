import type { HistoryEvent } from '../../check/history.ts';
import { encodeTransaction, type Instruction } from '../../core/kv/instruction.ts';
import { decodeResult } from '../../core/kv/transaction.ts';
import { drawOne, nextFraction, nextInteger, type Random } from '../../core/random.ts';
import type { CommandResult } from '../../runtime/session.ts';
import type { Failure } from '../../runtime/results.ts';
import type { SimNode } from '../node.ts';
import { askWithPatience } from '../patience.ts';
import type { Scheduler } from '../scheduler.ts';
import { recordWrite, StoreRecorder, transactionOf } from './recorder.ts';
import type { Truth } from './truth.ts';

export interface KeyClientParts {
  readonly name: string;
  readonly history: HistoryEvent[];
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly truth: Truth;
  /** The nodes that know revisions. */
  nodes(): readonly SimNode[];
  readonly violate: (invariant: string, detail: string) => void;
}

const ATTEMPT_MS = 2000;
const KEYS = 4;

/** Changes keys if they have the expected revision or version, and sets keys that go with a tab. */
export class KeyClient {
  operations = 0;
  acknowledged = 0;
  #isStopped = false;

  readonly #recorder: StoreRecorder;
  /** Deletes keys that go with a tab. */
  readonly #sessions: StoreRecorder;

  constructor(private readonly parts: KeyClientParts) {
    const { name, history, scheduler } = parts;
    this.#recorder = new StoreRecorder(name, history, () => scheduler.now);
    this.#sessions = new StoreRecorder(`${name} ends`, history, () => scheduler.now);
    this.#think();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #think(): void {
    const { scheduler, random } = this.parts;
    scheduler.at(scheduler.now + nextInteger(random, 20, 900), () => {
      if (this.#isStopped) return;
      const nodes = this.parts.nodes();
      const node = drawOne(random, nodes);
      if (node === undefined) this.#think();
      else this.#operate(node);
    });
  }

  #operate(node: SimNode): void {
    const { random, name, scheduler } = this.parts;
    this.operations += 1;
    const value = `${name}-${this.operations}`;
    const key = `key/${nextInteger(random, 1, KEYS)}`;
    const isOwned = nextFraction(random) < 0.4;
    const instructions = isOwned ? null : this.#draw(node, key, value);
    const isDeletion = instructions?.length === 1;
    const set = { op: 'SET', key, val: value } as const;
    const answered = this.#recorder.begin({
      f: 'transact',
      key: '',
      value: transactionOf(instructions ?? [set]),
    });
    if (isOwned) this.#mayEnd(key, value);
    askWithPatience<CommandResult | Failure>(
      scheduler,
      3 * ATTEMPT_MS,
      (finish) =>
        node.process.run(() => {
          const run = (all: readonly Instruction[]): void =>
            node.session.command(encodeTransaction(all), ATTEMPT_MS, finish);
          if (instructions !== null) run(instructions);
          else
            node.lease.open(ATTEMPT_MS, (opened) => {
              if (opened.outcome === 'ok') run([{ op: 'OWN', key, val: value, owner: opened.session }]);
              else finish(opened);
            });
        }),
      (result) => {
        recordWrite(answered, result);
        if (result.outcome === 'ok' && !isDeletion) this.#check(key, value, result);
        this.#think();
      },
    );
  }

  /** The key goes with its tab, at any later time, if nobody has set it since. */
  #mayEnd(key: string, value: string): void {
    const end = { if: [{ key, value }], then: [{ delete: key }], else: [] };
    this.#sessions.mayHappen({ f: 'transact', key: '', value: end });
  }

  #draw({ values }: SimNode, key: string, val: string): Instruction[] {
    const { random } = this.parts;
    const chance = nextFraction(random);
    const item = values.item(key);
    if (chance < 0.15) return [{ op: 'SET', key, val: null }];
    const condition: Instruction =
      chance < 0.6
        ? { op: 'ASSERT_REVISION', key, revision: item?.modified ?? 0 }
        : { op: 'ASSERT_VERSION', key, version: item?.version ?? 0 };
    return [
      condition,
      { op: 'SET', key, val } as const,
      { op: 'ELSE', key: '' } as const,
      { op: 'SET', key: `else/${key}`, val } as const,
    ];
  }

  /** The answer names the entry that has made the change, also if that was an earlier attempt. */
  #check(key: string, value: string, response: CommandResult & { outcome: 'ok' }): void {
    const { truth, violate } = this.parts;
    this.acknowledged += 1;
    const result = decodeResult(response.value);
    const made = truth.changes.filter((change) => change.value === value);
    // Without its session, a key that goes with a tab is not set, and no alternative was given.
    if ('measure' in result && result.measure === 'session' && made.length === 0) return;
    const { revision = response.index } = response;
    const expected = { key: result.applied ? key : `else/${key}`, revision };
    const [change] = made;
    if (made.length === 1 && change?.key === expected.key && change.revision === expected.revision) return;
    const detail = `the answer for "${value}" is ${JSON.stringify({ ...result, revision })}`;
    violate('an answer names the revision', `${detail}, and the log has ${JSON.stringify(made)}`);
  }
}
