import { describe, expect, it } from 'vitest';
import { inTabs } from '../../../../support/sim-tabs.ts';

const plusOne = (count = '0') => String(Number(count) + 1);

describe('60 concurrent increments from three tabs need at most three attempts each', () => {
  it.each(['update', 'runTransaction'])('with %s', (call) =>
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      let attempts = 0;
      const next = (count?: string) => ((attempts += 1), plusOne(count));
      const increments = all.flatMap(({ cluster }) =>
        Array.from({ length: 20 }, () =>
          call === 'update'
            ? cluster.update('n', next)
            : cluster.runTransaction(async (tx) => tx.put('n', next((await tx.get('n'))?.value))),
        ),
      );
      await Promise.all(increments);
      expect(await all[1].cluster.get('n')).toMatchObject({ value: '60' });
      expect(attempts).toBeLessThanOrEqual(180);
    })(),
  );
});

describe('update', () => {
  it(
    'waits for all earlier updates of its key, even after the first one has finished',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const attempts: string[] = [];
      const update = (name: string) => cluster.update('n', (count) => (attempts.push(name), plusOne(count)));
      const [first, ...waiting] = ['a', 'b', 'c'].map(update);
      await first;
      await tabs.until(() => attempts.length > 1);
      await Promise.all([...waiting, update('d')]);
      expect(attempts).toEqual(['a', 'b', 'c', 'd']);
    }),
  );

  it(
    'gets undefined for an absent key, deletes for null, and rejects undefined',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const { value, revision } = await cluster.update('n', plusOne);
      expect(await cluster.get('n')).toMatchObject({ value, revision });
      await expect(cluster.update('n', () => undefined as never)).rejects.toMatchObject({ code: 'invalid' });
      await cluster.update('n', () => null);
      expect(await cluster.get('n')).toBeNull();
    }),
  );

  it(
    'is not retried after an unknown outcome',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      let attempts = 0;
      const update = follower.cluster.update('n', (count) => {
        attempts += 1;
        void tabs.sleep(3).then(() => (follower.tab.browser.isOffline = true));
        return plusOne(count);
      });
      await expect(update).rejects.toMatchObject({ outcome: 'unknown' });
      follower.tab.browser.isOffline = false;
      await tabs.sleep(5000);
      expect([attempts, (await leader.cluster.get('n'))?.value]).toEqual([1, '1']);
    }),
  );

  it(
    'rejects with `conflict` at its deadline, or with its signal’s abort reason',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const disturbed = async () => (await cluster.put('n', 'other'), 'mine');
      await expect(cluster.update('n', disturbed, { timeoutMs: 2000 })).rejects.toMatchObject({
        code: 'conflict',
        outcome: 'failed',
      });
      const controller = new AbortController();
      const slow = cluster.update('n', () => tabs.sleep(1000).then(() => 'late'), {
        signal: controller.signal,
      });
      const queued = cluster.update('n', () => 'queued', { signal: controller.signal });
      await tabs.sleep(100);
      controller.abort('enough');
      expect(await Promise.allSettled([slow, queued])).toMatchObject([
        { reason: 'enough' },
        { reason: 'enough' },
      ]);
      await tabs.sleep(2000);
      expect((await cluster.update('n', (value) => `${value}!`)).value).toBe('other!');
    }),
  );
});

