import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { MAX_JSON_BYTES, MAX_LINK_LENGTH, recordingIn } from '../../../../src/lab/counterexample/link.ts';
import { MAX_STEPS } from '../../../../src/lab/counterexample/recording.ts';
import { fragmentOf } from './fragment.ts';
import { MISTAKE, server, TWO_STEPS } from './support.ts';

const FRAGMENT = fragmentOf(TWO_STEPS);

test('a link survives the punctuation and encoding of a chat program', async () => {
  const encoded = FRAGMENT.replace('=', '%3D').replaceAll('-', '%2d').replaceAll('_', '%5F');
  expect(await recordingIn(`${encoded}).`)).toEqual(TWO_STEPS);
});

test.each(['raft', 'abd'])(
  'a link that 0.9.0 wrote for %s opens, and claims nothing about its mistake',
  async (name) => {
    const link = readFileSync(
      new URL(`../../../fixtures/counterexamples/0.9.0-${name}.txt`, import.meta.url),
      'utf8',
    );
    const recording = await recordingIn(new URL(link).hash);
    expect(recording).toHaveProperty('members.0.algorithm', name);
    expect(recording).not.toHaveProperty('mistake');
  },
);

test('a link of many chunks is decoded whole', async () => {
  const steps = Array.from({ length: 3000 }, (_, at) => ({ text: `·${Math.sin(at)}·`, member: null }));
  expect(await recordingIn(fragmentOf({ ...TWO_STEPS, steps }))).toEqual({ ...TWO_STEPS, steps });
});

test('a truncated or mistyped link is reported as damaged', async () => {
  for (let at = '#counterexample=a'.length; at < FRAGMENT.length - 1; at += 7) {
    const changed = FRAGMENT.slice(0, at) + (FRAGMENT[at] === 'A' ? 'B' : 'A') + FRAGMENT.slice(at + 1);
    expect([await recordingIn(FRAGMENT.slice(0, at)), await recordingIn(changed)]).toEqual([
      'damaged',
      'damaged',
    ]);
  }
});

test('a link in another format is reported as such', async () => {
  expect(await recordingIn(FRAGMENT.replace('=a', '=b'))).toBe('other-version');
});

test('a link’s size is limited before and after decompression', async () => {
  expect(await recordingIn(FRAGMENT.padEnd(MAX_LINK_LENGTH + 1, '.'))).toBe('too-long');
  expect(await recordingIn(fragmentOf({ ...TWO_STEPS, padding: ' '.repeat(MAX_JSON_BYTES) }))).toBe(
    'too-long',
  );
});

test.each([
  ['no members', { members: [] }],
  ['a huge index', { members: [server('A', { first: 2 ** 40 })] }],
  ['a fractional index', { members: [server('A', { first: 0.5 })] }],
  ['a name that is too long', { members: [server('A'.repeat(1000))] }],
  ['a description that is too long', { start: 'word '.repeat(10_000) }],
  ['too many steps', { steps: Array(MAX_STEPS + 1).fill({ text: '', member: null }) }],
  ['a mistake whose result is too long', { mistake: { ...MISTAKE, edited: '1'.repeat(1000) } }],
  [
    'a mistake with too many arguments',
    { mistake: { ...MISTAKE, arguments: Array(100).fill({ name: '', value: '' }) } },
  ],
  ['an object instead of a string', { start: { strings: ['<b>'] } }],
])('a link with %s is rejected', async (_, change) => {
  expect(await recordingIn(fragmentOf({ ...TWO_STEPS, ...change }))).toBe('damaged');
});

test('a short link with millions of mistakes is rejected without running out of memory', async () => {
  const messages = Array<object>(MAX_JSON_BYTES / 4).fill({});
  expect(await recordingIn(fragmentOf({ ...TWO_STEPS, messages }))).toBe('damaged');
});
