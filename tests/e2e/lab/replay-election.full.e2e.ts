import { agreedLeader, expect, openCluster, test } from '../support/fixtures.ts';

test('after the leader crashes, a write waits for a new one, and the stage replays the election', async ({
  context,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 3);
  const leader = await agreedLeader(tabs);
  const others = tabs.filter((tab) => tab !== leader);
  const tab = others.at(-1) ?? leader;
  const { page } = tab;
  await tab.show();
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  await expect(page.getByText('All three replicas agree')).toBeVisible();
  await expect(button('Replay election')).toBeHidden();

  // Without votes, the election cannot end before the write has been seen waiting.
  await page.evaluate(() =>
    window.tabraft.faults.set({ id: 'votes', kind: 'drop', messages: ['preVoteRequest'] }),
  );
  await button(/^\w: Leader/).click();
  await button('Crash').click();
  await button('Put').click();
  await expect(page.getByRole('log', { name: 'Recent requests' })).toContainText('waiting for a leader');
  await page.evaluate(() => window.tabraft.faults.clear());
  await agreedLeader(others);

  await button('Replay election').click();
  await expect(button('Live')).toBeVisible();
  await expect(page.locator('tabraft-stage .say')).toContainText('Earlier, at');
  await page
    .locator('tabraft-stage .card', { hasText: /Candidate|Pre-vote/i })
    .first()
    .waitFor();
  await expect(button('Replay election')).toBeFocused();
  await expect(button('Live')).toBeHidden();
});
