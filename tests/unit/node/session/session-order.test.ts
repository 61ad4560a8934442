import { describe, expect, it } from 'vitest';
import { createRandom, drawOne, nextInteger } from '../../../../src/core/common/random.ts';
import { MAX_REPLIES } from '../../../../src/core/session/machine.ts';
import { SESSION_TTL_MS } from '../../../../src/node/session/session.ts';
import { Rig, type Sent } from '../../../support/session-rig.ts';

const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);

describe('a node’s commands', () => {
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

  it('wait for a slow command until its deadline, then prevent it from applying', () => {
    const rig = new Rig();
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
  });

  it('fence off an unknown-outcome command between two pending ones, even after a snapshot', () => {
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

  it('fence off an unknown-outcome command after a long idle period', () => {
    const rig = new Rig();
    rig.put();
    const late = rig.take();
    rig.clock.advance(SESSION_TTL_MS / 2);
    rig.put();
    rig.flush();
    rig.deliver(late);
    expect(rig.applied).toEqual([1]);
  });

  it('are unknown if their retry is rejected, because the first attempt can still take effect', () => {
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
    const rig = new Rig(2);
    // The first command fills the send window.
    rig.put(1, 5000, 'x'.repeat(2 * 1024 * 1024));
    rig.put(2, 100);
    rig.clock.advance(100);
    expect(rig.outcomes).toEqual(['', 'failed no-leader', 'failed overloaded']);
    rig.flush();
    expect(rig.applied).toEqual([0]);
  });

  it('do not evict a stored reply that a pending command still needs', () => {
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

  it('stay in order and report correct outcomes under random faults and expiry', () => {
    for (const seed of upTo(200)) {
      const rig = new Rig();
      const random = createRandom(seed);
      const { machine } = rig.state;
      const copies: Sent[] = [];
      for (let step = 0; step < 300; step += 1) {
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

it('a session records the log index of its last response, so that a lagging node keeps its lease', () => {
  const rig = new Rig();
  rig.put(3);
  rig.flush();
  expect(rig.session.respondedIndex).toBe(rig.entries);
});
