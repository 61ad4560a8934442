import type { Page } from 'playwright';
import { AppTabs, type AppOptions } from './app-tabs.ts';
import type { Arrival, Link } from './app/guests.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { placeFar } from './far-server.ts';
import { fill } from './loads.ts';
import { FAR } from './network.ts';

const NAME = 'guests';
const MEGABYTES = 10;
const MEGABYTES_IF_QUICK = 1;
const VALUE_BYTES = 10_000;
const IN_FLIGHT = 16;
/** A new member needs several seconds for a large state over a long round trip. */
const MAX_FAR_RUNS = 3;

export const guests: Benchmark = {
  name: NAME,
  about: 'time until a guest is ready, compared with a new member',
  note: `Three voters are open. Each newcomer has a fresh browser context, whose page has loaded the library. Its times start at the call
of \`openGuest\` or \`openCluster\`. They end when \`ready()\` resolves, and when a live view of one key shows that key. A member's time includes
the download of its worker. The large state has values of ${VALUE_BYTES / 1000} KB, which the guest may not read. The contexts keep IndexedDB in memory.

In the far rows, WebRTC has a round trip of ${FAR.roundTripMs} ms. The round trip to the server is half as long, so a relayed path has the same latency.`,
  run: async (context) => {
    const { testbed } = context;
    const url = await testbed.urlOf('app');
    await using far = await placeFar(Number(new URL(url).port), FAR.roundTripMs / 4);
    const fewer = { ...context, runs: Math.min(context.runs, MAX_FAR_RUNS) };
    return [
      ...(await rowsAt(context, 'one machine', url, {})),
      ...(await rowsAt(fewer, 'far', `http://localhost:${far.port}/`, { link: FAR })),
    ];
  },
};

/** Resolves with a link for guests. `page` is a member's. */
export async function invite(page: Page): Promise<Link> {
  await page.evaluate(() => window.app.openGuests());
  return page.evaluate(async () => ({ ...window.app.link(), invitation: await window.guests.invite() }));
}

async function rowsAt(
  context: BenchContext,
  place: string,
  url: string,
  options: AppOptions,
): Promise<Row[]> {
  const browser = await context.testbed.browser();
  await using members = await new AppTabs(browser, url, true).open(options);
  const links = {
    guest: await invite(members.leader),
    member: await members.leader.evaluate(() => window.app.link()),
  };
  const arrive = (as: keyof typeof links) => async (): Promise<Arrival> => {
    await using newcomer = new AppTabs(browser, url, true);
    await newcomer.load(1, options);
    const [page] = newcomer.pages as [Page];
    await page.evaluate(() => window.app.openGuests());
    return await page.evaluate((all) => window.guests.arrive(...all), [as, links[as]] as const);
  };
  const measure = async (state: string): Promise<Row[]> => {
    context.tell(`${place}, ${state}`);
    const { baselines, values } = await interleave(context, arrive('member'), arrive('guest'));
    const row = (until: string, time: keyof Arrival): Row =>
      rowOf(NAME, {
        figure: `${place}, ${state}: ${until}`,
        unit: 'ms',
        values: values.map((arrival) => arrival[time]),
        baseline: { what: 'a new member', values: baselines.map((arrival) => arrival[time]) },
      });
    return [row('until ready', 'readyMs'), row('until the first view', 'loadedMs')];
  };
  const empty = await measure('empty');
  const megabytes = context.isQuick ? MEGABYTES_IF_QUICK : MEGABYTES;
  await members.putLoad('leader', fill((megabytes * 1e6) / VALUE_BYTES, IN_FLIGHT, VALUE_BYTES));
  return [...empty, ...(await measure(`${megabytes} MB`))];
}
