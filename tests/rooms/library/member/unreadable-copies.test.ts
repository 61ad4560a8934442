import { expect, it, vi } from 'vitest';
import { corrupt, takenAway } from '../../../../src/node/storage/errors.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

/** Bob's second tab is closed, and each read of its copy fails. */
async function breakCopy(tabs: SimTabs, error: Error) {
  const [, bob] = await tabs.gather('ab');
  const { browser } = bob.tab;
  const second = await tabs.open(tabs.openTab(browser));
  await second.cluster.put('seat', 'Bob');
  second.tab.closeWithGoodbye();
  const member = browser.storage.members[1] ?? '';
  const open = vi.spyOn(browser.storage.diskOf(member) ?? expect.unreachable(), 'open');
  open.mockImplementation(() => {
    throw error;
  });
  return { bob, browser, member, open };
}

it.each([new Error('I/O error'), corrupt('a checksum is wrong'), takenAway()])(
  'an unreadable closed replica is kept, reported once and then skipped: %s',
  (error) =>
    inTabs(async (tabs) => {
      const { bob, browser, member, open } = await breakCopy(tabs, error);
      await tabs.sleep(90_000);
      const next = await tabs.open(tabs.openTab(browser));
      await next.cluster.put('seat', 'Bob again');
      await tabs.sleep(120_000);
      expect(browser.storage.members).toContain(member);
      expect(open).toHaveBeenCalledTimes(3);
      expect([...bob.tab.notices, ...next.tab.notices]).toEqual([expect.stringContaining(error.message)]);
    })(),
);

it(
  'a reload retries the unreadable replica, and deletes it after comparing it',
  inTabs(async (tabs) => {
    const { bob, browser, member, open } = await breakCopy(tabs, new Error('I/O error'));
    await tabs.sleep(90_000);
    open.mockRestore();
    bob.tab.closeWithGoodbye();
    await tabs.open(bob.tab);
    await tabs.sleep(30_000);
    expect(browser.storage.members).not.toContain(member);
  }),
);

it(
  'a single failed read does not trigger a warning',
  inTabs(async (tabs) => {
    const { bob, browser, member, open } = await breakCopy(tabs, new Error('I/O error'));
    await tabs.until(() => open.mock.calls.length > 0);
    open.mockRestore();
    await tabs.sleep(30_000);
    expect([browser.storage.members.includes(member), bob.tab.notices]).toEqual([false, []]);
  }),
);
