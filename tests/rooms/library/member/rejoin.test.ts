import { describe, expect, it } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { TransactionScope } from '../../../../src/tab/api/types.ts';
import type { Cluster, ClusterError } from '../../../../src/rooms/library/index.ts';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

/** It is shorter than the usual hour, and still outlasts every connection. */
const REMOVAL_MS = 70_000;
const HOUR_MS = 3_600_000;
const config = { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: REMOVAL_MS } };
const ACTIONS = {
  version: 1,
  actions: { order: (tx: TransactionScope<unknown>) => tx.put('order', 'Soup') },
};

const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    (error: unknown) => `${(error as ClusterError).code}/${(error as ClusterError).outcome}`,
  );

/** Each takes a tab away, and returns the function that brings it back. */
const ABSENCES = {
  'was closed': (tabs, { tab }) => {
    tab.closeWithGoodbye();
    return async () => (await tabs.open(tabs.openTab(tab.browser))).cluster;
  },
  'was frozen': (_, { tab, cluster }) => {
    const resume = tab.freeze();
    return () => {
      resume();
      return cluster;
    };
  },
  'was offline': (_, { tab, cluster }) => {
    tab.browser.isOffline = true;
    return () => {
      tab.browser.isOffline = false;
      return cluster;
    };
  },
  'has slept': (_, { tab, cluster }) => {
    tab.browser.sleep();
    return () => {
      tab.browser.epochMs += HOUR_MS;
      tab.browser.wake();
      return cluster;
    };
  },
} satisfies Record<string, (tabs: SimTabs, phone: OpenTab) => () => Cluster | Promise<Cluster>>;

/** Adds so many keys that a backup takes a while. */
async function fill(cluster: Cluster): Promise<void> {
  for (let part = 0; part < 30; part += 1) {
    const then = Array.from({ length: 100 }, (_, at) => ({ put: `${part}/${at}`, value: '' }));
    await cluster.transact({ then });
  }
}

/** The last tab is away until the cluster has removed it, and has just come back. */
async function returnAfterRemoval(tabs: SimTabs, absence: keyof typeof ABSENCES, all: readonly OpenTab[]) {
  const laptop = all[0]?.cluster ?? expect.fail();
  const comeBack = ABSENCES[absence](tabs, all.at(-1) ?? expect.fail());
  await tabs.until(() => laptop.status.members.length < all.length);
  await laptop.put('dish', 'Salad');
  return { laptop, phone: await comeBack() };
}

describe.each(Object.keys(ABSENCES) as (keyof typeof ABSENCES)[])('a removed member that %s', (absence) => {
  it.each([2, 4])('executes all calls once and in order (%i browsers)', (browsers) =>
    inTabs(
      async (tabs) => {
        const all = await tabs.gather(browsers === 4 ? 'abcd' : 'ab');
        withActions(all[0].cluster as Cluster<unknown>, ACTIONS);
        await all.at(-1)?.cluster.put('here', 'before', { ephemeral: true });
        await tabs.sleep(500);
        const { laptop, phone } = await returnAfterRemoval(tabs, absence, all);
        const messages = new Set<string | null>();
        phone.addEventListener('change', ({ status }) => messages.add(status.message));
        const view = phone.live({ key: 'dish' });
        const watch = phone.watch({ key: 'dish' });
        const before = phone.get('count');
        const calls: Record<string, Promise<unknown>> = {
          before,
          put: phone.put('count', '0'),
          entries: phone.entries(),
          local: phone.get('dish', { consistency: 'local' }),
          delete: phone.delete('nothing'),
          ephemeral: phone.put('here', 'again', { ephemeral: true }),
          update: phone.update('visits', (visits = '') => `${visits}I`),
          lock: phone.locks.request('oven', () => undefined),
          freeLock: phone.locks.request('sink', { ifAvailable: true }, (lock) => expect(lock).not.toBeNull()),
          query: phone.locks.query(),
          presence: phone.presence('cooks').set('Ada'),
          export: phone.export(),
          localExport: phone.export({ consistency: 'local' }),
          invite: phone.invite({ read: [''] }),
          action: withActions(phone as Cluster<unknown>, ACTIONS).run('order'),
          ready: phone.ready(),
        };
        const outcomes = Object.entries(calls).map(
          async ([name, call]) => `${name}: ${await outcomeOf(call)}`,
        );
        const reads: Promise<unknown>[] = [];
        for (let count = 1; count <= 100; count += 1) {
          reads.push(phone.get('count').then((entry) => Number(entry?.value), String));
          outcomes.push(outcomeOf(phone.put('count', String(count))));
          await tabs.sleep(count);
        }
        expect((await Promise.all(outcomes)).filter((outcome) => !outcome.endsWith('ok'))).toEqual([]);
        expect(await before).toBeNull();
        expect(await Promise.all(reads)).toEqual([...reads.keys()]);
        const member = phone.status.members.find(({ name }) => name === phone.status.name);
        expect(await laptop.entries()).toMatchObject([
          { key: `cooks/${member?.id}`, value: 'Ada' },
          { key: 'count', value: '100', version: 101 },
          { key: 'dish' },
          { key: 'here', value: 'again' },
          { key: 'order', version: 1 },
          { key: 'visits', value: 'I' },
        ]);
        expect(view.getSnapshot()).toMatchObject({ entries: [{ value: 'Salad' }], error: null });
        for await (const { value } of watch) if (value === 'Salad') break;
        expect(messages).toContain('This tab is rejoining the cluster as a new member.');
        expect([...messages].join()).not.toMatch(/reload|wipe/i);
        await tabs.sleep(3000);
        expect(phone.status).toMatchObject({ phase: 'ready', message: null });
      },
      { config },
    )(),
  );
});

