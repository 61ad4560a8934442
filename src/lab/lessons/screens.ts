import { sentencesOf } from '../texts/lessons.ts';
import type { LessonView, Picture, StageDetails } from '../model/view.ts';

/** One sentence of a lesson. */
export interface Screen {
  /** The number of the step that the sentence belongs to, counted from 1. */
  readonly step: number;
  /** `told`: before the step is played. `seen`: after it. `over`: the lesson has ended. */
  readonly kind: 'told' | 'seen' | 'over';
  readonly text: string;
  readonly shows?: StageDetails | undefined;
  /** The cluster state that the sentence describes. */
  readonly picture: Picture | undefined;
}

/** All of the lesson's screens so far. The last one is where the reader acts or waits. */
export function screensOf({ steps, now }: LessonView): Screen[] {
  const screens = steps.flatMap(({ tell, seen, toldIn, seenIn, shows, thenShows }, at): Screen[] => [
    ...sentencesOf(tell).map((text) => ({
      step: at + 1,
      kind: 'told' as const,
      text,
      shows,
      picture: toldIn,
    })),
    ...sentencesOf(seen ?? '').map((text) => ({
      step: at + 1,
      kind: 'seen' as const,
      text,
      shows: thenShows,
      picture: seenIn,
    })),
  ]);
  if (now.kind === 'over')
    screens.push({ step: steps.length, kind: 'over', text: now.text, picture: undefined });
  return screens;
}

/** The screen to show after the lesson changes, given that the reader was on screen `at`. */
export function placeAfter(before: LessonView | null, after: LessonView, at: number): number {
  if (before?.name !== after.name || after.steps.length < before.steps.length) return 0;
  const screens = screensOf(after);
  // Jump to the last screen, which explains why the lesson ended early.
  if (after.now.kind === 'over' && after.now.end !== 'done') return Math.max(0, screens.length - 1);
  const hasWaited = before.steps.at(-1)?.seen === null && at >= screensOf(before).length - 1;
  return hasWaited && screens.length > at + 1 ? at + 1 : at;
}
