import { encodeTransaction, type ValueInstruction } from '../../core/kv/instruction.ts';
import { decodeResult } from '../../core/kv/transaction.ts';
import type { Operation, OperationResult } from '../../core/raft/message.ts';
import { drawOne, nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import { ClientSession, encodeInSession, openingRequest } from '../../core/session/client.ts';
import { decodeReply } from '../../core/session/envelope.ts';
import type { HistoryEvent } from '../../instruments/check/history/history.ts';
import type { SimNode } from './node.ts';
import { askWithTimeout } from '../common/ask-with-timeout.ts';
import { Recorder } from '../../instruments/check/history/recorder.ts';
import type { Scheduler } from '../common/scheduler.ts';

export interface ClientParts {
  readonly name: string;
  readonly keys: number;
  readonly thinkMs: number;
  /** How long a session lives without use, in log time. */
  readonly sessionMs: number;
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly history: HistoryEvent[];
  /** The nodes that the client may ask. */
  nodes(): readonly SimNode[];
  onAcknowledged(index: number, term: number): void;
  onRetry(): void;
  onExpired(): void;
  /** A write was rejected, because the state is at its limit. */
  onFull(): void;
  /** The first attempt at a command has failed, so the command must never take effect. */
  onFailed(command: Uint8Array): void;
  /** The highest index that is committed on any node. */
  committed(): number;
  onRead(node: SimNode, committedBefore: number): void;
}

type Step = { readonly f: 'get' } | { readonly f: 'put'; readonly value: string | null } | Cas;
interface Cas {
  readonly f: 'cas';
  readonly value: readonly [string | null, string];
}

const ATTEMPT_MS = 1500;
const MAX_ATTEMPTS = 4;
/** The share of the writes that use a node's own session. A tab uses it for all of its writes. */
const LEFT_TO_NODE = 0.25;

/**
 * A client that runs one operation at a time, at random nodes. If a write gets no response, it retries at another node.
 * Its session ensures that each write takes effect at most once. It records every call and response.
 */
export class SimClient {
  operations = 0;
  acknowledged = 0;
  readonly #recorder: Recorder;
  #session: ClientSession | null = null;
  #isStopped = false;
  #nextValue = 0;
  #lastSeen: string | null = null;

  constructor(private readonly parts: ClientParts) {
    this.#recorder = new Recorder(parts.name, parts.history, () => parts.scheduler.now);
    this.#think();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #think(): void {
    const { scheduler, random, thinkMs } = this.parts;
    scheduler.at(scheduler.now + nextInteger(random, 1, 2 * thinkMs), () => {
      if (this.#isStopped) return;
      if (this.#session === null) this.#openSession();
      else this.#operate(this.#session);
    });
  }

  #openSession(): void {
    this.#ask(openingRequest(this.parts.sessionMs), (result) => {
      const reply = result.outcome === 'ok' ? decodeReply(result.value) : null;
      if (reply?.kind === 'opened') this.#session = new ClientSession(reply.session);
      this.#think();
    });
  }

  #operate(session: ClientSession): void {
    const { random, keys } = this.parts;
    const key = `k${nextInteger(random, 1, keys)}`;
    const step = this.#draw();
    this.operations += 1;
    this.#record('invoke', step, key, {});
    if (step.f === 'get') this.#read(step, key);
    else if (nextFraction(random) < LEFT_TO_NODE) this.#writeAtNode(step, key);
    else this.#write(session, step, key);
  }

  #draw(): Step {
    const chance = nextFraction(this.parts.random);
    if (chance < 0.45) return { f: 'get' };
    this.#nextValue += 1;
    const value = `${this.parts.name}-${this.#nextValue}`;
    if (chance < 0.75) return { f: 'put', value: nextFraction(this.parts.random) < 0.05 ? null : value };
    return { f: 'cas', value: [this.#lastSeen, value] };
  }

  #read(step: Step, key: string): void {
    const committed = this.parts.committed();
    this.#ask({ kind: 'read' }, (result, node) => {
      if (result.outcome === 'ok' && node !== null) {
        this.parts.onRead(node, committed);
        this.#lastSeen = node.values.get(key);
        this.#record('ok', step, key, { value: this.#lastSeen });
        this.acknowledged += 1;
      } else {
        // A read changes nothing, so every other outcome counts as a failure.
        this.#record('fail', step, key, {});
      }
      this.#think();
    });
  }

  #write(session: ClientSession, step: Exclude<Step, { f: 'get' }>, key: string): void {
    const command = encodeTransaction(instructions(step, key));
    const place = session.begin();
    const bytes = encodeInSession(place, command);
    this.#attempt(bytes, 1, false, (result) => {
      session.end(place);
      this.#finish(step, key, result);
      this.#think();
    });
  }

  /** One node retries the write in its own session, and responds once for all attempts. */
  #writeAtNode(step: Exclude<Step, { f: 'get' }>, key: string): void {
    const command = encodeTransaction(instructions(step, key));
    this.#askNode(
      (node, finish) => node.session.command(command, ATTEMPT_MS, finish),
      (result) => {
        if (result.outcome === 'ok') this.#acknowledge(step, key, result, result.value);
        else this.#record(result.outcome === 'failed' ? 'fail' : 'info', step, key, {});
        this.#think();
      },
    );
  }

  /** `isUncertain`: an earlier attempt may have taken effect, or may still do so. */
  #attempt(
    bytes: Uint8Array,
    count: number,
    isUncertain: boolean,
    done: (result: OperationResult) => void,
  ): void {
    this.#ask({ kind: 'command', command: bytes, repeatable: true }, (result) => {
      if (result.outcome !== 'unknown' || count >= MAX_ATTEMPTS || this.#isStopped) {
        if (result.outcome === 'failed' && !isUncertain) this.parts.onFailed(bytes);
        const isDoubtful = isUncertain && result.outcome === 'failed';
        done(isDoubtful ? { ...result, outcome: 'unknown' } : result);
        return;
      }
      this.parts.onRetry();
      this.#attempt(bytes, count + 1, true, done);
    });
  }

  #finish(step: Exclude<Step, { f: 'get' }>, key: string, result: OperationResult): void {
    if (result.outcome !== 'ok') {
      if (result.code === 'too-large') this.parts.onFull();
      this.#record(result.outcome === 'failed' ? 'fail' : 'info', step, key, {});
      return;
    }
    const reply = decodeReply(result.value);
    if (reply.kind !== 'done') {
      this.parts.onExpired();
      this.#session = null;
      this.#record('info', step, key, {});
      return;
    }
    this.#acknowledge(step, key, result, reply.value);
  }

  #acknowledge(
    step: Exclude<Step, { f: 'get' }>,
    key: string,
    { index, term }: OperationResult & { outcome: 'ok' },
    response: Uint8Array,
  ): void {
    this.parts.onAcknowledged(index, term);
    this.acknowledged += 1;
    const { applied } = decodeResult(response);
    this.#record('ok', step, key, applied ? {} : { applied: false });
  }

  #ask(operation: Operation, done: (result: OperationResult, node: SimNode | null) => void): void {
    this.#askNode((node, finish) => node.driver.request(operation, ATTEMPT_MS, finish), done);
  }

  /** Makes one attempt at one node. The node may die, so the client has a slightly longer timeout of its own. */
  #askNode(
    ask: (node: SimNode, finish: (result: OperationResult) => void) => void,
    done: (result: OperationResult, node: SimNode | null) => void,
  ): void {
    const { scheduler, random } = this.parts;
    const nodes = this.parts.nodes();
    const node = drawOne(random, nodes);
    if (node === undefined) {
      const result = {
        outcome: 'failed',
        code: 'no-leader',
        reason: 'No node is running.',
      } as const;
      scheduler.at(scheduler.now + ATTEMPT_MS, () => done(result, null));
      return;
    }
    askWithTimeout<OperationResult>(
      scheduler,
      2 * ATTEMPT_MS,
      (finish) => node.process.run(() => ask(node, finish)),
      (result) => done(result, node),
    );
  }

  #record(
    type: HistoryEvent['type'],
    step: Step,
    key: string,
    more: { value?: string | null; applied?: false },
  ): void {
    this.#recorder.record(type, { f: step.f, key, value: step.f === 'get' ? null : step.value }, more);
  }
}

function instructions(step: Exclude<Step, { f: 'get' }>, key: string): ValueInstruction[] {
  if (step.f === 'put') return [{ op: 'SET', key, val: step.value }];
  const [expected, next] = step.value;
  return [
    { op: 'ASSERT', key, val: expected },
    { op: 'SET', key, val: next },
  ];
}
