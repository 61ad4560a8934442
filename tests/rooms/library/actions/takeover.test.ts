import { describe, expect, it, vi } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { VERSION_KEY } from '../../../../src/rooms/library/addon.ts';
import { partsOf } from '../../../sim/workload/tab-parts.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { FORBIDDEN, visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';

const where = (at: number) => ({
  version: 1,
  actions: {
    add,
    where: () => at,
    note: (tx: Tx) => tx.put('executor', at),
    later: (tx: Tx, ms: number) => tx.schedule('timer', { action: 'note', args: [], at: tx.now + ms }),
  },
});

/** The page gets no message of another one, as if its thread were blocked. Its node goes on. */
function block(cluster: Cluster<unknown>): () => void {
  const { topics } = partsOf(cluster);
  const receive = topics.receive.bind(topics);
  topics.receive = () => undefined;
  return () => (topics.receive = receive);
}

async function secondsUntil(tabs: SimTabs, holds: () => Promise<boolean>): Promise<number> {
  const start = tabs.time.now;
  while (!(await holds())) await tabs.sleep(100);
  return (tabs.time.now - start) / 1000;
}

describe('a blocked executor', () => {
  it(
    'is replaced after five seconds, although the keys of a view keep changing',
    inTabs(async (tabs) => {
      const [a, b] = await threeWith(tabs, where);
      b.live({ key: 'busy' });
      block(a.cluster);
      const start = tabs.time.now;
      let endedAt = 0;
      void b.run('where').then(() => (endedAt = tabs.time.now));
      for (let count = 0; count < 40; count += 1)
        await Promise.all([b.cluster.put('busy', count), tabs.sleep(250)]);
      expect(endedAt - start).toBeGreaterThan(4000);
      expect(endedAt - start).toBeLessThan(6500);
    }),
  );

  it(
    'on the leader takes over again ten seconds after its last takeover',
    inTabs(async (tabs) => {
      const [a, b] = await threeWith(tabs, where);
      const unblock = block(a.cluster);
      expect(await b.run('where')).toBe(1);
      unblock();
      const seconds = await secondsUntil(tabs, async () => (await b.run('where')) === 0);
      expect(seconds).toBeGreaterThan(1);
      expect(seconds).toBeLessThan(5);
    }),
  );

  it(
    'on the leader takes over immediately if its replacement has left',
    inTabs(async (tabs) => {
      const [a, b, c] = await threeWith(tabs, where);
      const unblock = block(a.cluster);
      expect(await b.run('where')).toBe(1);
      unblock();
      await b.cluster.close();
      expect(await secondsUntil(tabs, async () => (await c.run('where')) === 0)).toBeLessThan(0.5);
    }),
  );
});

it(
  'a pending timer makes a follower replace a departed executor if the leader has no actions',
  inTabs(async (tabs) => {
    const [a, b, c] = await tabs.openThree();
    const first = withActions(b.cluster as Cluster<unknown>, {
      version: 1,
      actions: { later: where(1).actions.later, note: (tx: Tx) => tx.put('executor', 'first') },
    });
    await first.run('later', 3000);
    withActions(c.cluster as Cluster<unknown>, {
      version: 1,
      actions: { note: (tx: Tx) => tx.put('executor', 'second') },
    });
    await b.cluster.close();
    const seconds = await secondsUntil(
      tabs,
      async () => (await a.cluster.get('executor'))?.value === 'second',
    );
    expect(seconds).toBeLessThan(6);
  }),
);

it(
  'a responsive executor is not replaced, however long a call takes',
  inTabs(async (tabs) => {
    const slow = (at: number) => ({
      version: 1,
      deadlineMs: 60_000,
      actions: { slow: () => tabs.sleep(20_000).then(() => at) },
    });
    const [, b] = await threeWith(tabs, slow);
    expect(await b.run('slow')).toBe(0);
  }),
);

it(
  'a call that four executors have received is not sent to a fifth',
  inTabs(async (tabs) => {
    let runs = 0;
    const options = {
      version: 1,
      deadlineMs: 60_000,
      timeoutMs: 120_000,
      actions: { hang: () => new Promise(() => (runs += 1)) },
    };
    const [a, b, c] = await threeWith(tabs, () => options);
    const caller = await openWith(tabs, options);
    await caller.cluster.ready();
    const others = [a, b, c];
    const ended = expect(caller.run('hang')).rejects.toMatchObject({ code: 'timed-out', outcome: 'unknown' });
    for (let count = 1; count <= 4; count += 1) {
      await tabs.until(() => runs === count);
      const at = others.findIndex(({ cluster }) => cluster.status.role === 'leader');
      const { tab } = others[at] ?? expect.unreachable();
      tab.closeWithGoodbye();
      await tabs.sleep(3000);
      others[at] = await openWith(tabs, options, tab);
      await tabs.sleep(3000);
    }
    await ended;
    expect(runs).toBe(4);
  }),
);

