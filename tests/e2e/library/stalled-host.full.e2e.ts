import type { Page } from '@playwright/test';
import type * as GuestLibrary from '../../../src/rooms/library/guest.ts';
import { gather, test, type Driven } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

declare global {
  /** Sets the guest's presence and sends on its channel. Resolves once the presence value is stored. */
  var moveCursor: (position: number) => Promise<void>;
  /** The positions that a member has seen. -1 stands for an entry that is gone. */
  var cursorsSeen: { presence: number[]; channel: number[] };
}

test('a guest’s presence and channel values do not go backward when its former member resumes', async ({
  otherBrowser,
  site,
}) => {
  const visit = async (): Promise<Page & Driven> => {
    const page = await (await otherBrowser()).newPage();
    await page.goto(site.url);
    return page;
  };
  const pages = [await visit(), await visit(), await visit()] as const;
  await gather(pages);
  const link = await pages[0].evaluate(() =>
    appCluster.invite({ presence: ['cursors'], channels: ['cursors'] }),
  );
  for (const page of pages) await page.evaluate(followCursors);
  const guest = await visit();
  await guest.evaluate(openCursor, { path: '/lib/guest.js', invitation: link });
  // A busy view may skip values, so each move waits until the members have seen it.
  const move = async (position: number, watchers: readonly Page[]): Promise<void> => {
    await guest.evaluate((to) => moveCursor(to), position);
    for (const page of watchers)
      await expect.poll(() => page.evaluate(() => cursorsSeen.presence.at(-1))).toBe(position);
  };
  const servedTabs = (page: Page) =>
    page.evaluate(async () => (await appCluster.diagnose()).guests.servedTabs);
  await move(1, pages);
  const loads = await Promise.all(pages.map(servedTabs));
  const host = pages[loads.indexOf(1)] ?? pages[0];
  const others = pages.filter((page) => page !== host);

  // The debugger blocks the page without using the CPU. Messages pile up until it resumes.
  const devtools = await host.context().newCDPSession(host);
  await devtools.send('Debugger.enable');
  const paused = new Promise((resolve) => devtools.once('Debugger.paused', resolve));
  await devtools.send('Debugger.pause');
  await paused;
  await move(2, others);
  await move(3, others);
  expect(await Promise.all(others.map(servedTabs))).toContain(1);
  await devtools.send('Debugger.resume');

  // The host handles the guest's old messages before the end of their connection.
  await expect.poll(() => servedTabs(host)).toBe(0);
  await host.evaluate(() => appCluster.put('resumed', 'yes'));
  await move(4, others);
  for (const page of others)
    await expect
      .poll(() => page.evaluate(() => cursorsSeen))
      .toEqual({ presence: [1, 2, 3, 4], channel: [1, 3, 4] });
});

function followCursors(): void {
  globalThis.cursorsSeen = { presence: [], channel: [] };
  const { presence, channel } = cursorsSeen;
  appCluster.presence('cursors').subscribe(({ entries }) => {
    const position = Number(entries[0]?.value ?? -1);
    if (position !== (presence.at(-1) ?? -1)) presence.push(position);
  });
  appCluster.channel<number>('cursors').subscribe(({ value }) => channel.push(value));
}

async function openCursor({ path, invitation }: { path: string; invitation: string }): Promise<void> {
  const { openGuest } = (await import(path)) as typeof GuestLibrary;
  const guest = await openGuest({ app: 'test', signaling: '/signaling', invitation });
  await guest.ready();
  const presence = guest.presence('cursors');
  const channel = guest.channel<number>('cursors');
  globalThis.moveCursor = (position) => {
    channel.send(position);
    return presence.set(String(position));
  };
}
