import { expect, it } from 'vitest';
import { createRandom, nextInteger } from '../../../../src/core/common/random.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { openShop, type ShopPage } from '../../../support/shop-recipe.ts';
import { inTabs, SimTabs } from '../../../support/sim-tabs.ts';
import { gateCount } from '../../../support/gate-sample.ts';

const SEEDS = Array.from(
  { length: Number(process.env['SHOP_SEEDS'] ?? gateCount(1, 2)) },
  (_, index) => index + 1,
);
const DAYS = 4;
const NIGHT_MS = 14 * 3_600_000;
const OPTIONS = { app: 'shop', signaling: '/signaling' };

const salesIn = async (room: Pick<Cluster, 'entries'>): Promise<string[]> =>
  (await room.entries({ prefix: 'sale/' })).map(({ key }) => key);

async function runShop(tabs: SimTabs, seed: number): Promise<void> {
  const random = createRandom(seed);
  const desk = tabs.openTab().browser;
  desk.localStorage.set('role', 'main');
  const staff = Array.from({ length: 4 }, () => tabs.openTab().browser);
  const invited = new Set([desk]);
  const sales: string[] = [];
  const sell = async ({ cluster }: ShopPage): Promise<void> => {
    const key = `sale/${1000 + sales.length}`;
    await cluster.put(key, 'paid');
    sales.push(key);
  };
  const pages = new Map<SimBrowser, ShopPage>();
  const switchOff = async ({ tab, cluster }: ShopPage): Promise<void> => {
    pages.delete(tab.browser);
    const way = nextInteger(random, 0, 2);
    if (way === 0) await cluster.close();
    if (way === 1) tab.closeWithGoodbye();
    else tab.close();
  };
  let backup = new Blob();
  let guestLink = '';

  for (let day = 0; day < DAYS; day += 1) {
    const main = await openShop(tabs.openTab(desk));
    pages.set(desk, main);
    await sell(main);
    expect(await salesIn(main.cluster)).toEqual(sales);
    guestLink ||= await main.cluster.invite({ read: ['sale/'] });

    for (let event = 0; event < 7; event += 1) {
      const browser = staff[nextInteger(random, 0, staff.length - 1)] ?? expect.unreachable();
      const page = pages.get(browser);
      if (page === undefined) {
        pages.set(
          browser,
          await openShop(tabs.openTab(browser), invited.has(browser) ? '' : main.cluster.invitation),
        );
        invited.add(browser);
      } else await switchOff(page);
      for (const each of pages.values()) await sell(each);
      await tabs.sleep(nextInteger(random, 0, 5000));
    }

    for (const page of pages.values()) {
      await page.runIntervals();
      expect([page.downloads.length, page.messages]).toEqual([page === main ? 2 : 0, []]);
      expect(page.cluster.status).toMatchObject({ phase: 'ready', message: null });
    }
    backup = main.downloads.at(-1) ?? backup;
    while (pages.size > 0) {
      await switchOff([...pages.values()][nextInteger(random, 0, pages.size - 1)] ?? expect.unreachable());
      await tabs.sleep(nextInteger(random, 0, 1) * nextInteger(random, 0, 20_000));
    }
    await tabs.sleep(NIGHT_MS);
  }

  // The main device is lost, and a new one starts from the last backup.
  const tab = tabs.openTab();
  await (await tab.createCluster({ ...OPTIONS, from: backup })).ready();
  tab.browser.localStorage.set('role', 'main');
  tab.closeWithGoodbye();
  const main = await openShop(tab);
  await sell(await openShop(tabs.openTab(staff[0]), main.cluster.invitation));
  expect(await salesIn(await tabs.openTab().openGuest({ ...OPTIONS, invitation: guestLink }))).toEqual(sales);
}

it.each(SEEDS)(
  'the main device works alone each morning, and its backup has every sale (seed %i)',
  (seed) => {
    const tabs = new SimTabs({ seed });
    return tabs.time.run(runShop(tabs, seed), (DAYS + 1) * NIGHT_MS);
  },
);

it.each([
  ['main', 'ready'],
  ['staff', 'no-quorum'],
])('a device given the role %s in an existing room is %s when it opens alone', (role, phase) =>
  inTabs(async (tabs) => {
    const desk = tabs.openTab();
    const { invitation } = await desk.openCluster(OPTIONS);
    const staff = [tabs.openTab(), tabs.openTab()];
    for (const tab of staff) await openShop(tab, invitation);
    await tabs.sleep(5000);
    desk.browser.localStorage.set('role', role);
    desk.closeWithGoodbye();
    await openShop(desk);
    await tabs.sleep(5000);
    for (const tab of [desk, ...staff]) tab.close();
    const { cluster } = await openShop(tabs.openTab(desk.browser));
    await tabs.sleep(20_000);
    expect(cluster.status.phase).toBe(phase);
  })(),
);

it(
  'a staff device without the link does not create a shop',
  inTabs(async (tabs) => {
    await expect(openShop(tabs.openTab())).rejects.toMatchObject({ code: 'bad-invitation' });
  }),
);
