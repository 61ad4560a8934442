import { expect, it } from 'vitest';
import { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { Thread } from '../../../src/sim/threads/thread.ts';
import { VirtualTime } from '../../../src/sim/threads/virtual-time.ts';

function createBrowser() {
  const time = new VirtualTime(1);
  const browser = new SimBrowser(time, [1, 1]);
  const openPage = () => browser.localStorage.of(new Thread(time, browser));
  return { browser, openPage, wait: (ms: number) => time.run(time.sleep(ms)) };
}

it('a killed browser loses the recent writes and removals in both kinds of Web Storage', async () => {
  const { browser, openPage, wait } = createBrowser();
  const page = openPage();
  const session = browser.createSessionStorage();
  page.setItem('removed', 'old');
  page.setItem('changed', 'old');
  await wait(10_000);
  page.removeItem('removed');
  page.setItem('changed', 'new');
  page.setItem('added', 'new');
  session.set('added', 'new');
  await wait(1000);
  browser.onKilled(5000);
  expect([Object.fromEntries(browser.localStorage), session.size]).toEqual([
    { removed: 'old', changed: 'old' },
    0,
  ]);
  browser.onKilled(60_000);
  expect(browser.localStorage.size).toBe(2);
});

it('a page sees its own changes at once and those of other pages late, unless it has started since', async () => {
  const { browser, openPage, wait } = createBrowser();
  browser.localStorage.lagMs = 20;
  const writer = openPage();
  const reader = openPage();
  writer.setItem('secret', 'old');
  await wait(100);
  writer.setItem('secret', 'new');
  writer.setItem('added', '1');
  expect([writer, reader, openPage()].map((page) => page.getItem('secret'))).toEqual(['new', 'old', 'new']);
  expect(reader.keys()).toEqual(['secret']);
  // It removes a value that it has never seen, and fails to remove a key that it does not know yet.
  reader.removeItem('secret');
  reader.removeItem('added');
  await wait(20);
  expect([writer.keys(), reader.keys()]).toEqual([['added'], ['added']]);
});
