import { describe, expect, it } from 'vitest';
import { encodeTransaction } from '../../../src/core/kv/instruction.ts';
import { ORDER_VERSION } from '../../../src/core/cluster-version.ts';
import type { FailureCode, OperationResult } from '../../../src/core/raft/message.ts';
import { createRandom, drawOne, nextInteger } from '../../../src/core/random.ts';
import { MAX_REPLIES } from '../../../src/core/session/machine.ts';
import { createState } from '../../../src/node/replica.ts';
import { NodeSession, SESSION_TTL_MS, type Request } from '../../../src/runtime/session.ts';
import { ManualClock } from '../../support/manual-clock.ts';

interface Sent {
  readonly bytes: Uint8Array;
  /** Only the first call counts. */
  readonly answer: (result: OperationResult) => void;
}

/** A session and a real state machine. The test is the network between them. Commands are numbered from 0. */
class Rig {
  readonly clock = new ManualClock();
  readonly state = createState();
  readonly wire: Sent[] = [];
  readonly applied: number[] = [];
  readonly outcomes: string[] = [];
  entries = 1;
  /** How far log time is ahead of the node's clock. */
  skewMs = 0;
  readonly #session: NodeSession;

  constructor(clusterVersion = ORDER_VERSION, maxPending = 10_000) {
    const {
      clock,
      state: { machine, values },
    } = this;
    machine.upgrade(clusterVersion, 1);
    values.listener = { onSet: (key) => this.applied.push(Number(key)), onRestored: () => undefined };
    this.#session = new NodeSession({
      clock,
      request: this.#request,
      maxPending,
      clusterVersion: () => machine.clusterVersion,
      storedValue: () => null,
    });
    this.#session.prepare(1000);
    this.flush();
  }

  readonly #request: Request = (operation, timeoutMs, onResult) => {
    if (operation.kind !== 'command') throw new Error('expected a command');
    let isAnswered = false;
    const respond = (result: OperationResult): void => {
      if (isAnswered) return;
      isAnswered = true;
      onResult(result);
    };
    this.clock.after(timeoutMs, () => respond({ outcome: 'unknown', code: 'timed-out', reason: '' }));
    this.wire.push({ bytes: operation.command, answer: respond });
  };

  put(count = 1, timeoutMs = 5000, val = ''): void {
    for (let left = count; left > 0; left -= 1) {
      const number = this.outcomes.push('') - 1;
      this.#session.command(
        encodeTransaction([{ op: 'SET', key: String(number), val }]),
        timeoutMs,
        (result) => {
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

  apply({ bytes }: Sent): OperationResult {
    this.entries += 1;
    const value = this.state.machine.apply(bytes, this.entries, this.clock.now() + this.skewMs);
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

const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);

describe('the commands of a node', () => {
  it('are all sent before the first reply, and need one entry each', () => {
    const rig = new Rig();
    const { entries } = rig;
    rig.put(500);
    expect(rig.wire).toHaveLength(500);
    rig.flush();
    expect([rig.applied, rig.entries - entries]).toEqual([upTo(500), 500]);
  });

  it('do not overtake a lost command, which is sent again without a timeout', () => {
    const rig = new Rig();
    rig.put(100);
    rig.take(1);
    rig.flush();
    expect(rig.applied).toEqual(upTo(100));
    expect(new Set(rig.outcomes)).toEqual(new Set(['ok']));
    rig.put(500);
    expect(rig.wire).toHaveLength(500);
  });

  it.each(['too-large', 'overloaded'] as const)('continue after one that failed as %s', (code) => {
    const rig = new Rig();
    rig.put(3);
    rig.reject(code, rig.take(1));
    rig.flush();
    expect([rig.applied, rig.outcomes]).toEqual([
      [0, 2],
      ['ok', `failed ${code}`, 'ok'],
    ]);
  });

  it.each([1, 3, 4])(
    'wait for a slow command until its deadline, and then exclude it, on level %i',
    (clusterVersion) => {
      const rig = new Rig(clusterVersion);
      rig.put(1, 100, 'x'.repeat(20_000));
      rig.put();
      const slow = rig.take();
      rig.flush();
      rig.clock.advance(99);
      expect([rig.applied, rig.wire]).toEqual([[], []]);
      rig.clock.advance(1);
      rig.flush();
      rig.deliver(slow);
      expect([rig.applied, rig.outcomes]).toEqual([[1], ['unknown timed-out', 'ok']]);
    },
  );

  it('exclude an unknown command between two pending ones, also after a snapshot', () => {
    const rig = new Rig();
    rig.put();
    rig.put(1, 100);
    const late = rig.take(1);
    rig.clock.advance(100);
    rig.put();
    rig.flush();
    rig.state.machine.restore(rig.state.machine.snapshot());
    rig.deliver(late);
    expect(rig.applied).toEqual([0, 2]);
  });

  it('exclude an unknown command after a long idle time', () => {
    const rig = new Rig();
    rig.put();
    const late = rig.take();
    rig.clock.advance(SESSION_TTL_MS / 2);
    rig.put();
    rig.flush();
    rig.deliver(late);
    expect(rig.applied).toEqual([1]);
  });

  it('are unknown if their second attempt is rejected, because a copy of the first can take effect', () => {
    const rig = new Rig();
    rig.put(2);
    const early = rig.take(1);
    rig.deliver(early);
    rig.reject('too-large', rig.take(2));
    rig.flush();
    rig.deliver(early);
    expect([rig.applied, rig.outcomes]).toEqual([
      [0, 1],
      ['ok', 'unknown too-large'],
    ]);
  });

  it('are sent again after a pause if their second attempt finds the node overloaded', () => {
    const rig = new Rig();
    rig.put(2);
    rig.deliver(rig.take(1));
    rig.reject('overloaded', rig.take(2));
    rig.flush();
    expect(rig.outcomes).toEqual(['ok', '']);
    rig.clock.advance(50);
    rig.flush();
    expect(rig.outcomes).toEqual(['ok', 'ok']);
  });

  it('fail if they find the queue full, or time out in it', () => {
    const rig = new Rig(3, 2);
    rig.put();
    rig.put(2, 100);
    rig.clock.advance(100);
    expect(rig.outcomes).toEqual(['', 'failed no-leader', 'failed overloaded']);
    rig.flush();
    expect(rig.applied).toEqual([0]);
  });

  it('do not displace the stored reply of a command that still waits for it', () => {
    const rig = new Rig();
    rig.put(MAX_REPLIES + 10);
    const unanswered = rig.take();
    rig.apply(unanswered);
    rig.flush();
    rig.deliver(unanswered);
    rig.flush();
    expect(new Set(rig.outcomes)).toEqual(new Set(['ok']));
  });

  it('all succeed with a linear number of entries if requests and replies are shuffled and duplicated', () => {
    for (const seed of upTo(20)) {
      const rig = new Rig();
      const random = createRandom(seed);
      const replies: (() => void)[] = [];
      rig.put(200);
      while (rig.wire.length + replies.length > 0 && rig.entries < 200 * 12) {
        const pick = nextInteger(random, -replies.length, rig.wire.length - 1);
        if (pick < 0) {
          replies.splice(pick, 1)[0]?.();
          continue;
        }
        const sent = rig.take(pick);
        const result = rig.apply(sent);
        replies.push(() => sent.answer(result));
        if (nextInteger(random, 0, 4) === 0) rig.wire.push(sent);
      }
      expect([rig.applied, new Set(rig.outcomes)], `seed ${seed}`).toEqual([upTo(200), new Set(['ok'])]);
    }
  });

  it('keep their order and have true outcomes under random faults, expiry and a rising level', () => {
    for (const seed of upTo(200)) {
      const rig = new Rig(3 + (seed % 2));
      const random = createRandom(seed);
      const { machine } = rig.state;
      const copies: Sent[] = [];
      for (const step of upTo(300)) {
        if (step === 150) machine.upgrade(ORDER_VERSION, rig.entries);
        const draw = nextInteger(random, 0, 99);
        const copy = drawOne(random, copies.slice(-20));
        if (draw < 20) rig.put(1, nextInteger(random, 1, 500));
        else if (draw < 30) rig.clock.advance(nextInteger(random, 1, 60));
        else if (draw < 31) rig.skewMs += 2 * SESSION_TTL_MS;
        else if (draw < 33) machine.restore(machine.snapshot());
        else if (draw < 48 && copy !== undefined) rig.deliver(copy);
        else if (rig.wire.length > 0) {
          const sent = rig.take(nextInteger(random, 0, Math.min(3, rig.wire.length - 1)));
          if (draw < 54) rig.reject(draw % 2 === 0 ? 'too-large' : 'overloaded', sent);
          else copies.push(sent);
          if (draw >= 66) rig.deliver(sent);
          else if (draw >= 60) rig.apply(sent);
        }
      }
      rig.clock.advance(500);
      const expected = rig.outcomes.flatMap((outcome, number) =>
        outcome === 'ok' || (outcome.startsWith('unknown') && rig.applied.includes(number)) ? [number] : [],
      );
      expect(rig.applied, `seed ${seed}`).toEqual(expected);
      expect(rig.outcomes.filter((outcome) => !/^(ok|failed|unknown)/.test(outcome))).toEqual([]);
    }
  });
});
