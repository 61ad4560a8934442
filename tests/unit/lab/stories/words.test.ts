import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ENGLISH, modulesIn } from '../../../../scripts/texts/translation.ts';
import { STORIES } from '../../../../src/lab/stories/catalog.ts';
import { mentionedIn, stated } from '../details.ts';

/** The diagram has cards, links and logs, whose entries are dashed or solid. It has none of these. */
const NOT_DRAWN = /\b(?:ring|rows?|box(?:es)?|pale|filled|dots?|arrows?|scissors|legend)\b/gi;

const NARRATION = modulesIn(ENGLISH).filter((path) => /^(?:stories|lessons|learn|play)\b/.test(path));

test('stories, lessons and challenges mention only shapes that the diagram has', () => {
  const found = NARRATION.flatMap((path) =>
    Array.from(
      readFileSync(`${ENGLISH}/${path}`, 'utf8').matchAll(NOT_DRAWN),
      ([word]) => `${path}: ${word}`,
    ),
  );
  expect(NARRATION.length).toBeGreaterThan(10);
  expect(found).toEqual([]);
});

test.each([...STORIES])('the story %s shows each detail that its text mentions', (_, { story }) => {
  const all = story.flatMap(({ words: { tell, on = '', off = '' } }) => [tell, on, off]);
  expect([...stated(story[0].shows)], '`shows` of the first step; a number is one of its `entries`').toEqual(
    expect.arrayContaining([...mentionedIn(all.join(' '))]),
  );
});