it(
  'a write whose response was lost before the removal is unknown, and is not repeated',
  inTabs(
    async (tabs) => {
      const [laptop, phone] = await tabs.gather('ab');
      phone.tab.browser.extraDelayMs = 50;
      const write = outcomeOf(phone.cluster.put('seat', 'Ada', { timeoutMs: 2 * REMOVAL_MS }));
      await tabs.sleep(20); // The request is in flight.
      await returnAfterRemoval(tabs, 'was offline', [laptop, phone]);
      expect(await write).toMatch(/unknown$/);
      expect(await phone.cluster.get('seat')).toMatchObject({ version: 1 });
    },
    { config },
  ),
);

describe.each(['removed', 'starting', 'joining'])('a rejoining tab in the %s phase', (phase) => {
  async function interrupt(tabs: SimTabs) {
    const all = await tabs.gather('ab');
    const { laptop, phone } = await returnAfterRemoval(tabs, 'was closed', all);
    // The new member reports its phase before it can reach the leader.
    all[1].tab.browser.extraDelayMs = 100;
    const write = outcomeOf(phone.put('seat', 'Ada', { timeoutMs: 4000 }));
    const calledAt = tabs.time.now;
    await new Promise((resolve) =>
      phone.addEventListener('change', ({ status }) => status.phase === phase && resolve(null)),
    );
    return { laptop, phone, write, calledAt, browser: all[1].tab.browser };
  }

  it(
    'finishes its write before it closes',
    inTabs(
      async (tabs) => {
        const { phone, write } = await interrupt(tabs);
        await phone.close();
        expect(await write).toBe('ok');
      },
      { config },
    ),
  );

  it(
    'still enforces call deadlines when it is disconnected',
    inTabs(
      async (tabs) => {
        const { laptop, phone, write, calledAt, browser } = await interrupt(tabs);
        browser.isOffline = true;
        expect(await write).toBe('no-leader/failed');
        expect(tabs.time.now - calledAt).toBeCloseTo(4000, -2.3);
        browser.isOffline = false;
        await phone.put('dish', 'Soup');
        expect(await laptop.get('seat')).toBeNull();
      },
      { config },
    ),
  );
});

it(
  'a removed member finishes its pending backups, and is then replaced immediately',
  inTabs(
    async (tabs) => {
      const all = await tabs.gather('ab');
      await fill(all[0].cluster);
      await tabs.sleep(2000);
      const { phone } = await returnAfterRemoval(tabs, 'was closed', all);
      const openedAt = tabs.time.now;
      const write = phone.put('seat', 'Ada');
      const backups: Promise<string>[] = [];
      while (phone.status.phase === 'no-quorum') {
        backups.push(outcomeOf(phone.export({ consistency: 'local' })));
        await tabs.sleep(30);
      }
      expect(new Set(await Promise.all(backups))).toEqual(new Set(['ok']));
      await write;
      expect(tabs.time.now - openedAt).toBeLessThan(2000);
    },
    { config },
  ),
);

it(
  'a tab that closes normally does not wait for its pending backup',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    await fill(cluster);
    const backup = outcomeOf(cluster.export({ consistency: 'local' }));
    await tabs.sleep(10);
    await cluster.close();
    expect(await backup).toBe('closed/failed');
  }),
);
