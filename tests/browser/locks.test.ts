import { afterAll, beforeAll, describe, expect, vi } from 'vitest';
import type { LockManager } from '../../src/tab/api/types.ts';
import { openCluster, type Cluster } from '../../src/rooms/library/index.ts';
import { locksSuite } from '../contracts/locks-suite.ts';

describe('navigator.locks', () => {
  const locks = navigator.locks as unknown as LockManager;
  locksSuite({ isNative: true, run: (test) => test(locks, locks) });
});

describe('cluster.locks', () => {
  let three: [Cluster, Cluster, Cluster];
  beforeAll(async () => {
    const app = crypto.randomUUID();
    three = [await openCluster({ app }), await openCluster({ app }), await openCluster({ app })];
    await vi.waitFor(
      () => expect(three.map(({ status }) => status.role).sort()).toEqual(['follower', 'follower', 'leader']),
      60_000,
    );
    three.sort((one, other) => other.status.role.localeCompare(one.status.role));
  }, 120_000);
  afterAll(() => Promise.all(three.map((cluster) => cluster.close())));

  describe.each([
    ['leader', 0, 1],
    ['follower', 1, 0],
  ] as const)('of a %s', (_role, own, other) => {
    locksSuite({ isNative: false, run: (test) => test(three[own].locks, three[other].locks) });
  });
});
