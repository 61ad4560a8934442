import { describe, expect, it } from 'vitest';
import { encodeMessage } from '../../../../src/core/message-codec.ts';
import { createRandom, drawOne, nextInteger } from '../../../../src/core/common/random.ts';
import { SESSION_TTL_MS } from '../../../../src/node/session/session.ts';
import { MAX_FRAME_BYTES } from '../../../../src/node/transport/link.ts';
import { id } from '../../../support/core-cluster.ts';
import { Rig, type Sent } from '../../../support/session-rig.ts';

class BatchRig extends Rig {
  override takesBatches = true;

  /** Writes in one task. */
  task(count: number, timeoutMs = 5000, val = ''): void {
    this.put(count, timeoutMs, val);
    this.clock.advance(0);
  }

  lose(sent = this.take()): Sent {
    sent.lose();
    this.clock.advance(0);
    return sent;
  }

  get sizes(): number[] {
    return this.wire.map(({ commands }) => commands.length);
  }
}

const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);

describe('commands issued in one task', () => {
  it('are sent as one request, and each gets its own revision', () => {
    const rig = new BatchRig();
    rig.task(300);
    rig.task(2);
    expect(rig.sizes).toEqual([300, 2]);
    rig.flush();
    expect([rig.applied, rig.revisions]).toEqual([upTo(302), upTo(302).map((at) => at + 3)]);
  });

  it('are separate requests if their deadlines differ', () => {
    const rig = new BatchRig();
    rig.put(2, 100);
    rig.task(3, 200);
    rig.clock.advance(100);
    expect([rig.sizes, rig.outcomes]).toEqual([
      [2, 3],
      ['unknown timed-out', 'unknown timed-out', '', '', ''],
    ]);
  });

  it.each([0, 100, 4096])(
    'are split into requests that each fit in a frame, with values of %i bytes',
    (bytes) => {
      const rig = new BatchRig();
      rig.task(bytes === 4096 ? 40 : 4000, 5000, 'x'.repeat(bytes));
      const frames = rig.wire.map(({ commands: [command = new Uint8Array(), ...more] }) => {
        const operation = { kind: 'command', command, repeatable: true, more } as const;
        const ends = { from: id('A'), to: id('B'), term: 1 };
        return encodeMessage({ type: 'forwardRequest', ...ends, request: 2 ** 40, attempt: 1, operation })
          .length;
      });
      expect(frames.length).toBeGreaterThan(1);
      expect(frames.length).toBeLessThan(11);
      expect(Math.max(...frames)).toBeLessThan(MAX_FRAME_BYTES - 1024);
    },
  );

  it('count individually towards the pending command limit', () => {
    const rig = new BatchRig(2);
    rig.task(3);
    rig.flush();
    rig.task(2);
    rig.flush();
    expect(rig.outcomes).toEqual(['ok', 'ok', 'failed overloaded', 'ok', 'ok']);
  });

  it('are sent individually if the batch is too large, so that only the oversized command fails', () => {
    const rig = new BatchRig();
    rig.task(3);
    rig.reject('too-large');
    expect(rig.sizes).toEqual([1, 1, 1]);
    rig.reject('too-large', rig.take(1));
    rig.flush();
    expect([rig.applied, rig.outcomes]).toEqual([
      [0, 2],
      ['ok', 'failed too-large', 'ok'],
    ]);
  });

  it('are unknown rather than failed after a rejection if an earlier attempt may have taken effect', () => {
    const rig = new BatchRig();
    rig.task(2);
    rig.take().answer({ outcome: 'unknown', code: 'too-large', reason: '' });
    rig.reject('too-large');
    rig.flush();
    expect(rig.outcomes).toEqual(['unknown too-large', 'ok']);
  });

  it('all fail if the rejection is unrelated to their content', () => {
    const rig = new BatchRig();
    rig.task(2);
    rig.reject('not-a-member');
    expect([rig.sizes, rig.outcomes]).toEqual([[], ['failed not-a-member', 'failed not-a-member']]);
  });
});