describe('runTransaction', () => {
  it(
    'allows no write skew over absent keys',
    inTabs(async (tabs) => {
      const [, b, c] = await tabs.openThree();
      const claims = (
        [
          [b, 'b', 'c'],
          [c, 'c', 'b'],
        ] as const
      ).map(([{ cluster }, own, other]) =>
        cluster.runTransaction(async (tx) => {
          const isFree = (await tx.get(other)) === null;
          await tabs.sleep(100);
          if (isFree) tx.put(own, 'yes');
          return isFree;
        }),
      );
      expect((await Promise.all(claims)).sort()).toEqual([false, true]);
    }),
  );

  it(
    'reads its own writes, and writes nothing if the callback throws',
    inTabs(async (tabs) => {
      const cluster = await tabs.openTab().openCluster<{ n: number }>({ app: 'test', codec: 'json' });
      const error = new Error('no');
      const transaction = cluster.runTransaction(async (tx) => {
        const value = { n: 1 };
        tx.put('k', value);
        value.n = 2;
        expect((await tx.get('k'))?.value).toEqual({ n: 1 });
        throw error;
      });
      await expect(transaction).rejects.toBe(error);
      expect(await cluster.entries()).toEqual([]);
      const scope = await cluster.runTransaction((tx) => tx);
      expect(() => scope.delete('k')).toThrow('has ended');
    }),
  );

  it.each(['returns', 'throws'])('retries if the callback %s after inconsistent reads', (how) =>
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const setBoth = (value: string) =>
        cluster.transact({
          then: [
            { put: 'a', value },
            { put: 'b', value },
          ],
        });
      await setBoth('old');
      const both = await cluster.runTransaction(async (tx) => {
        const a = (await tx.get('a'))?.value;
        if (a === 'old') await setBoth('new');
        const b = (await tx.get('b'))?.value;
        if (a !== b && how === 'throws') throw new Error('they differ');
        return [a, b];
      });
      expect(both).toEqual(['new', 'new']);
    })(),
  );
});

it(
  'a prefix is deleted in one revision, including keys that the transaction wrote earlier',
  inTabs(async (tabs) => {
    const [, { cluster }] = await tabs.openThree();
    await Promise.all(
      ['a', 'a0', ...Array.from({ length: 300 }, (_, at) => `a/${at}`)].map((key) => cluster.put(key, 'v')),
    );
    const sizes: number[] = [];
    cluster.live({ prefix: 'a' }).subscribe(({ loaded, entries }) => loaded && sizes.push(entries.length));
    await cluster.transact({
      then: [{ put: 'a/early', value: 'v' }, { deletePrefix: 'a/' }, { put: 'a/late', value: 'v' }],
    });
    expect((await cluster.entries()).map(({ key }) => key)).toEqual(['a', 'a/late', 'a0']);
    await cluster.delete({ prefix: '' });
    expect(sizes).toEqual([302, 3, 0]);
    for (const bad of [{}, { prefix: 1 }, { prefix: 'a', limit: 1 }, null])
      await expect(cluster.delete(bad as never)).rejects.toMatchObject({ code: 'invalid' });
  }),
);

const FAR = { networkMs: [100, 100], portMs: [0, 0], diskMs: [1, 1] } as const;

it(
  'an update without contention takes one round trip on a follower',
  inTabs(async (tabs) => {
    const [, { cluster }] = await tabs.openThree();
    await cluster.update('n', plusOne);
    const start = tabs.time.now;
    await cluster.update('n', plusOne);
    expect(tabs.time.now - start).toBeLessThan(240);
  }, FAR),
);

it.each(['returns', 'throws', 'reads a range'])(
  'a read-only callback that %s is retried if it read from a stale replica',
  (how) =>
    inTabs(async (tabs) => {
      // A learner gets no offers, so its copy lags by half a round trip.
      const [a, , , b] = await tabs.gather('ABCD');
      await a.cluster.put('k', 'new');
      const seen: unknown[] = [];
      const read = b.cluster.runTransaction(async (tx) => {
        const entry = how === 'reads a range' ? (await tx.entries())[0] : await tx.get('k');
        seen.push(entry?.value);
        if (how === 'throws' && !entry) throw new Error('It is missing.');
      });
      await read;
      expect(seen).toEqual([undefined, 'new']);
    }, FAR)(),
);

describe('a follower’s transaction does not starve while a key is written 20 times a second', () => {
  it.each([
    ['update', 0],
    ['put', 0],
    ['put', 1],
    ['put', 2],
    ['delete', 2],
  ] as const)('by %s in tab %i', (how, at) =>
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      const { cluster } = all[at];
      const write = {
        update: () => cluster.update('hot/n', plusOne, { timeoutMs: 100_000 }),
        put: () => cluster.put('hot/n', '0'),
        delete: () => cluster.transact({ then: [{ deletePrefix: 'h' }, { put: 'hot/new', value: '' }] }),
      }[how];
      const writes = Array.from({ length: 120 }, (_, count) => tabs.sleep(count * 50).then<unknown>(write));
      await tabs.sleep(500);
      const start = tabs.time.now;
      if (how !== 'delete') await all[1].cluster.update('hot/n', plusOne);
      await all[1].cluster.runTransaction(async (tx) =>
        tx.put('count', String((await tx.entries({ prefix: 'hot/' })).length)),
      );
      expect(tabs.time.now - start).toBeLessThan(3000);
      await Promise.all(writes);
    }, FAR)(),
  );
});

