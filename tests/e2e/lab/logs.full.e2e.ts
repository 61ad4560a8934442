import { agreedLeader, expect, test, goTo } from '../support/fixtures.ts';
import { shareCluster } from '../support/shared-cluster.ts';

const cluster = shareCluster();

test('Logs shows a refused swap, and an entry that only one member has until it is replaced', async () => {
  const tabs = await cluster.tabs();
  const leader = await agreedLeader(tabs);
  const watcher = tabs.find((tab) => tab !== leader);
  if (watcher === undefined) throw new Error('no follower');
  const { page } = watcher;
  await watcher.show();
  await page.setViewportSize({ width: 1280, height: 900 });
  await goTo(page, 'Inspect', 'Logs');
  const logs = page.getByRole('region', { name: 'Logs' });
  const boxes = (index: number, title: string) =>
    logs.locator(`[data-index="${index}"] .box[title*="${title}"]`);
  // The last entries that a new cluster appends by itself.
  await expect.poll(async () => (await leader.status()).registers.ready.length).toBe(3);
  const { name, term } = await leader.status();
  const written = await leader.put('colour', 'teal');
  if (written.outcome !== 'ok') throw new Error(written.reason);
  await expect(boxes(written.index, `term ${term}: colour=teal, committed.`)).toHaveCount(3);

  const refused = written.index + 1;
  await leader.page.evaluate(() => window.tabraft.raft.cas('colour', 'red', 'pink'));
  await expect(boxes(refused, 'colour=pink, committed, but changed nothing.')).toHaveCount(3);
  await expect(page.locator('tabraft-stage .note')).toContainText(
    'colour=pink is committed, but changed nothing.',
  );
  await boxes(refused, 'colour=pink').first().click();
  await expect(logs.locator('tabraft-event-entry')).toContainText(
    /"pink".*Applying this entry changed nothing/s,
  );
  await logs.getByRole('button', { name: 'Follow the newest entries' }).click();

  // The leader no longer has a majority, so only its own log gets the entry.
  await page.evaluate((isolated) => window.tabraft.faults.preset('isolate', isolated ?? ''), name);
  void leader.put('colour', 'lost', 20_000).catch(() => undefined);
  const next = refused + 1;
  await expect(boxes(next, `term ${term}: colour=lost, not `)).toHaveCount(1);
  await agreedLeader(tabs.filter((tab) => tab !== leader));
  await logs.getByRole('slider', { name: 'Entry' }).fill(String(refused));
  await page.evaluate(() => window.tabraft.faults.clear());
  await expect(boxes(next, 'no-op, committed.')).toHaveCount(3);
});
