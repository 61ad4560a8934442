import { describe, expect, it } from 'vitest';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { hold } from '../../../support/resting-room.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { fillRows, noise } from '../../../support/slow-room.ts';
import { repeat, timed } from '../../../support/sustained-writes.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const FIBRE = { mbps: 100, queueMs: 100 };
/** How much longer a call may take than in a room without the trouble. It is less than one distant round trip. */
const MARGIN_MS = 300;

const limitDownlink = (mbps: number) => (browser: SimBrowser) => {
  browser.downlink.limit = { mbps, queueMs: 500 };
};

const TROUBLES = {
  'is a slow phone': limitDownlink(0.5),
  'is throttled': limitDownlink(0.1),
  'is on another continent': (browser) => void (browser.extraDelayMs = 150),
  sleeps: (browser) => browser.sleep(),
} satisfies Record<string, (browser: SimBrowser) => void>;

/** Each load returns the longest time that its user waited. */
const LOADS = {
  'an import': (tabs, { cluster }) => {
    const rows = Array.from({ length: 200 }, (_, at) => ({
      put: `row/${at}`,
      value: noise(String(at), 4000),
    }));
    const sendBatches = async () => {
      while (rows.length > 0) await cluster.transact({ then: rows.splice(0, 25) });
    };
    return timed(tabs, Promise.all(Array.from({ length: 4 }, sendBatches)));
  },
  autosaves: async (tabs, { cluster }) =>
    Math.max(...(await repeat(tabs, 3000, 150, () => cluster.put('document', noise('text', 30_000))))),
} satisfies Record<string, (tabs: SimTabs, writer: OpenTab) => Promise<number>>;

type Load = keyof typeof LOADS;

/** Opens a room on fast lines. Each member holds a lock, so none is idle. */
async function openRoom(tabs: SimTabs, letters: string) {
  const members = (await tabs.gather(letters as 'abc')) satisfies OpenTab[];
  for (const { tab } of members) tab.browser.uplink.limit = FIBRE;
  const holders = await Promise.all(members.map((member, at) => hold(member, String(at))));
  return { members, holders };
}

/** Runs a load while another member makes small writes, and returns the longest wait of each. */
async function measure(tabs: SimTabs, load: Load, writer: OpenTab, bystander: OpenTab) {
  const [loadMs, smallWrites] = await Promise.all([
    LOADS[load](tabs, writer),
    repeat(tabs, 3000, 200, () => bystander.cluster.put('small', noise('note', 2000))),
  ]);
  await writer.cluster.put('last', load);
  return { loadMs, smallWriteMs: Math.max(...smallWrites) };
}

describe.each(Object.keys(LOADS) as Load[])('during %s', (load) => {
  /** Measures the load in a fast room, and then again after `disturb`. The links forget their rates before each. */
  async function expectUndisturbed(tabs: SimTabs, writer: OpenTab, other: OpenTab, disturb: () => unknown) {
    await tabs.sleep(6000);
    const calm = await measure(tabs, load, writer, other);
    await writer.cluster.delete('last');
    await tabs.sleep(6000);
    await disturb();
    const { loadMs, smallWriteMs } = await measure(tabs, load, writer, other);
    expect(loadMs).toBeLessThan(calm.loadMs + MARGIN_MS);
    expect(smallWriteMs).toBeLessThan(calm.smallWriteMs + MARGIN_MS);
  }

  const cases = Object.entries(TROUBLES).flatMap(([trouble, disturb], at) => [
    { who: 'a voter', letters: 'abc', fastCount: 2, trouble, disturb, writerAt: at % 2 },
    { who: 'a learner', letters: 'abcd', fastCount: 3, trouble, disturb, writerAt: (at + 1) % 2 },
    { who: 'each of three learners', letters: 'Kabcd', fastCount: 2, trouble, disturb, writerAt: at % 2 },
  ]);

  it.each(
    gateSample(
      3,
      cases.map((each, seed) => ({ ...each, seed })),
    ),
  )(
    'the others do not wait if $who $trouble, and it catches up',
    ({ letters, fastCount, trouble, disturb, writerAt, seed }) =>
      inTabs(
        async (tabs) => {
          const { members, holders } = await openRoom(tabs, letters);
          const [leader, follower] = members;
          const [writer, other] = writerAt === 0 ? [leader, follower] : [follower, leader];
          const troubled = members.slice(fastCount);
          await expectUndisturbed(tabs, writer, other, () => {
            for (const { tab } of troubled) disturb(tab.browser);
          });
          if (trouble === 'sleeps') for (const { tab } of troubled) tab.browser.wake();
          const reads = await Promise.all(troubled.map(({ cluster }) => cluster.get('last')));
          expect(reads).toMatchObject(troubled.map(() => ({ value: load })));
          const awake = trouble === 'sleeps' ? holders.slice(0, fastCount) : holders;
          expect(awake.map(({ isAborted }) => isAborted)).not.toContain(true);
        },
        { networkMs: [15, 25], seed },
      )(),
  );

  it(
    'the others do not wait for a phone that joins meanwhile',
    inTabs(
      async (tabs) => {
        const [leader, follower] = (await openRoom(tabs, 'abc')).members;
        await fillRows(leader.cluster, 10);
        const phone = tabs.openTab();
        TROUBLES['is a slow phone'](phone.browser);
        let joined: OpenTab | undefined;
        await expectUndisturbed(tabs, follower, leader, async () => {
          joined = await tabs.open(phone);
          await tabs.until(() => leader.cluster.status.members.length === 4);
        });
        await joined?.cluster.ready();
        expect(await joined?.cluster.get('last')).toMatchObject({ value: load });
      },
      { networkMs: [15, 25] },
    ),
  );
});

it(
  'the only member does not wait for a phone that downloads the room',
  inTabs(
    async (tabs) => {
      const [writer] = (await openRoom(tabs, 'a')).members;
      for (let n = 0; n < 20; n++) await writer.cluster.put(`photo/${n}`, noise(String(n), 30_000));
      const tab = tabs.openTab();
      TROUBLES['is a slow phone'](tab.browser);
      const phone = await tabs.open(tab);
      const saves = await repeat(tabs, 8000, 1000, () => writer.cluster.put('doc', noise('text', 30_000)));
      expect(phone.cluster.status.phase).toBe('joining');
      expect(Math.max(...saves)).toBeLessThan(MARGIN_MS);
      await phone.cluster.ready();
    },
    { networkMs: [15, 25] },
  ),
);

it(
  'a write that needs a lagging phone, because the fast voter has closed, waits for it and succeeds',
  inTabs(
    async (tabs) => {
      const [leader, fast, phone] = (await openRoom(tabs, 'abc')).members;
      TROUBLES['is a slow phone'](phone.tab.browser);
      await LOADS['an import'](tabs, leader);
      fast.tab.close();
      await leader.cluster.put('last', 'write');
      expect(await phone.cluster.entries({ prefix: 'row/' })).toHaveLength(200);
    },
    { networkMs: [15, 25] },
  ),
);
