import { afterTimeout } from '../../src/shared/base/deadline.ts';
import { encodeTransaction } from '../../src/core/kv/instruction.ts';
import { CLUSTER_VERSION } from '../../src/core/common/cluster-version.ts';
import { commandsOf, joinReplies } from '../../src/core/raft/batch.ts';
import type { FailureCode, OperationResult } from '../../src/core/raft/message.ts';
import { createState } from '../../src/node/replica/replica.ts';
import { NodeSession, SESSION_LIMITS, type Request } from '../../src/node/session/session.ts';
import { ManualClock } from './manual-clock.ts';

export interface Sent {
  readonly commands: readonly Uint8Array[];
  /** Reports the request as lost, as the core does. */
  readonly lose: () => void;
  /** Only the first call counts. */
  readonly answer: (result: OperationResult) => void;
}

/** A session and a real state machine. The test is the network between them. Commands are numbered from 0. */
export class Rig {
  readonly clock = new ManualClock();
  readonly state = createState();
  readonly wire: Sent[] = [];
  readonly applied: number[] = [];
  readonly outcomes: string[] = [];
  /** The revision with which each command was reported as done. */
  readonly revisions: number[] = [];
  entries = 1;
  /** How far log time is ahead of the node's clock. */
  skewMs = 0;
  takesBatches = false;
  /** How many requests have no result. */
  open = 0;
  readonly session: NodeSession;

  constructor(maxPending = 10_000) {
    const {
      clock,
      state: { machine, values },
    } = this;
    machine.upgrade(CLUSTER_VERSION, 1);
    values.listener = { onSet: (key) => this.applied.push(Number(key)), onRestored: () => undefined };
    this.session = new NodeSession({
      limits: SESSION_LIMITS,
      clock,
      request: this.#request,
      maxPending,
      takesBatches: () => this.takesBatches,
    });
    this.session.prepare(1000);
    this.flush();
  }

  readonly #request: Request = (operation, timeoutMs, onResult, onLost) => {
    if (operation.kind !== 'command') throw new Error('expected a command');
    let isAnswered = false;
    let isLost = false;
    this.open += 1;
    const respond = (result: OperationResult): void => {
      if (isAnswered) return;
      isAnswered = true;
      this.open -= 1;
      onResult(result);
    };
    const expire = (): void => respond({ outcome: 'unknown', code: 'timed-out', reason: '' });
    const lose = (): void => {
      if (isAnswered || isLost) return;
      isLost = true;
      onLost?.(() => this.clock.soon(expire));
    };
    afterTimeout(this.clock, timeoutMs, expire);
    this.wire.push({ commands: commandsOf(operation), answer: respond, lose });
  };

  put(count = 1, timeoutMs = 5000, val = ''): void {
    for (let left = count; left > 0; left -= 1) {
      const number = this.outcomes.push('') - 1;
      this.session.command(
        encodeTransaction([{ op: 'SET', key: String(number), val }]),
        timeoutMs,
        (result) => {
          if (result.outcome === 'ok') this.revisions[number] = result.revision ?? result.index;
          const outcome = result.outcome === 'ok' ? 'ok' : `${result.outcome} ${result.code}`;
          this.outcomes[number] = this.outcomes[number] === '' ? outcome : 'answered twice';
        },
      );
    }
  }

  take(position = 0): Sent {
    const [sent] = this.wire.splice(position, 1);
    if (sent === undefined) throw new Error('nothing was sent');
    return sent;
  }

  /** `count`: a new leader has kept only so many of the commands. */
  apply({ commands }: Sent, count = commands.length): OperationResult {
    const replies = commands.slice(0, count).map((bytes) => {
      this.entries += 1;
      return this.state.machine.apply(bytes, this.entries, this.clock.now() + this.skewMs);
    });
    const value = replies.length === 1 && replies[0] ? replies[0] : joinReplies(replies);
    return { outcome: 'ok', index: this.entries, term: 1, value };
  }

  deliver(sent = this.take()): void {
    sent.answer(this.apply(sent));
  }

  reject(code: FailureCode, sent = this.take()): void {
    sent.answer({ outcome: 'failed', code, reason: '' });
  }

  flush(): void {
    for (let left = 20_000; left > 0 && this.wire.length > 0; left -= 1) this.deliver();
  }
}
