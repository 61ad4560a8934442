import { expect, test } from 'vitest';
import type { FaultRule } from '../../../../src/lab/model/api.ts';
import { partitionOf } from '../../../../src/lab/diagram/layout/free-spot.ts';
import { both, drawn, momentWith, type Member } from './support.ts';

function fiveWith(rules: FaultRule[], first: Member = {}) {
  const { figures, links } = drawn(momentWith({ A: first, B: {}, C: {}, D: {}, E: {} }, rules));
  return { figures, partition: partitionOf('ABCDE'.split(''), links) };
}

test.each([
  ['AB', 'CDE'],
  ['CD', 'ABE'],
  ['E', 'ABCD'],
])('a single partition line separates %s from %s', (smaller, larger) => {
  const { figures, partition } = fiveWith(both(smaller, larger));
  expect(partition).toMatchObject({ smaller: smaller.split(''), larger: larger.split('') });
  expect(partition?.links).toHaveLength(smaller.length * larger.length);
  const [a, b] = partition?.line ?? expect.unreachable();
  const oneSide = figures.filter(({ place: { x, y } }) => (b.x - a.x) * (y - a.y) > (b.y - a.y) * (x - a.x));
  expect([smaller, larger]).toContain(oneSide.map(({ name }) => name).join(''));
});

test('no partition line is drawn if the groups alternate around the ring', () => {
  expect(fiveWith(both('AC', 'BDE')).partition).toMatchObject({ smaller: ['A', 'C'], line: null });
});

test('a crashed member belongs to no group', () => {
  const { partition } = fiveWith(both('AB', 'CDE'), { state: 'stopped' });
  expect(partition).toMatchObject({ smaller: ['B'], larger: ['C', 'D', 'E'] });
});

test('a bridge or a one-way cut does not count as a partition', () => {
  expect(fiveWith(both('AB', 'DE')).partition).toBeNull();
  expect(fiveWith(both('AB', 'CDE').slice(1)).partition).toBeNull();
});

test('two cut links keep separate labels', () => {
  const { links } = drawn(momentWith({ A: {}, B: {}, C: {} }, both('A', 'BC')));
  expect(partitionOf(['A', 'B', 'C'], links)).toBeNull();
});