it.each([
  { roundTripMs: 1000, timeoutMs: 5000 },
  { roundTripMs: 3000, timeoutMs: 60_000 },
])(
  'with a $roundTripMs ms round trip, a transaction is not starved by writes with a $timeoutMs ms timeout',
  ({ roundTripMs, timeoutMs }) =>
    inTabs(
      async (tabs) => {
        const [leader, follower] = await tabs.openThree();
        await tabs.sleep(10 * roundTripMs);
        const writes = Array.from({ length: 125 }, async (_, count) => {
          await tabs.sleep((count * roundTripMs) / 5);
          await leader.cluster.put('hot', '0', { timeoutMs });
        });
        await tabs.sleep(3 * roundTripMs);
        const updated = await follower.cluster.update('hot', plusOne, { timeoutMs: 20 * roundTripMs });
        expect(updated.value).toBe('1');
        await Promise.all(writes);
      },
      { networkMs: [roundTripMs / 2, roundTripMs / 2] },
    )(),
);

it(
  'a write waits at most half its timeout for a claimed key, and later calls stay in order',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.openThree();
    let attempts = 0;
    const hanging = b.cluster.update('k', async () => {
      if ((attempts += 1) === 1) await a.cluster.put('k', 'first');
      else await tabs.sleep(attempts === 2 ? 20_000 : 0);
      return 'late';
    });
    await tabs.until(() => attempts === 2);
    await tabs.sleep(100);
    await a.cluster.put('other', 'free');
    const start = tabs.time.now;
    const held = a.cluster.put('k', 'held', { timeoutMs: 2000 });
    const read = a.cluster.get('k');
    const abort = new AbortController();
    const aborted = a.cluster.locks.request('lock', { signal: abort.signal }, () => 0).catch(() => 0);
    const queries = [a.cluster.locks.query(), (abort.abort(), a.cluster.locks.query())];
    expect(await a.cluster.get('k', { consistency: 'local' })).toMatchObject({ value: 'first' });
    await expect(a.cluster.get('other', { timeoutMs: 100 })).rejects.toMatchObject({
      code: 'timed-out',
      outcome: 'failed',
    });
    await held;
    expect(tabs.time.now - start).toSatisfy((ms: number) => ms >= 1000 && ms < 1200);
    expect(await read).toMatchObject({ value: 'held' });
    expect((await Promise.all(queries)).map((query) => query.held.length)).toEqual([1, 0]);
    await aborted;
    await tabs.sleep(4000);
    const lapsedAt = tabs.time.now;
    await a.cluster.put('k', 'free');
    expect(tabs.time.now - lapsedAt).toBeLessThan(200);
    await hanging;
  }),
);

it(
  'a slow read-only transaction does not starve',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.openThree();
    const puts = Array.from({ length: 100 }, (_, at) =>
      tabs.sleep(at * 50).then(() => a.cluster.put('hot', 'v')),
    );
    await b.cluster.runTransaction(
      async (tx) => {
        await tx.get('hot');
        await tabs.sleep(300);
        await tx.get('other');
      },
      { timeoutMs: 2000 },
    );
    await Promise.all(puts);
  }),
);

it(
  'a read-only transaction waits for a leader until its timeout',
  inTabs(async (tabs) => {
    const [, { tab, cluster }] = await tabs.openThree();
    tab.browser.isOffline = true;
    void tabs.sleep(7000).then(() => (tab.browser.isOffline = false));
    expect(await cluster.runTransaction((tx) => tx.get('k'), { timeoutMs: 20_000 })).toBeNull();
  }),
);