describe('a batch', () => {
  const options = {
    version: 1,
    actions: { fill: (tx: Tx, key: string, length: number) => tx.put(key, 'x'.repeat(length)) },
  };
  const commitsFor = async (tabs: SimTabs, count: number, length: number) => {
    const { cluster, run } = await openWith(tabs, options);
    await run('fill', 'first', 1);
    await Promise.all(Array.from({ length: count }, (_, at) => run('fill', `key/${at}`, length)));
    return new Set((await cluster.entries({ prefix: 'key/' })).map(({ revision }) => revision)).size;
  };

  it.each([
    { count: 256, length: 1, commits: 1 },
    { count: 257, length: 1, commits: 2 },
    { count: 12, length: 20_000, commits: 3 },
  ])('commits $count actions of $length characters in $commits', ({ count, length, commits }) =>
    inTabs(async (tabs) => expect(await commitsFor(tabs, count, length)).toBe(commits))(),
  );

  it(
    'does not wait for the previous batch to commit',
    inTabs(
      async (tabs) => {
        const [a] = await threeWith(tabs, () => options);
        const start = tabs.time.now;
        await Promise.all(Array.from({ length: 40 }, (_, at) => a.run('fill', `key/${at}`, 20_000)));
        expect(tabs.time.now - start).toBeLessThan(1500);
      },
      { networkMs: [200, 200] },
    ),
  );
});

it(
  'a view starts without pending actions, and reports an error if opened after a revocation',
  inTabs(async (tabs) => {
    const { cluster } = await openWith(tabs, where(0));
    const link = await cluster.invite({ read: ['n'] });
    const { guest, live } = await visitWith(tabs, link, where(0));
    expect(live({ key: 'n' }).getSnapshot()).toMatchObject({ pending: false, error: null, loaded: false });
    await cluster.revoke(link);
    await tabs.until(() => guest.status.phase === 'revoked');
    await tabs.sleep(10);
    expect(live({ key: 'n' }).getSnapshot().error).toMatchObject(FORBIDDEN);
  }),
);

it(
  'a tab stops sending calls while 128 KB of arguments are in flight',
  inTabs(async (tabs) => {
    const options = { version: 1, actions: { take: (_tx: Tx, text: string) => text.length } };
    const [, b] = await threeWith(tabs, () => options);
    const transmit = vi.spyOn(partsOf(b.cluster).topics, 'transmit');
    await Promise.all(Array.from({ length: 8 }, () => b.run('take', 'x'.repeat(50_000))));
    const counts = transmit.mock.calls.flatMap(([, { body }]) => {
      const { first, calls = [] } = body as { first: number; calls?: [number][] };
      return calls.map(([number]) => number - first + 1);
    });
    expect(Math.max(...counts)).toBe(3);
  }),
);

it(
  'a newly opened tab on a slow link does not treat the executor as blocked',
  inTabs(async (tabs) => {
    const [, b] = await threeWith(tabs, where);
    b.tab.closeWithGoodbye();
    b.tab.browser.extraDelayMs = 2900;
    const { run } = await openWith(tabs, { ...where(1), timeoutMs: 120_000 }, b.tab);
    expect(await run('where')).toBe(0);
  }),
);

it(
  'a tab makes one attempt at a time to take over',
  inTabs(
    async (tabs) => {
      const [leader] = await tabs.openThree();
      const commit = vi.spyOn(partsOf(leader.cluster).data, 'commit');
      withActions(leader.cluster as Cluster<unknown>, where(0));
      // The commit takes longer than a tick.
      await tabs.sleep(6000);
      expect(commit).toHaveBeenCalledOnce();
    },
    { networkMs: [600, 600] },
  ),
);

it(
  'a takeover does not rewrite an unchanged version key, which backups include',
  inTabs(async (tabs) => {
    const [a, b] = await threeWith(tabs, where);
    a.tab.closeWithGoodbye();
    await b.run('add', 'n');
    expect(await partsOf(b.cluster).data.items([VERSION_KEY], {})).toMatchObject([
      { value: '1', version: 1 },
    ]);
  }),
);
