import { expect, it } from 'vitest';
import { add, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const FAR = { networkMs: [100, 100], portMs: [0, 0], diskMs: [1, 1] } as const;

const READERS = {
  returned: (tx: Tx) => tx.get('k'),
  listed: async (tx: Tx) => (await tx.entries({ prefix: 'k', reverse: true, limit: 1 }))[0],
  spread: async (tx: Tx) => ({ ...(await tx.get('k')) }),
  stringified: async (tx: Tx) => JSON.parse(JSON.stringify(await tx.get('k'))) as unknown,
  cloned: async (tx: Tx) => structuredClone(await tx.get('k')),
};

const actions = {
  ...READERS,
  add,
  put: (tx: Tx, value: unknown) => tx.put('k', value),
  remove: (tx: Tx) => tx.delete('k'),
  copy: async (tx: Tx) => tx.put('copy', await tx.get('k')),
  copyIn: (tx: Tx, inMs: number) => tx.schedule('t', { action: 'copy', at: tx.now + inMs }),
  async save(tx: Tx, seenVersion: number) {
    const version = (await tx.get('k'))?.version ?? 0;
    if (version !== seenVersion) throw new Error(`It is ${version}.`);
    tx.put('k', 'saved');
  },
  async own(tx: Tx) {
    tx.put('k', 'own');
    return [await tx.get('k'), ...(await tx.entries())];
  },
};
const APP = { version: 1, actions };

it(
  'a leader, follower and guest read the correct revisions of same-batch and in-flight writes',
  inTabs(async (tabs) => {
    const [a, b] = await threeWith(tabs, () => APP);
    const guest = await visitWith(tabs, await a.cluster.invite({ actions: Object.keys(actions) }), APP);
    for (const { run } of [a, b, guest]) {
      for (const name of Object.keys(READERS) as (keyof typeof READERS)[]) {
        const [, inBatch] = await Promise.all([run('add', 'k'), run(name)]);
        expect(inBatch, name).toEqual(await a.cluster.get('k'));
        const [, inFlight] = await Promise.all([run('add', 'k'), tabs.sleep(50).then(() => run(name))]);
        expect(inFlight, name).toEqual(await a.cluster.get('k'));
      }
    }
  }, FAR),
);

it(
  'only one concurrent save of a version succeeds, and each write gets its own version',
  inTabs(async (tabs) => {
    const all = await threeWith(tabs, () => APP);
    const saves = await Promise.allSettled(all.map(({ run }) => run('save', 0)));
    const rejected = { reason: { message: 'It is 1.' } };
    expect(saves).toMatchObject([{ status: 'fulfilled' }, rejected, rejected]);

    const { run } = all[1];
    await Promise.all([run('save', 1), run('put', 'other')]);
    await expect(run('save', 2)).rejects.toThrow('It is 3.');
    await run('remove');
    await Promise.all([run('save', 0), run('put', 'other')]);
    await expect(run('save', 1)).rejects.toThrow('It is 2.');
  }, FAR),
);

it(
  'a deleted and recreated key gets a new version and revision, even when a timer reads it',
  inTabs(async (tabs) => {
    const [, { run, cluster, valueOf }] = await threeWith(tabs, () => APP);
    await run('put', 'old');
    await Promise.all([run('remove'), run('put', 'new'), run('copyIn', 0)]);
    await tabs.sleep(1000);
    const entry = await cluster.get('k');
    expect(entry).toMatchObject({ version: 1, createdRevision: entry?.revision });
    expect(await valueOf('copy')).toEqual(entry);
  }, FAR),
);

it(
  'twelve actions take two round trips if they read only values or their own writes (revision 0)',
  inTabs(async (tabs) => {
    const [, { run }] = await threeWith(tabs, () => APP);
    await run('remove');
    const lastOfTwelve = async (call: () => Promise<unknown>) => {
      const start = tabs.time.now;
      const results = await Promise.all(Array.from({ length: 12 }, call));
      expect((tabs.time.now - start) / 200).toBeLessThan(2.1);
      return results.at(-1);
    };
    const own = { key: 'k', value: 'own', revision: 0, createdRevision: 0, version: 0 };
    expect(await lastOfTwelve(() => run('add', 'k'))).toBe(12);
    expect(await lastOfTwelve(() => run('own'))).toEqual([own, own]);
  }, FAR),
);

it(
  'calls that wait for a key’s version delay a timer by about a second',
  inTabs(async (tabs) => {
    const [, { run, valueOf }] = await threeWith(tabs, () => APP);
    await run('copyIn', 500);
    await Promise.all(Array.from({ length: 20 }, (_, version) => run('save', version)));
    // Each save takes a round trip of 200 ms. They run until the timer is due, at most 500 ms, and for about a second more.
    const { version } = (await valueOf('copy')) as { version: number };
    expect(version).toBeGreaterThanOrEqual(5);
    expect(version).toBeLessThanOrEqual(9);
  }, FAR),
);
