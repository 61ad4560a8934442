import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import { namedIn } from '../../../../src/lab/texts/narration.ts';

test('a label shows a key’s last change, and marks lesson keys', () => {
  const data = ['padding', '1'].map((val) => ({ op: 'SET', key: 'lesson:x', val }));
  expect(labelsOf([{ index: 1, term: 1, kind: 'transaction', data }])(1, 1).text).toBe('†x=1');
});

describe('a caption', () => {
  test('names members, indexes, terms, writes, the client and an algorithm', () => {
    const sentence =
      'With ABD, not Raft, the client asks B (not AB): are entries 3, 4 and 6, or Entry 9 of term 2, x=1?';
    expect(namedIn(sentence, ['A', 'B'])).toEqual({
      members: ['B'],
      indexes: [3, 4, 6, 9],
      terms: [2],
      writes: ['x=1'],
      isClient: true,
      algorithm: 'abd',
    });
    expect(namedIn('Raft took 3 ms.', ['A'])).toMatchObject({
      indexes: [],
      isClient: false,
      algorithm: 'raft',
    });
  });

  test('in a lesson never starts with the article "A", which would highlight member A', () => {
    const folder = 'src/lab/texts/lessons';
    const texts = readdirSync(folder).map((file) => readFileSync(`${folder}/${file}`, 'utf8'));
    expect(texts.join('').match(/(?:['`]|[.?!] )A [a-z]+/g)).toBeNull();
  });
});
