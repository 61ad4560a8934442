import { agreedLeader, expect, openTabs, test } from '../support/fixtures.ts';
import { missingWrites, Writer } from '../support/writer.ts';

test('a frozen leader resumes as a follower, and no acknowledged write is lost', async ({
  realBrowser: browser,
  server,
}) => {
  const tabs = await openTabs(browser, server.url, 3);
  const leader = await agreedLeader(tabs);
  const rest = tabs.filter((tab) => tab !== leader);
  const own = new Writer('own', () => [leader]);
  await expect.poll(() => own.acknowledged.size).toBeGreaterThan(20);
  await browser.setFrozen(leader.page, true);
  const successor = await agreedLeader(rest);
  const others = new Writer('others', () => rest);
  await expect.poll(() => others.acknowledged.size).toBeGreaterThan(20);
  await browser.setFrozen(leader.page, false);
  await expect.poll(async () => (await leader.status()).role).toBe('follower');
  expect(await agreedLeader(tabs)).toBe(successor);
  await Promise.all([own.stop(), others.stop()]);
  for (const tab of tabs) {
    expect(await missingWrites(tab, own.acknowledged)).toEqual([]);
    expect(await missingWrites(tab, others.acknowledged)).toEqual([]);
  }
});
