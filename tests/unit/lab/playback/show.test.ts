import { beforeAll, expect, test } from 'vitest';
import { opening } from '../../../../src/lab/stories/plots.ts';
import { clipsOf, record, type Take } from '../../../../src/lab/stories/record.ts';
import { Show, type ShowOptions } from '../../../../src/lab/playback/show.ts';

let takes: Take[];
beforeAll(async () => {
  takes = await record(opening, null);
});

function openingShow(options: Partial<ShowOptions> = {}): Show {
  return new Show(clipsOf(opening, [takes]), { isNarrated: true, isCalm: false, ...options });
}

const pictureIn = (show: Show) => show.frames()[0]?.picture;

/** Returns the seconds that pass until the show stops, or ten minutes. */
function letRun(show: Show): number {
  let ms = 0;
  for (; show.isRunning && ms < 600_000; ms += 50) show.pass(50);
  return ms / 1000;
}

test('the opening story plays to its end by itself, in about a minute', () => {
  const show = openingShow();
  const seconds = letRun(show);
  expect(show.isOver).toBe(true);
  expect(seconds).toBeGreaterThan(45);
  expect(seconds).toBeLessThan(75);
});

test('a step’s animation waits until the reader has had time to start reading its caption', () => {
  const show = openingShow();
  // A frame lasts 25 ms of simulated time, at a fifth of the speed.
  const frameAfter = (ms: number): number => {
    show.pass(ms);
    return takes[0]?.frames.findIndex(({ picture }) => picture === pictureIn(show)) ?? NaN;
  };
  expect([frameAfter(1200), frameAfter(120), frameAfter(10)]).toEqual([0, 0, 1]);
});

test('a paused story does not advance, except one step at a time on request', () => {
  const show = openingShow();
  show.toggle();
  show.pass(60_000);
  expect(pictureIn(show)).toBe(takes[0]?.frames[0].picture);
  show.next();
  expect([show.step, show.hasSettled, show.isRunning]).toEqual([0, true, false]);
  show.next();
  expect([show.step, show.hasSettled]).toEqual([1, false]);
  letRun(show);
  expect([show.step, show.hasSettled]).toEqual([1, true]);
});

test('going back stops at the end of the previous step', () => {
  const show = openingShow();
  show.next();
  show.next();
  show.goTo(show.step - 1);
  expect(show.isRunning).toBe(false);
  expect(pictureIn(show)).toBe(takes[0]?.frames.at(-1)?.picture);
});

test('going back from the first step stops at its beginning', () => {
  const show = openingShow();
  show.next();
  show.goTo(show.step - 1);
  expect([show.step, show.hasSettled]).toEqual([0, false]);
  expect(pictureIn(show)).toBe(takes[0]?.frames[0].picture);
});

test('a finished story replays from the start', () => {
  const show = openingShow();
  letRun(show);
  show.toggle();
  expect([show.step, show.hasSettled, show.isPlaying]).toEqual([0, false, true]);
});

test('with reduced motion, a story shows only the end of each step', () => {
  const show = openingShow({ isCalm: true });
  const shown = new Set([pictureIn(show)]);
  for (let count = 0; count < 2000; count += 1) {
    show.pass(50);
    shown.add(pictureIn(show));
  }
  expect(
    [...shown].map((frame) => takes.findIndex(({ frames }) => frames.at(-1)?.picture === frame)),
  ).toEqual([...opening.keys()]);
});

test('without narration, a show waits at its start, and Next leaves a step at once', () => {
  const show = openingShow({ isNarrated: false });
  expect(show.isRunning).toBe(false);
  show.next();
  show.next();
  letRun(show);
  expect([show.step, show.hasSettled]).toEqual([2, true]);
});

test('a show goes no further than its last step', () => {
  const show = openingShow({ isNarrated: false });
  show.goTo(Infinity);
  show.next();
  expect([show.step, show.isOver, show.isRunning]).toEqual([opening.length - 1, true, false]);
});
