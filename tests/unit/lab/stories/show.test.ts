import { beforeAll, expect, test } from 'vitest';
import { opening } from '../../../../src/lab/stories/plots/opening.ts';
import { record, type Take } from '../../../../src/lab/stories/record.ts';
import { Show } from '../../../../src/lab/stories/show.ts';

let takes: Take[];
beforeAll(async () => {
  takes = await record(opening, null);
});

/** Returns the seconds that pass until the show stops, or ten minutes. */
function letRun(show: Show): number {
  let ms = 0;
  for (; show.isRunning && ms < 600_000; ms += 50) show.pass(50);
  return ms / 1000;
}

test('the opening story plays to its end by itself, in about a minute', () => {
  const show = new Show(opening, [takes], false);
  const seconds = letRun(show);
  expect(show.isOver).toBe(true);
  expect(seconds).toBeGreaterThan(45);
  expect(seconds).toBeLessThan(75);
});

test('a step’s animation waits until the reader has had time to start reading its caption', () => {
  const show = new Show(opening, [takes], false);
  const start = takes[0]?.frames[0]?.at ?? NaN;
  const movedAfter = (ms: number): number => (show.pass(ms), (show.scenes()[0]?.at ?? NaN) - start);
  expect([movedAfter(1200), movedAfter(50)]).toEqual([0, 10]);
});

test('a paused story does not advance, except one step at a time on request', () => {
  const show = new Show(opening, [takes], false);
  show.toggle();
  show.pass(60_000);
  expect(show.scenes()[0]?.frame).toBe(takes[0]?.frames[0]);
  show.next();
  expect([show.step, show.hasSettled, show.isRunning]).toEqual([0, true, false]);
  show.next();
  expect([show.step, show.hasSettled]).toEqual([1, false]);
  letRun(show);
  expect([show.step, show.hasSettled]).toEqual([1, true]);
});

test('going back stops at the end of the previous step', () => {
  const show = new Show(opening, [takes], false);
  show.next();
  show.next();
  show.back();
  expect(show.isRunning).toBe(false);
  expect(show.scenes()[0]?.frame).toBe(takes[0]?.frames.at(-1));
});

test('going back from the first step stops at its beginning', () => {
  const show = new Show(opening, [takes], false);
  show.next();
  show.back();
  expect([show.step, show.hasSettled, show.scenes()[0]?.at]).toEqual([0, false, takes[0]?.frames[0]?.at]);
});

test('a finished story replays from the start', () => {
  const show = new Show(opening, [takes], false);
  letRun(show);
  show.toggle();
  expect([show.step, show.hasSettled, show.isPlaying]).toEqual([0, false, true]);
});

test('with reduced motion, a story shows only the end of each step', () => {
  const show = new Show(opening, [takes], true);
  const shown = new Set([show.scenes()[0]?.frame]);
  for (let count = 0; count < 2000; count += 1) {
    show.pass(50);
    shown.add(show.scenes()[0]?.frame);
  }
  expect([...shown].map((frame) => takes.findIndex(({ frames }) => frames.at(-1) === frame))).toEqual([
    ...opening.keys(),
  ]);
});
