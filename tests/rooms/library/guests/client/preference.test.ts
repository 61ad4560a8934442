import { expect, it } from 'vitest';
import { isBetter, mayBeBetter } from '../../../../../src/rooms/library/guests/client/preference.ts';

const SERVING = { member: { isLocal: false }, rank: 0.5, admissionMs: 1000, clusterTripMs: 500 };

it.each([
  [{}, false],
  [{ rank: 0.1, admissionMs: 2000 }, true],
  [{ rank: 0.1, admissionMs: 2001 }, false],
  [{ rank: -0.1, admissionMs: 9000, member: { isLocal: true } }, true],
  [{ rank: 0.1, clusterTripMs: 750 }, true],
  [{ rank: 0.1, clusterTripMs: 1000 }, false],
  [{ rank: 0.9, clusterTripMs: 250 }, false],
  [{ rank: 0.9, clusterTripMs: 0 }, true],
])('a guest moves to a member with %j: %s', (other, moves) => {
  expect(isBetter({ ...SERVING, ...other }, SERVING)).toBe(moves);
});

it('a guest considers a worse-ranked member only if its current one is remote and has high latency', () => {
  const servers = [SERVING, { ...SERVING, clusterTripMs: 250 }, { ...SERVING, member: { isLocal: true } }];
  expect(servers.map((each) => mayBeBetter({ ...SERVING, rank: 0.9 }, each))).toEqual([true, false, false]);
});
