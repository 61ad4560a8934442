import { describe, expect, it } from 'vitest';
import type { Presence } from '../../../../../src/tab/api/types.ts';
import { inTabs, type OpenTab } from '../../../../support/sim-tabs.ts';

const valuesOf = (people: Presence<string>) =>
  people
    .getSnapshot()
    .entries.map(({ value }) => value)
    .sort();

/** Collects each list of values that the presence shows once it is loaded, without repeats. */
function shownBy(people: Presence<string>): string[] {
  const shown: string[] = [];
  people.subscribe(({ loaded }) => {
    const values = valuesOf(people).join();
    if (loaded && values !== shown.at(-1)) shown.push(values);
  });
  return shown;
}

/** Each tab sets its position as its value. */
async function setAll(all: readonly OpenTab[]): Promise<void> {
  await Promise.all(all.map(({ cluster }, at) => cluster.presence('people').set(`${at}`)));
}

describe('presence', () => {
  it(
    'has one entry per tab, and restores it after a partition',
    inTabs(async (tabs) => {
      const all = await tabs.gather('aabc');
      const people = all.map(({ cluster }) => cluster.presence('people'));
      await Promise.all(people.map((each, at) => each.set(`${at}`)));
      const first = all[0].cluster.presence('people');
      expect(first).toBe(people[0]);
      all[3].tab.browser.isOffline = true;
      await tabs.sleep(15_000);
      expect(valuesOf(first)).toEqual(['0', '1', '2']);
      all[3].tab.browser.isOffline = false;
      await tabs.until(() => valuesOf(first).length === 4);
      await people[1]?.set(null);
      people[2]?.close();
      await tabs.sleep(15_000);
      expect(valuesOf(first)).toEqual(['0', '3']);
    }),
  );

  it(
    'is restored even if another tab’s entry cannot be decoded',
    inTabs(async (tabs) => {
      const [a] = await tabs.openThree();
      await a.cluster.put('people/other', 'no JSON');
      const tab = tabs.openTab();
      const cluster = await tab.openCluster({
        app: 'test',
        signaling: '/signaling',
        invitation: tabs.invitation,
        codec: 'json',
      });
      const people = cluster.presence('people');
      await people.set('Ada');
      await a.cluster.delete(people.key);
      await tabs.sleep(3000);
      expect([valuesOf(people), people.getSnapshot().error?.code]).toEqual([['Ada'], 'undecodable']);
    }),
  );

  it(
    'never lists a tab twice after a reload, even if its goodbye message is lost',
    inTabs(async (tabs) => {
      const [a, b] = await tabs.openThree();
      let most = 0;
      a.cluster.presence('people').subscribe(({ entries }) => (most = Math.max(most, entries.length)));
      await b.cluster.presence('people').set('before');
      b.tab.crash();
      await (await tabs.open(b.tab)).cluster.presence('people').set('after');
      await tabs.sleep(15_000);
      expect([most, valuesOf(a.cluster.presence('people'))]).toEqual([1, ['after']]);
    }),
  );
});

