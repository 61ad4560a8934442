import { expect, test } from 'vitest';
import { OpenSides, survivorOf, type OpenSide } from '../../../../src/rooms/library/successors/open-sides.ts';
import { BASE, fingerprintOf } from './support.ts';

const SIDE: OpenSide = { secret: 'm', base: null, generation: 1, isSuccessor: false };
const IDLE = fingerprintOf('idle', 5);
const WRITTEN = fingerprintOf('written', 20);

test.each<[string, Partial<OpenSide>, Partial<OpenSide>]>([
  ['the later generation wins', { generation: 2 }, { secret: 'z', isSuccessor: true }],
  ['the greater secret breaks a tie', { secret: 'z' }, {}],
  ['a side that is merely behind loses', { fingerprint: WRITTEN }, { generation: 2, fingerprint: IDLE }],
  [
    'the generation decides if both sides have writes',
    { generation: 2, fingerprint: fingerprintOf('other', 10) },
    { fingerprint: WRITTEN },
  ],
])('%s, in either order', (_, better, worse) => {
  const winner = { ...SIDE, ...better };
  const loser = { ...SIDE, ...worse };
  expect(survivorOf([winner, loser])).toBe(winner);
  expect(survivorOf([loser, winner])).toBe(winner);
});

test('writes are ignored if any side has no fingerprint', () => {
  const latest = { ...SIDE, generation: 3, fingerprint: IDLE };
  expect(survivorOf([SIDE, { ...SIDE, generation: 2, fingerprint: WRITTEN }, latest])).toBe(latest);
});

function announced(...all: OpenSide[]): OpenSide[] {
  const sides = new OpenSides();
  all.forEach((side, page) => sides.add(String(page), side, () => true));
  return sides.all;
}

test('a cluster is a successor if any of its pages announces it as one', () => {
  const successor = { ...SIDE, isSuccessor: true, base: BASE };
  expect(announced(SIDE, successor, { ...SIDE, fingerprint: WRITTEN })).toEqual([
    { ...successor, fingerprint: WRITTEN },
  ]);
});
