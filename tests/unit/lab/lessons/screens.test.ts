import { describe, expect, it } from 'vitest';
import { placeAfter, screensOf } from '../../../../src/lab/lessons/screens.ts';
import { sentencesOf } from '../../../../src/lab/texts/lessons.ts';
import type { LessonMoment, LessonStepView, LessonView } from '../../../../src/lab/model/view.ts';

describe('the sentences of a lesson', () => {
  it.each([
    ['A leads. B follows it, and so does C.', ['A leads. B follows it, and so does C.']],
    [
      '“Blue” is entry 7 of the log. Now ask each tab.',
      ['“Blue” is entry 7 of the log.', 'Now ask each tab.'],
    ],
    [
      'Right. ABD took 1.2 s, and Raft 3 s. See §5.4.2 there.',
      ['Right. ABD took 1.2 s, and Raft 3 s.', 'See §5.4.2 there.'],
    ],
    ['Is it committed? (Look at the boxes.)', ['Is it committed?', '(Look at the boxes.)']],
    ['', []],
  ])('%s', (text, sentences) => {
    expect(sentencesOf(text)).toEqual(sentences);
  });
});

const TOLD = 'The network is about to split. Watch the picture now.';
const step = (seen: string | null): LessonStepView => ({ tell: TOLD, seen, span: null });
const READY: LessonMoment = { kind: 'ready', button: 'Split' };
const lesson = (steps: LessonStepView[], now: LessonMoment = READY): LessonView => ({
  name: 'two-leaders',
  steps,
  now,
});

describe('the reader’s position in a lesson', () => {
  const told = lesson([step(null)]);
  const seen = lesson([step('There are two leaders.'), step(null)]);

  it('starts at the first sentence', () => {
    expect(placeAfter(null, told, 5)).toBe(0);
    expect(placeAfter(seen, lesson([]), 4)).toBe(0);
  });

  it('advances to a step’s result only if the reader was waiting for it', () => {
    expect(placeAfter(told, seen, 1)).toBe(2);
    expect(screensOf(seen)[2]).toEqual({ step: 1, kind: 'seen', text: 'There are two leaders.' });
    expect(placeAfter(told, seen, 0)).toBe(0);
  });

  it('stays on the last sentence until the reader continues, unless the lesson ends early', () => {
    const last = lesson([step('There are two leaders.')]);
    const over = (end: 'done' | 'missed'): LessonView =>
      lesson([...last.steps], { kind: 'over', end, text: 'Over.' });
    expect(placeAfter(last, over('done'), 2)).toBe(2);
    expect(placeAfter(last, over('missed'), 0)).toBe(3);
  });
});