describe('presence in a tab without a quorum', () => {
  it(
    'never shows an absent tab from the previous day, even when the quorum returns',
    inTabs(async (tabs) => {
      const all = await tabs.gather('abc');
      await setAll(all);
      await tabs.sleep(1000);
      for (const { tab } of all) tab.crash();
      await tabs.sleep(60_000);

      const { cluster } = await tabs.open(all[1].tab);
      const people = cluster.presence('people');
      const shown = shownBy(people);
      await tabs.sleep(20_000);
      expect(shown).toEqual(['']);
      expect(await cluster.entries({ prefix: 'people/' }, { consistency: 'local' })).toHaveLength(3);
      const isSet = people.set('Bob');
      await tabs.sleep(100);
      await (await tabs.open(all[2].tab)).cluster.presence('people').set('Cleo');
      await isSet;
      await tabs.sleep(30_000);
      expect([shown.filter((values) => values.includes('0')), shown.at(-1)]).toEqual([[], 'Bob,Cleo']);
    }),
  );

  it(
    'hides a closed tab whose member is run by a stand-in worker',
    inTabs(async (tabs) => {
      tabs.policy = { voters: 5 };
      const all = await tabs.gather('aabcde');
      await setAll(all);
      await tabs.sleep(1000);
      for (const at of [0, 3, 4, 5] as const) all[at].tab.crash();
      await tabs.sleep(30_000);
      const { phase, members } = all[2].cluster.status;
      expect([phase, members.filter(({ reachable }) => reachable).length]).toEqual(['no-quorum', 3]);
      for (const { cluster } of [all[1], all[2]])
        expect(valuesOf(cluster.presence('people'))).toEqual(['1', '2']);
    }),
  );

  it(
    'shows the other tabs again once they are reachable',
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      await setAll(all);
      const [, { tab, cluster }] = all;
      const people = cluster.presence('people');
      tab.browser.isOffline = true;
      await tabs.sleep(20_000);
      expect(valuesOf(people)).toEqual(['1']);
      tab.browser.isOffline = false;
      await tabs.until(() => cluster.status.hasQuorum);
      await tabs.sleep(5000);
      expect(valuesOf(people)).toEqual(['0', '1', '2']);
    }),
  );

  it(
    'shows a non-member tab again if the cluster has kept its entry',
    inTabs(
      async (tabs) => {
        const all = await tabs.gather('abcd');
        await setAll(all);
        const [, { tab, cluster }] = all;
        tab.browser.isOffline = true;
        await tabs.until(() => valuesOf(cluster.presence('people')).length === 1);
        tab.browser.isOffline = false;
        await tabs.sleep(30_000);
        expect(valuesOf(cluster.presence('people'))).toEqual(['0', '1', '2', '3']);
      },
      { limits: { maxMembers: 3 } },
    ),
  );

  it(
    'keeps showing the other tabs during an election',
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      await setAll(all);
      await tabs.sleep(1000);
      const shown = shownBy(all[1].cluster.presence('people'));
      all[0].tab.closeWithGoodbye();
      await tabs.sleep(20_000);
      expect(shown).toEqual(['0,1,2', '1,2']);
    }),
  );
});

describe.each([
  ['leader', 0],
  ['follower', 1],
] as const)('the presence of a %s', (_, at) => {
  it(
    'resolves each set() during a continuous stream of updates',
    inTabs(async (tabs) => {
      const people = (await tabs.openThree())[at].cluster.presence('people');
      const shownAtEnd: number[] = [];
      for (let count = 0; count < 2000; count += 1) {
        void people.set(`${count}`).then(() => (shownAtEnd[count] = Number(valuesOf(people)[0])));
        await tabs.sleep(1);
      }
      expect(shownAtEnd.length).toBeGreaterThan(1800);
      await tabs.sleep(1000);
      expect(shownAtEnd.filter((shown, count) => shown >= count)).toHaveLength(2000);
    }),
  );

  it(
    'resolves set() after a node restart, or on close if there is no quorum',
    inTabs(async (tabs) => {
      const { tab, cluster } = (await tabs.openThree())[at];
      const people = cluster.presence('people');
      const interrupted = people.set('Ada');
      tab.worker?.crash();
      await interrupted;
      expect(valuesOf(people)).toEqual(['Ada']);
      tab.browser.isOffline = true;
      await Promise.all([people.set('in flight'), people.set('waiting'), cluster.close()]);
    }),
  );

  it(
    'stays open until its last handle is closed',
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      const header = all[at].cluster.presence('people');
      const panel = all[at].cluster.presence('people');
      const other = all[2].cluster.presence('people');
      void header.set('Ada');
      panel.close();
      await other.set('Bob');
      await tabs.sleep(1000);
      expect([header, other].map(valuesOf)).toEqual([
        ['Ada', 'Bob'],
        ['Ada', 'Bob'],
      ]);
      header.close();
      await expect(header.set('Ada')).rejects.toMatchObject({ code: 'invalid' });
      await tabs.sleep(1000);
      expect(valuesOf(other)).toEqual(['Bob']);
    }),
  );

  it(
    'is unaffected by closing an earlier presence with the same name',
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      const shown = shownBy(all[2].cluster.presence('people'));
      await tabs.until(() => shown.length > 0);
      const earlier = all[at].cluster.presence('people');
      void earlier.set('before');
      earlier.close();
      const later = all[at].cluster.presence('people');
      earlier.close();
      await later.set('after');
      await tabs.sleep(1000);
      expect([shown, valuesOf(later)]).toEqual([['', 'before', 'after'], ['after']]);
    }),
  );
});
