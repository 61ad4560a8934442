import { describe, expect, it } from 'vitest';
import { NODE_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const withLimits = (limits: object) => ({
  config: { ...NODE_DEFAULTS, limits: { ...NODE_DEFAULTS.limits, ...limits } },
});

async function keysIn(backup: Blob): Promise<string[]> {
  return Array.from((await backup.text()).matchAll(/"key":"(.*?)"/g), ([, key = '']) => key).sort();
}

describe.each([
  ['leader', 0],
  ['follower', 1],
] as const)('on a %s', (_role, at) => {
  it(
    'a delete is applied after an earlier ephemeral put that was not awaited',
    inTabs(async (tabs) => {
      const { cluster } = (await tabs.openThree())[at];
      const [, before, , after] = await Promise.all([
        cluster.put('typing', 'yes', { ephemeral: true }),
        cluster.get('typing'),
        cluster.delete('typing'),
        cluster.get('typing'),
      ]);
      expect([before?.value, after]).toEqual(['yes', null]);
    }),
  );

  it(
    'reads interleaved with writes each see the preceding write, without a round trip per read',
    inTabs(async (tabs) => {
      const { cluster } = (await tabs.openThree())[at];
      const values = Array.from({ length: 200 }, (_, count) => String(count));
      const options = { timeoutMs: 500 };
      const pairs = await Promise.all(
        values.map((value) => Promise.all([cluster.put('a', value, options), cluster.get('a', options)])),
      );
      expect(pairs.map(([, read]) => read?.value)).toEqual(values);
    }),
  );

  it(
    'a backup has the writes before it, and none after it',
    inTabs(async (tabs) => {
      const { cluster } = (await tabs.openThree())[at];
      const [first, one, , two, , none] = await Promise.all([
        cluster.put('game/1', 'won'),
        cluster.export(),
        cluster.put('game/2', 'lost'),
        cluster.export(),
        cluster.delete({ prefix: 'game/' }),
        cluster.export(),
      ]);
      expect(await Promise.all([one, two, none].map(keysIn))).toEqual([['game/1'], ['game/1', 'game/2'], []]);
      expect(await one.text()).toContain(`"revision":${first.revision}}`);
    }),
  );

  it.each(['linearizable', 'local'] as const)(
    'a %s backup precedes a later delete, even while the node restarts',
    (consistency) =>
      inTabs(
        async (tabs) => {
          const { cluster, tab } = (await tabs.openThree())[at];
          const archive = async (): Promise<string[]> => {
            const [backup] = await Promise.all([cluster.export({ consistency }), cluster.delete('game')]);
            return keysIn(backup);
          };
          await cluster.put('game', 'won');
          expect(await archive()).toEqual(['game']);

          await cluster.put('game', 'lost');
          await tabs.sleep(1000);
          tab.worker?.crash();
          await tabs.until(() => cluster.status.phase === 'starting');
          expect(await archive()).toEqual(['game']);
        },
        { portMs: [20, 40] },
      )(),
  );

  it(
    'a backup fails if the node ends before the file is written',
    inTabs(async (tabs) => {
      const { cluster, tab } = (await tabs.openThree())[at];
      await cluster.put('game', 'won');
      const backup = cluster.export({ consistency: 'local' }).catch((error: unknown) => error);
      await cluster.get('game', { consistency: 'local' });
      tab.worker?.crash();
      expect(await backup).toMatchObject({ code: 'not-running', outcome: 'failed' });
      expect(await keysIn(await cluster.export())).toEqual(['game']);
    }),
  );

  it(
    'a watch starts after earlier writes and before later ones',
    inTabs(async (tabs) => {
      const { cluster } = (await tabs.openThree())[at];
      void cluster.put('a', 'before');
      const changes = cluster.watch({ key: 'a' });
      await cluster.put('a', 'after');
      expect([await changes.next(), await changes.next()]).toMatchObject([
        { value: { value: 'before' } },
        { value: { value: 'after' } },
      ]);
    }),
  );

  it(
    'calls are queued in order while the node restarts',
    inTabs(async (tabs) => {
      const { cluster, tab } = (await tabs.openThree())[at];
      tab.worker?.crash();
      await tabs.until(() => cluster.status.phase === 'starting');
      const hasty = cluster.put('b', '1', { timeoutMs: 1 }).catch((error: unknown) => error);
      const results = await Promise.all([
        cluster.put('a', '1'),
        cluster.locks.request('job', () => cluster.get('a')),
        cluster.locks.query(),
        cluster.put('a', '2'),
        cluster.get('b'),
      ]);
      expect(results).toMatchObject([{}, { value: '2' }, { held: [{ name: 'job' }] }, {}, null]);
      expect(await hasty).toMatchObject({ name: 'ClusterError', code: 'not-running', outcome: 'failed' });
    }),
  );
});

it(
  'a tab can use every feature right after it creates or joins a cluster',
  inTabs(async (tabs) => {
    for (const key of ['founder', 'guest']) {
      const { cluster } = await tabs.open();
      expect(
        await cluster.transact({
          if: [{ key, version: 0 }],
          then: [{ put: key, value: '1', ephemeral: true }],
        }),
      ).toMatchObject({ applied: true });
    }
  }),
);

it(
  'a read does not wait for an abandoned write',
  inTabs(async (tabs) => {
    const [, { cluster, tab }] = await tabs.openThree();
    tab.browser.isOffline = true;
    await expect(cluster.put('a', '1', { timeoutMs: 100 })).rejects.toMatchObject({ outcome: 'unknown' });
    tabs.links.reset(tab.page);
    tab.browser.isOffline = false;
    expect(await cluster.get('a')).toBeNull();
  }),
);

it(
  'a queued call keeps its own deadline, and a local read skips the queue',
  inTabs(async (tabs) => {
    const [, { cluster, tab }] = await tabs.openThree();
    tab.browser.isOffline = true;
    const first = cluster.put('a', '1', { ephemeral: true, timeoutMs: 60_000 });
    const calledAt = tabs.time.now;
    expect(await cluster.get('a', { consistency: 'local' })).toBeNull();
    await expect(cluster.put('b', '1', { timeoutMs: 1000 })).rejects.toMatchObject({
      code: 'no-leader',
      outcome: 'failed',
    });
    expect((tabs.time.now - calledAt) / 1000).toBeCloseTo(1, 1);
    await tabs.sleep(20_000);
    tab.browser.isOffline = false;
    await first;
    expect(await cluster.entries()).toMatchObject([{ key: 'a' }]);
  }),
);

it(
  'the number of queued calls is limited',
  inTabs(
    async (tabs) => {
      const [, { cluster, tab }] = await tabs.openThree();
      tab.browser.isOffline = true;
      const results = await Promise.allSettled(
        Array.from({ length: 9 }, () => cluster.put('a', '1', { ephemeral: true })),
      );
      expect(results.slice(7)).toMatchObject([
        { reason: { code: 'no-leader' } },
        { reason: { code: 'overloaded' } },
      ]);
    },
    withLimits({ pendingRequests: 8 }),
  ),
);

it(
  'close ends the reads that wait for a node',
  inTabs(async (tabs) => {
    const { cluster, tab } = await tabs.open();
    tab.worker?.crash();
    await tabs.until(() => cluster.status.phase === 'starting');
    const [read] = await Promise.allSettled([cluster.get('a', { timeoutMs: 3_600_000 }), cluster.close()]);
    expect(read).toMatchObject({ reason: { code: 'closed', outcome: 'failed' } });
  }),
);

it(
  'writes follow the configured limits',
  inTabs(
    async (tabs) => {
      const { cluster } = await tabs.open();
      await cluster.put('a', 'x'.repeat(100_000));
      await expect(cluster.put('a', 'x'.repeat(100_001))).rejects.toThrow('at most 100000 bytes');
      await expect(cluster.put('seat1', '')).rejects.toThrow('at most 4 bytes');
      await expect(cluster.transact({ then: [{ delete: 'a' }, { delete: 'b' }] })).rejects.toThrow(
        'at most 1 ',
      );
    },
    withLimits({ keyBytes: 4, valueBytes: 100_000, transactionInstructions: 1 }),
  ),
);

it(
  'the first write of a new cluster keeps its revision',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    const { revision } = await cluster.put('a', '1');
    await tabs.sleep(1000);
    expect(await cluster.get('a')).toMatchObject({ revision });
  }),
);
