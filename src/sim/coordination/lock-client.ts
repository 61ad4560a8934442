import type { HistoryEvent } from '../../check/history.ts';
import { encodeTransaction, type Instruction } from '../../core/kv/instruction.ts';
import type { LockParameters } from '../../core/kv/locks.ts';
import { decodeResult } from '../../core/kv/transaction.ts';
import { drawOne, nextFraction, nextInteger, type Random } from '../../core/random.ts';
import type { LockMessage } from '../../runtime/held-locks.ts';
import type { SimNode } from '../node.ts';
import type { Scheduler } from '../scheduler.ts';
import { STOLEN, type Claim, type Claims } from './claims.ts';
import { recordWrite, StoreRecorder, transactionOf } from './recorder.ts';
import { GUARDED } from './truth.ts';

export interface LockClientParts {
  readonly name: string;
  readonly history: HistoryEvent[];
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly isQuiet: boolean;
  count(what: string): void;
  readonly claims: Claims;
  /** The nodes that can be asked for locks. */
  nodes(): readonly SimNode[];
}

const ASK_MS = 4000;
const WRITE_MS = 2000;
const LOOK_MS = 500;

/** In quiet runs, all clients rest for the first part of each period. */
const PERIOD_MS = 30_000;
const BUSY_MS = 8000;

/** Asks for locks at random nodes, holds them for a while, and writes what they protect. */
export class LockClient {
  operations = 0;
  acknowledged = 0;
  #isStopped = false;
  readonly #recorder: StoreRecorder;
  /** Writes while the client holds a lock. */
  readonly #writes: StoreRecorder;

  constructor(private readonly parts: LockClientParts) {
    const { name, history, scheduler } = parts;
    this.#recorder = new StoreRecorder(name, history, () => scheduler.now);
    this.#writes = new StoreRecorder(`${name} writes`, history, () => scheduler.now);
    this.#think();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #think(): void {
    const { scheduler, random, isQuiet } = this.parts;
    scheduler.at(scheduler.now + nextInteger(random, 50, 1500), () => {
      if (this.#isStopped) return;
      const restsForMs = PERIOD_MS - BUSY_MS - (scheduler.now % PERIOD_MS);
      if (isQuiet && restsForMs > 0) {
        scheduler.at(scheduler.now + restsForMs, () => this.#think());
        return;
      }
      const nodes = this.parts.nodes();
      const node = drawOne(random, nodes);
      if (node === undefined) this.#think();
      else this.#ask(node);
    });
  }

  #ask(node: SimNode): void {
    const { scheduler, random, claims } = this.parts;
    const { process, locks } = node;
    const name = nextFraction(random) < 0.2 ? STOLEN : 'job';
    const wish = drawLockParameters(random, name);
    const holdMs = nextFraction(random) < 0.1 ? 12_000 : nextInteger(random, 20, 1500);
    const patienceMs = nextFraction(random) < 0.15 ? nextInteger(random, 1, 1500) : null;
    const answered = this.#recorder.begin({ f: 'acquire', key: name, value: wish });
    let claim: Claim | null = null;
    let isOver = false;
    const end = (how: 'release' | 'lose' = 'lose'): void => {
      if (isOver) return;
      isOver = true;
      // The request may still be in the queue.
      answered('info');
      claim?.mayEnd(how);
      if (claim !== null) claims.leave(claim);
      this.#think();
    };
    const onMessage = (message: LockMessage): void => {
      this.parts.count(`lock ${message.type}`);
      if (message.type === 'unavailable') answered('ok', { applied: false });
      if (message.type !== 'granted' || isOver) {
        end();
        return;
      }
      this.acknowledged += 1;
      claim = {
        name,
        mode: wish.mode,
        token: message.token,
        process,
        mayEnd: this.#endOf(name, message.token),
      };
      claims.grant(claim);
      answered('ok', { value: message.token });
      if (wish.mode === 'exclusive') this.#write(node, claim);
      process.after(this.#isStopped ? 0 : holdMs, leave);
    };
    let release = (): void => undefined;
    const leave = (): void => {
      end('release');
      release();
    };
    this.operations += 1;
    process.run(() => {
      release = locks.request(name, wish, ASK_MS, onMessage);
      if (patienceMs !== null) process.after(patienceMs, () => claim === null && leave());
    });
    const look = (): void => {
      if (!process.isAlive) end();
      else if (!isOver) scheduler.at(scheduler.now + LOOK_MS, look);
    };
    look();
  }

  /** The node gives the lock back later, or the cluster takes it. Nobody tells the client when. */
  #endOf(name: string, token: number): Claim['mayEnd'] {
    let isRecorded = false;
    return (how) => {
      if (!isRecorded) this.#recorder.mayHappen({ f: how, key: name, value: token });
      isRecorded = true;
    };
  }

  #write({ session }: SimNode, claim: Claim): void {
    const { name, token } = claim;
    const instructions: Instruction[] = [
      { op: 'ASSERT_LOCK', key: name, token },
      { op: 'SET', key: `${GUARDED}${name}`, val: `${token}` },
    ];
    const answered = this.#writes.begin({ f: 'transact', key: '', value: transactionOf(instructions) });
    session.command(encodeTransaction(instructions), WRITE_MS, (result) => {
      if (result.outcome === 'ok' && !decodeResult(result.value).applied) claim.mayEnd('lose');
      recordWrite(answered, result);
    });
  }
}

function drawLockParameters(random: Random, name: string): Omit<LockParameters, 'owner'> {
  const chance = nextFraction(random);
  return {
    mode: chance < 0.2 ? 'shared' : 'exclusive',
    ifAvailable: chance > 0.9,
    steal: name === STOLEN && chance > 0.4 && chance < 0.8,
  };
}