describe('a batch that the core reports as lost', () => {
  it('is resent without resending the other in-flight batches', () => {
    const rig = new BatchRig();
    for (const count of [2, 3, 4]) rig.task(count);
    rig.lose(rig.take(1));
    expect([rig.sizes, rig.session.resent]).toEqual([[2, 4, 3], 3]);
  });

  it('takes effect once, with the original revisions, if a new leader kept its first entries', () => {
    const rig = new BatchRig();
    rig.task(4);
    rig.apply(rig.lose(), 2);
    rig.flush();
    expect([rig.applied, rig.revisions]).toEqual([upTo(4), [3, 4, 7, 8]]);
  });

  it('completes when a late reply to its first request arrives', () => {
    const rig = new BatchRig();
    rig.task(2);
    const slow = rig.lose();
    for (let left = 7; left > 0; left -= 1) rig.lose();
    rig.deliver(slow);
    rig.lose();
    expect([rig.outcomes, rig.open, rig.sizes]).toEqual([['ok', 'ok'], 0, []]);
  });

  it.each(['not-a-member', 'too-large'] as const)(
    'is not reported as failed if its retry is rejected as %s',
    (code) => {
      const rig = new BatchRig();
      rig.task(2);
      rig.lose();
      for (let left = 5; left > 0 && rig.wire.length > 0; left -= 1) rig.reject(code);
      expect(rig.outcomes).toEqual([`unknown ${code}`, `unknown ${code}`]);
    },
  );

  it('keeps at most eight lost requests open', () => {
    const rig = new BatchRig();
    rig.task(2);
    for (let left = 30; left > 0; left -= 1) rig.lose();
    expect([rig.open, rig.outcomes]).toEqual([9, ['', '']]);
  });

  it('is unknown at its deadline, even while it is waiting to be resent', () => {
    const rig = new BatchRig();
    rig.task(2, 40);
    rig.lose();
    rig.reject('overloaded');
    rig.clock.advance(40);
    expect(rig.outcomes).toEqual(['unknown timed-out', 'unknown timed-out']);
  });
});

it('batches stay in order and report correct outcomes and revisions under random faults', () => {
  for (const seed of upTo(200)) {
    const rig = new BatchRig();
    const random = createRandom(seed);
    const copies: Sent[] = [];
    for (let left = 300; left > 0; left -= 1) {
      const draw = nextInteger(random, 0, 99);
      const copy = drawOne(random, copies.slice(-20));
      if (draw < 15) rig.task(nextInteger(random, 1, 6), nextInteger(random, 1, 500));
      else if (draw < 25) rig.clock.advance(nextInteger(random, 1, 60));
      else if (draw < 26) rig.skewMs += 2 * SESSION_TTL_MS;
      else if (draw < 30) rig.takesBatches = draw > 26;
      else if (draw < 40 && copy !== undefined) rig.deliver(copy);
      else if (draw < 48 && copy !== undefined) rig.lose(copy);
      else if (rig.wire.length > 0) {
        const sent = rig.take(nextInteger(random, 0, Math.min(3, rig.wire.length - 1)));
        if (draw < 54) rig.reject(draw % 2 === 0 ? 'too-large' : 'overloaded', sent);
        else copies.push(sent);
        if (draw >= 68) rig.deliver(sent);
        else if (draw >= 60) rig.apply(sent, nextInteger(random, 1, sent.commands.length));
      }
    }
    rig.clock.advance(500);
    const expected = rig.outcomes.flatMap((outcome, number) =>
      outcome === 'ok' || (outcome.startsWith('unknown') && rig.applied.includes(number)) ? [number] : [],
    );
    expect(rig.applied, `seed ${seed}`).toEqual(expected);
    expect(rig.outcomes.filter((outcome) => !/^(ok|failed|unknown)/.test(outcome))).toEqual([]);
    expect(rig.revisions).toEqual(rig.revisions.map((_, at) => rig.state.values.item(String(at))?.modified));
    expect(rig.open).toBe(0);
  }
});
