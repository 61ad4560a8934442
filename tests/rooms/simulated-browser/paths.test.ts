import { describe, expect, it } from 'vitest';
import { inTabs, type OpenTab, type SimTabs } from '../../support/sim-tabs.ts';

/** The path of each link of this tab, by the name of the other member. */
async function pathsOf({ cluster }: OpenTab): Promise<string> {
  const { links } = await cluster.diagnose();
  return links
    .filter(({ path }) => path !== null)
    .map(({ name, path }) => `${name} ${path}`)
    .sort()
    .join(', ');
}

const untilPaths = (tabs: SimTabs, tab: OpenTab, paths: string) =>
  tabs.until(async () => (await pathsOf(tab)) === paths);

/** Blocks the direct paths of a browser, and closes those that are open. */
function breakDirect({ links }: SimTabs, { tab }: OpenTab): () => void {
  links.reset(tab.page, 'direct');
  return links.paths.blockDirect(tab.browser);
}

const leadershipOf = (all: OpenTab[]) =>
  Promise.all(all.map(async ({ cluster }) => [cluster.status.leader, (await cluster.diagnose()).node?.term]));

describe('a blocked direct path', () => {
  it(
    'lets a guest join over the relay at once',
    inTabs(async (tabs) => {
      await tabs.gather('a');
      const tab = tabs.openTab();
      tabs.links.paths.blockDirect(tab.browser);
      const guest = await tabs.open(tab);
      const start = tabs.time.now;
      await guest.cluster.put('seat', 'Ada');
      expect(tabs.time.now - start).toBeLessThan(600);
      expect((await guest.cluster.diagnose()).links).toMatchObject([{ path: 'server', channel: 'relay' }]);
    }),
  );

  it(
    'affects only that pair of tabs',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.openThree();
      tabs.links.paths.blockDirect(a.tab.browser, c.tab.browser);
      await untilPaths(tabs, c, 'A server, B direct');
      await c.cluster.put('seat', 'Cleo');
      expect(await pathsOf(b)).toBe('A direct, C direct');
    }),
  );

  it(
    'leaves no link if one tab has switched the relay off',
    inTabs(async (tabs) => {
      await tabs.gather('a');
      const tab = tabs.openTab();
      const restore = tabs.links.paths.blockDirect(tab.browser);
      const { invitation } = tabs;
      const cluster = await tab.openCluster({ app: 'test', signaling: '/', invitation, relay: false });
      await tabs.sleep(20_000);
      expect(cluster.status.phase).toBe('joining');
      restore();
      await cluster.ready();
      expect(await pathsOf({ tab, cluster })).toBe('A direct');
    }),
  );

  it(
    'has no relay fallback while the server is down, and other direct links stay open',
    inTabs(async (tabs) => {
      const [a, , c] = await tabs.openThree();
      breakDirect(tabs, c);
      await untilPaths(tabs, a, 'B direct, C server');
      tabs.links.paths.isServerDown = true;
      await untilPaths(tabs, a, 'B direct');
      await a.cluster.put('seat', 'Ada');
      tabs.links.paths.isServerDown = false;
      expect(await c.cluster.get('seat')).toMatchObject({ value: 'Ada' });
      expect(await pathsOf(a)).toBe('B direct, C server');
    }),
  );
});

const RELAYED = 'B server, C server';
const DIRECT = 'B direct, C direct';

/** Each switch concerns the links of the leader, A. `prepare` returns what starts the switch. */
const SWITCHES: Record<string, { to: string; prepare: (tabs: SimTabs, a: OpenTab) => Promise<() => void> }> =
  {
    'from a direct path that breaks': {
      to: RELAYED,
      prepare: (tabs, a) => Promise.resolve(() => void breakDirect(tabs, a)),
    },
    'from a direct path that falls silent': {
      to: RELAYED,
      prepare: (tabs, a) => Promise.resolve(() => void tabs.links.paths.blockDirect(a.tab.browser)),
    },
    'from a circuit that closes': {
      to: RELAYED,
      async prepare(tabs, a) {
        breakDirect(tabs, a);
        await untilPaths(tabs, a, RELAYED);
        return () => tabs.links.reset(a.tab.page, 'server');
      },
    },
    'from the relay to a direct path': {
      to: DIRECT,
      async prepare(tabs, a) {
        const restore = breakDirect(tabs, a);
        await untilPaths(tabs, a, RELAYED);
        // The next attempt at WebRTC comes 15 s after the circuit has opened.
        await tabs.sleep(13_000);
        return restore;
      },
    },
  };

/** Both tabs write without awaiting, so calls are in flight in both directions at any time. */
async function switchUnderLoad(tabs: SimTabs, name: string) {
  const all = await tabs.openThree();
  const [a, b] = all;
  const { to, prepare } = SWITCHES[name] ?? expect.unreachable();
  const start = await prepare(tabs, a);
  await tabs.until(() => all.every(({ cluster }) => cluster.status.phase === 'ready'));
  const before = await leadershipOf(all);
  const calls: Promise<unknown>[] = [];
  const load = { isOver: false };
  const writing = (async () => {
    for (let turn = 0; !load.isOver; turn += 1) {
      for (const [at, { cluster }] of [a, b].entries())
        calls.push(cluster.put(`${at}/${turn}`, 'written', { timeoutMs: 60_000 }));
      await tabs.sleep(40);
    }
  })();
  await tabs.sleep(300);
  start();
  await tabs.sleep(100);
  await untilPaths(tabs, a, to);
  // A replaced circuit closes two seconds later.
  await tabs.sleep(3000);
  load.isOver = true;
  await writing;
  await Promise.all(calls);
  const entries = await b.cluster.entries({ limit: 10_000 });
  return { calls, entries, before, after: await leadershipOf(all) };
}

describe.each([1, 2])('with seed %i, a path switch', (seed) => {
  it.each(Object.keys(SWITCHES))('%s loses no call and repeats no write', (name) =>
    inTabs(
      async (tabs) => {
        const { calls, entries } = await switchUnderLoad(tabs, name);
        expect(entries).toHaveLength(calls.length);
        expect(entries.filter(({ version }) => version !== 1)).toEqual([]);
      },
      { seed },
    )(),
  );

  it(
    'from the relay to a direct path deposes no leader',
    inTabs(
      async (tabs) => {
        const { before, after } = await switchUnderLoad(tabs, 'from the relay to a direct path');
        expect(before.map(([leader]) => leader)).toEqual(['A', 'A', 'A']);
        expect(after).toEqual(before);
      },
      { seed },
    ),
  );
});
