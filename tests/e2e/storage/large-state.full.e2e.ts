import { expect, openCluster, Tab, test } from '../support/fixtures.ts';

/** Small and large values, 3 MB together. Some are not ASCII. */
const STATE = Array.from({ length: 2000 }, (_, at): [string, string] => [
  `key ${at}`,
  `${at}${at % 3 === 0 ? 'é' : 'e'}`.repeat(at % 40 === 0 ? 10_000 : 2),
]);

async function wrongKeys(tab: Tab): Promise<string[]> {
  const { states } = await tab.page.evaluate(() => window.tabraft.raft.states());
  return STATE.filter(([key, value]) => states[key] !== value).map(([key]) => key);
}

for (const storage of ['indexeddb', 'opfs'])
  test(`a new tab gets a large state from a snapshot, and both have it after a reload (${storage})`, async ({
    context,
    server,
  }) => {
    const url = `${server.url}?storage=${storage}`;
    const [first] = await openCluster(context, url, 1);
    if (first === undefined) throw new Error('one tab');
    await first.page.evaluate(async (state) => {
      const { raft } = window.tabraft;
      await Promise.all(state.map(([key, value]) => raft.put(key, value, { timeoutMs: 60_000 })));
      await raft.snapshot();
    }, STATE);
    const second = await Tab.open(context, url);
    expect((await second.ready()).snapshotIndex).toBeGreaterThan(STATE.length);
    expect(await wrongKeys(second)).toEqual([]);
    for (const tab of [second, first]) {
      await tab.reload();
      await tab.ready();
      expect(await wrongKeys(tab)).toEqual([]);
    }
  });
