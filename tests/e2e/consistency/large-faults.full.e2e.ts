import { expect, Tab, test } from '../support/fixtures.ts';
import { shareCluster } from '../support/shared-cluster.ts';

const cluster = shareCluster();

test('a tab of another browser receives fault rules that exceed the browser’s message size limit', async ({
  otherBrowser,
}) => {
  const [first] = await cluster.tabs();
  const count = 140;
  await first.page.evaluate(async (rules) => {
    const from = Array<string>(250).fill('A');
    const to = Array<string>(250).fill('B');
    for (let at = 0; at < rules; at += 1)
      await window.tabraft.faults.set({ id: `large-${at}`, kind: 'drop', from, to, probability: 0 });
  }, count);
  const other = await Tab.openBehind(await otherBrowser(), await first.link());
  await other.ready();
  await expect
    .poll(() => other.page.evaluate(async () => (await window.tabraft.faults.list()).length))
    .toBe(count);
  // Each new path carries all rules again, and a relayed write waits behind them.
  expect(await other.put('key', 'written', 60_000)).toMatchObject({ outcome: 'ok' });
  expect((await first.status()).counters).not.toHaveProperty('refused-size');
  await first.page.evaluate(() => window.tabraft.faults.clear());
  await first.page.evaluate(() => window.tabraft.raft.removeMember('D'));
});
