import { expect, it } from 'vitest';
import { NotFormedError } from '../../../tools/bench/app-tabs.ts';
import { ElectionCounter } from '../../../tools/bench/app/elections.ts';
import type { Testbed } from '../../../tools/bench/testbed.ts';
import { badNetwork } from '../../../tools/bench/network.ts';

it('a follower’s leader loss is counted once, however long it has no leader', () => {
  const counter = new ElectionCounter();
  const lostAfter = (term: number, leader: string | null, role: 'follower' | 'leader'): number => {
    counter.logger({ type: 'election', term, leader, role, level: 'info', message: '' });
    return counter.counts.leadersLost;
  };
  expect(lostAfter(1, 'A', 'follower')).toBe(0);
  expect(lostAfter(1, null, 'follower')).toBe(1);
  expect(lostAfter(2, null, 'follower')).toBe(1);
  expect(lostAfter(2, 'A', 'follower')).toBe(1);
  expect(lostAfter(3, 'B', 'leader')).toBe(2);
  // A leader that steps down was no follower.
  expect(lostAfter(3, null, 'follower')).toBe(2);
  expect(counter.counts.term).toBe(3);
});

it('bad-network reports a cluster that does not form as a missed target', async () => {
  const testbed = { openApp: () => Promise.reject(new NotFormedError('too late')) } as unknown as Testbed;
  const rows = await badNetwork.run({
    isQuick: true,
    runs: 1,
    durationMs: 0,
    testbed,
    tell: () => undefined,
    checkInterrupt: () => undefined,
  });
  expect(rows).toMatchObject([{ figure: 'the cluster did not form', value: 1, met: false }]);
});
