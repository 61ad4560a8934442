import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { ClusterError, type Cluster } from '../../../../src/rooms/library/index.ts';
import { partsOf } from '../../../sim/workload/tab-parts.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const LIMIT_MS = 4 * 3_600_000;

type Ring = (tx: Tx, id: string) => unknown;

beforeEach(() => void vi.spyOn(console, 'error').mockImplementation(() => undefined));
afterEach(() => void vi.restoreAllMocks());

const ring: Ring = (tx, id) => add(tx, `rung/${id}`);
const bug: Ring = () => JSON.parse('{') as unknown;
const hang: Ring = () => new Promise(() => undefined);

/** The options of an app whose timers run `action`. It appends the ids of failed timers to `failed`. */
function appOf(version: number, action: Ring, failed: string[] = []) {
  const actions = {
    add,
    ring: action,
    good: ring,
    set(tx: Tx, ids: string[], inMs = 500, name = 'ring'): number {
      for (const id of ids) tx.schedule(id, { action: name, args: [id], at: tx.now + inMs });
      return tx.now + inMs;
    },
    cancel: (tx: Tx, id: string) => tx.cancel(id),
    remove: (tx: Tx, key: string) => tx.delete(key),
  };
  return {
    version,
    actions,
    onTimerError: (_: Error, { timer }: { timer: string }) => void failed.push(timer),
  };
}

const idsOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `t${at}`);

async function durationOf(tabs: SimTabs, call: () => Promise<unknown>): Promise<number> {
  const start = tabs.time.now;
  await call();
  return tabs.time.now - start;
}

const throwing = (thrown: unknown) => (): never => {
  throw thrown;
};
const withAction = (action: Ring) => ({ actions: appOf(2, action).actions });
const throwingSchema = { '~standard': { version: 1, vendor: 'test', validate: throwing(new Error('Bug.')) } };

const BAD_DEPLOYS: Record<string, object> = {
  'has no such action': { actions: { add } },
  'throws a TypeError': withAction(throwing(new TypeError('Bug.'))),
  'parses a value that its schema rejects': withAction(() => void z.number().parse('one')),
  'throws a string': withAction(throwing('Bug.')),
  'throws an AggregateError': withAction(() => Promise.any([])),
  'gets a ClusterError': withAction(throwing(new ClusterError('outdated', 'failed', 'Reload.'))),
  'rejects the arguments': { args: { ring: [z.number()] } },
  'has an argument schema that throws': { args: { ring: [throwingSchema] } },
  'sets a timer whose schema throws': {
    ...withAction((tx) => tx.schedule('next', { action: 'good', args: ['next'], at: 0 })),
    args: { good: [throwingSchema] },
  },
  'writes a value that is too large': withAction((tx) => tx.put('large', 'x'.repeat(100_000))),
  'makes too many changes': withAction((tx) => idsOf(5000).forEach((key) => tx.put(key, 1))),
  'returns what JSON cannot hold': withAction(() => 1n),
  'lacks an await': withAction((tx, id) => void Promise.resolve(ring(tx, id)).catch(() => undefined)),
  'never returns': withAction(hang),
};

it.each(Object.entries(BAD_DEPLOYS))(
  'a timer survives a deploy that %s, and fires once after the fix',
  (_, bad) =>
    inTabs(async (tabs) => {
      const failed = [[], [], []] as string[][];
      const all = await threeWith(tabs, () => appOf(1, ring));
      const [a, b, c] = all;
      await b.run('set', ['t'], 5000);
      for (const [at, { cluster }] of all.entries())
        withActions(cluster, { ...appOf(2, ring, failed[at]), ...bad });
      await tabs.sleep(60_000);
      expect(await c.cluster.entries()).toEqual([]);
      expect(failed[0]?.length).toBeGreaterThan(2);
      expect(failed).toEqual([failed[0], failed[0], failed[0]]);

      // A follower gets the fix first.
      withActions(c.cluster, appOf(3, ring));
      await tabs.sleep(2000);
      expect(await a.valueOf('rung/t')).toBe(1);
      expect(await a.cluster.diagnose()).toMatchObject({ actions: { timers: { count: 0 } } });
    })(),
);

