import { expect, it, onTestFinished } from 'vitest';
import { createRandom, nextInteger } from '../../../../src/core/common/random.ts';
import { decodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { CommandQueue } from '../../../../src/node/session/command-queue.ts';
import { SendWindow } from '../../../../src/node/session/send-window.ts';
import { patch } from '../../../sim/scenarios/tabs/patch.ts';
import { Rig } from '../../../support/session-rig.ts';

/** Three of these fill the send window. */
const LARGE = 'x'.repeat(750_000);

/** A batch of two writes is rejected for its size while three large writes behind it are in flight. */
function afterSplit(): Rig {
  const rig = new Rig();
  rig.takesBatches = true;
  rig.put(2);
  rig.put(3, 5000, LARGE);
  rig.clock.advance(0);
  rig.reject('too-large');
  return rig;
}

it('a session sends the writes of a rejected batch while later writes fill the window', () => {
  const rig = afterSplit();
  for (let round = 0; round < 60; round += 1) {
    rig.flush();
    rig.clock.advance(100);
  }
  expect(rig.outcomes).toEqual(Array(5).fill('ok'));
});

it('a write added to a waiting batch does not reuse a timed-out write’s sequence number', () => {
  const rig = new Rig();
  rig.takesBatches = true;
  rig.put(3, 9000, LARGE);
  rig.put(1, 5000);
  rig.put(1, 10);
  rig.clock.advance(20);
  rig.put(1, 4980);
  for (let left = 3; left > 0; left -= 1) rig.deliver();
  rig.clock.advance(0);
  const last = rig.wire.at(-1)?.commands.at(-1) ?? expect.fail();
  expect(decodeEnvelope(last)).toMatchObject({ sequence: rig.session.lastSequence });
});

const SEEDS = 300;
/** Most writes share this deadline, so that they can join a waiting batch. No run reaches it. */
const DEADLINE_MS = 60_000;

/** The seeds use smaller values and a smaller window, which saves CPU time. */
const SCALE = 30;
const shrinkWindow = patch(
  SendWindow.prototype,
  'admits',
  (admits) => (batch, lowestPending, sentBytes) => admits(batch, lowestPending, sentBytes * SCALE),
);

/** Makes writes while requests are rejected, lost and reordered, and then lets the network recover. */
function checkSeed(seed: number): void {
  const rig = new Rig();
  rig.takesBatches = true;
  const random = createRandom(seed);
  const draw = (max: number): number => nextInteger(random, 0, max);
  // Reads and locks find their place among the writes by the sequence number at the time of the call.
  const assigned: number[] = [];
  const applied: number[] = [];
  rig.state.machine.beforeCommand = (_session, sequence) => void applied.push(sequence);

  for (let step = 0; step < 60; step += 1) {
    const choice = draw(99);
    if (choice < 55) {
      const timeoutMs = draw(4) === 0 ? 10 : DEADLINE_MS - rig.clock.now();
      rig.put(1, timeoutMs, draw(3) === 0 ? 'x'.repeat(LARGE.length / SCALE) : '');
      assigned.push(rig.session.lastSequence);
    } else if (choice < 75) {
      rig.clock.advance(draw(20));
    } else if (rig.wire.length > 0) {
      const sent = rig.take(draw(Math.min(2, rig.wire.length - 1)));
      if (choice < 85) rig.reject(choice < 83 ? 'too-large' : 'overloaded', sent);
      else if (choice < 90) sent.lose();
      else rig.deliver(sent);
    }
  }
  for (let round = 0; round < 3; round += 1) {
    rig.clock.advance(100);
    rig.flush();
  }

  expect(rig.outcomes, `seed ${seed}: no write stalls`).not.toContain('');
  expect(applied, `seed ${seed}: a write keeps its number`).toEqual(rig.applied.map((at) => assigned[at]));
  const effective = rig.outcomes.flatMap((outcome, at) =>
    outcome === 'ok' || (outcome.startsWith('unknown') && rig.applied.includes(at)) ? [at] : [],
  );
  expect(rig.applied, `seed ${seed}: outcomes and order are true`).toEqual(effective);
  expect(rig.session.sentBytes, `seed ${seed}: the window is empty`).toBe(0);
}

function checkSeeds(): void {
  onTestFinished(shrinkWindow());
  for (let seed = 0; seed < SEEDS; seed += 1) checkSeed(seed);
}

it('every write keeps its sequence number, and settles before its deadline once the faults stop', checkSeeds);

it.each([
  {
    name: 'split-loses-admission',
    breaks: 'no write stalls',
    apply: patch(
      SendWindow.prototype,
      'admits',
      (admits) =>
        (batch, ...rest) =>
          admits(
            Object.create(batch, { isAdmitted: { value: batch.attempts > 0 } }) as typeof batch,
            ...rest,
          ),
    ),
  },
  {
    name: 'batch-spans-gap',
    breaks: 'a write keeps its number',
    apply: patch(
      CommandQueue.prototype,
      'openBatch',
      (_, { last }) =>
        () =>
          last?.isAdmitted ? null : last,
    ),
  },
])('the seeds catch the mutant $name', ({ apply, breaks }) => {
  onTestFinished(apply());
  expect(checkSeeds).toThrow(breaks);
});
