import { expect, it } from 'vitest';
import { LossyQueue } from '../../../../../src/tab/mesh/messages/lossy-queue.ts';
import { deviceClock } from '../../../../../src/shared/base/clock.ts';

it('the window starts at 4 KB, grows only while it is in use, and shrinks when echoes are late', () => {
  let nowMs = 0;
  let lines: string[] = [];
  const queue = new LossyQueue(
    { clock: { ...deviceClock, now: () => nowMs }, inNextTask: (drain) => drain() },
    (text) => lines.push(...text.split('\n')),
  );
  const add = (count: number) => Array.from({ length: count }, () => queue.add('x'.repeat(1024)));
  /** Echoes the probes of a round trip, and returns how many messages it had. */
  const roundTrip = (ms: number): number => {
    const sent = lines;
    lines = [];
    nowMs += ms;
    const probes = sent.filter((line) => line.includes('probe'));
    probes.forEach(() => queue.onEcho());
    return sent.length - probes.length;
  };
  for (let round = 0; round < 5; round += 1) expect([add(1).length, roundTrip(100)]).toEqual([1, 1]);
  add(100);
  expect([100, 100, 500, 500, 500, 500, 500, 500].map(roundTrip)).toEqual([4, 8, 16, 10, 7, 5, 3, 4]);
});