it(
  'a timer that reads an undecodable value fires once the value is repaired',
  inTabs(async (tabs) => {
    const { cluster: raw } = await tabs.open();
    const failed: string[] = [];
    const { run, valueOf } = await openWith(tabs, appOf(1, ring, failed));
    await raw.put('rung/t', '{');
    await run('set', ['t']);
    await tabs.until(() => failed.length === 2);
    await raw.put('rung/t', '5');
    await tabs.sleep(5000);
    expect([await valueOf('rung/t'), failed.length]).toEqual([6, 2]);
  }),
);

it(
  'a timer whose edit would erase an unknown property waits for a deploy that knows it',
  inTabs(async (tabs) => {
    const failed: string[] = [];
    const { cluster, valueOf } = await openWith(tabs, appOf(0, ring));
    await cluster.put('lot', { isOpen: true, note: 'new' });
    const close: Ring = async (tx, key) =>
      tx.put(key, { ...Object((await tx.get(key))?.value), isOpen: false });
    const deploy = async (version: number, lot: z.ZodType) => {
      const options = { app: 'test', signaling: '/signaling', invitation: tabs.invitation };
      const room = await tabs.openTab().openCluster({ ...options, codec: 'json', schemas: { lot } });
      return withActions(room as unknown as Cluster<unknown>, appOf(version, close, failed));
    };
    await (await deploy(1, z.object({ isOpen: z.boolean() }))).run('set', ['lot']);
    await tabs.until(() => failed.length === 3);
    await deploy(2, z.object({ isOpen: z.boolean(), note: z.string() }));
    await tabs.sleep(3000);
    expect(await valueOf('lot')).toEqual({ isOpen: false, note: 'new' });
  }),
);

it(
  'the backoff doubles up to half an hour across executors, and starts again under a higher version',
  inTabs(
    async (tabs) => {
      const times: number[] = [];
      const dueTimes = new Set<number>();
      const noting: Ring = (tx, id) => {
        times.push(tx.now);
        dueTimes.add(tx.arrivedAt);
        return bug(tx, id);
      };
      const first = await openWith(tabs, appOf(1, noting));
      const dueAt = await first.run('set', ['t']);
      await tabs.sleep(100_000);
      first.tab.close();
      const { cluster } = await openWith(tabs, appOf(1, noting), tabs.openTab(first.tab.browser));
      await tabs.sleep(3 * 3_600_000);
      expect(times.length).toBeGreaterThan(12);
      for (const [at, time] of times.slice(1).entries()) {
        const backoffs = (time - (times[at] ?? 0)) / Math.min(1000 * 2 ** at, 1_800_000);
        expect(backoffs).toSatisfy((count: number) => count >= 1 && count < 2.1);
      }

      times.length = 0;
      withActions(cluster, appOf(2, noting));
      await tabs.sleep(8000);
      expect(times.length).toBeGreaterThanOrEqual(3);
      expect([...dueTimes]).toEqual([dueAt]);
    },
    {},
    LIMIT_MS,
  ),
);

it(
  'a failing timer can be cancelled or replaced, and the app’s own error ends its retries',
  inTabs(async (tabs) => {
    const failed: string[] = [];
    let action = bug;
    const { run, cluster } = await openWith(
      tabs,
      appOf(1, (tx, id) => action(tx, id), failed),
    );
    await run('set', ['cancelled', 'replaced', 'refused']);
    await tabs.until(() => failed.length === 6);
    await run('cancel', 'cancelled');
    await run('set', ['replaced'], 0, 'good');
    action = throwing(new (class SoldOut extends Error {})());
    await tabs.sleep(60_000);
    expect(failed.slice(6)).toEqual(['refused']);
    expect(await cluster.entries()).toMatchObject([{ key: 'rung/replaced', value: 1 }]);
    expect(await cluster.diagnose()).toMatchObject({ actions: { timers: { count: 0 } } });
  }),
);

it(
  'after a fix, an overdue timer runs before the calls of the new version',
  inTabs(
    async (tabs) => {
      const { run, tab } = await openWith(tabs, appOf(1, bug));
      await run('set', ['t']);
      await tabs.sleep(600_000);
      tab.close();
      const fixed = await openWith(tabs, appOf(2, ring), tabs.openTab(tab.browser));
      expect(await fixed.run('add', 'rung/t')).toBe(2);
    },
    {},
    LIMIT_MS,
  ),
);

it(
  'retries of many timers that hang delay a call or another timer by at most one deadline',
  inTabs(async (tabs) => {
    const failed: string[] = [];
    const [, b] = await threeWith(tabs, (at) => appOf(1, hang, at === 0 ? failed : []));
    await b.run('set', idsOf(20));
    await tabs.until(() => new Set(failed).size === 20);
    for (let round = 1; round <= 10; round += 1) {
      expect(await durationOf(tabs, () => b.run('set', ['good'], 100, 'good'))).toBeLessThan(2300);
      await tabs.sleep(2400);
      expect(await b.valueOf('rung/good')).toBe(round);
    }
    expect(failed.length).toBeGreaterThan(30);
  }),
);

it(
  'a timer that is always due does not starve a retry',
  inTabs(async (tabs) => {
    const failed: string[] = [];
    const action: Ring = async (tx, id) => {
      if (id === 'bad') bug(tx, id);
      await tabs.sleep(25);
      tx.schedule(id, { action: 'ring', args: [id], at: 0 });
    };
    const { run } = await openWith(tabs, appOf(1, action, failed));
    await run('set', ['bad', 'busy']);
    await tabs.sleep(20_000);
    expect(failed.length).toBeGreaterThan(2);
  }),
);

it(
  'every failure of many timers is reported, and their retries share a few commits',
  inTabs(
    async (tabs) => {
      const failed: string[] = [];
      await openWith(tabs, appOf(1, bug));
      const { run, cluster } = await openWith(tabs, appOf(1, bug, failed));
      await run('set', idsOf(300));
      await tabs.sleep(1400);
      expect(failed.toSorted()).toEqual(idsOf(300).toSorted());
      for (let at = 0; at < 30; at += 1) await run('set', [`late${at}`], at * 7000);
      await tabs.sleep(2 * 3_600_000);
      const revisionOf = async (): Promise<number> => (await cluster.put('probe', 1)).revision;
      const before = await revisionOf();
      await tabs.sleep(3_600_000);
      expect((await revisionOf()) - before).toBeLessThan(15);
      expect(await cluster.diagnose()).toMatchObject({ actions: { timers: { count: 330 } } });
    },
    {},
    LIMIT_MS,
  ),
);

it(
  'in a room too full to store its failure, a timer is reported, lets calls pass, and fires later',
  inTabs(async (tabs) => {
    const failed: string[] = [];
    const { run, cluster, valueOf } = await openWith(tabs, appOf(1, ring, failed));
    await run('set', ['t']);
    const { data } = partsOf(cluster);
    const commit = data.commit.bind(data);
    const full = vi
      .spyOn(data, 'commit')
      .mockImplementation((instructions, ...rest) =>
        instructions.some(({ op, key }) => op === 'SET' && key.endsWith('/t'))
          ? Promise.reject(new ClusterError('too-large', 'failed', 'No room.'))
          : commit(instructions, ...rest),
      );
    await tabs.until(() => failed.length === 1);
    for (let count = 1; count <= 60; count += 1) {
      expect(await durationOf(tabs, () => run('add', 'n'))).toBeLessThan(500);
      await tabs.sleep(1000);
    }
    expect(failed).toEqual(['t', 't']);
    full.mockRestore();
    await tabs.sleep(31_000);
    expect(await valueOf('rung/t')).toBe(1);
  }),
);
