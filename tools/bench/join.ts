import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import { rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import type { BenchPage } from './build.ts';
import { emulateLink, HOME_LINE, openHomeLine } from './distance.ts';
import { forceTurn } from './force-turn.ts';
import type { FirstWrite } from './newcomer/page.ts';
import { Tabs } from './tabs.ts';

const NAME = 'join';
const POLL_MS = 50;
const PATH_WITHIN_MS = 20_000;

type Path = 'direct' | 'server';

export const join: Benchmark = {
  name: NAME,
  about: `from a page’s HTML to its first write, at a round trip of ${HOME_LINE.roundTripMs} ms and ${HOME_LINE.mbitPerSecond} Mbit/s`,
  note: `The app contains only the library, and the same release's \`--serve\` serves it. Each person has a browser context with an empty cache,
and this round trip to the server. A direct path has the same round trip. A WebSocket needs two round trips for TCP and TLS. Files need
none, as they share the page's connection over HTTP/2. A run counts only if the tabs end up on the expected path.`,
  run: async (context) => [
    ...(await measure(context, 'newcomer', '')),
    ...(await measure(context, 'newcomer without hints', ', without hints')),
  ],
};

async function measure(context: BenchContext, page: BenchPage, suffix: string): Promise<Row[]> {
  const port = Number(new URL(await context.testbed.urlOf(page)).port);
  const relayed: Times[] = [];
  const direct: Times[] = [];
  while (direct.length < context.runs) {
    context.checkInterrupt();
    relayed.push(await timeRoom(context, port, 'server'));
    direct.push(await timeRoom(context, port, 'direct'));
  }
  const figures = {
    'a new member over the relay': relayed.map(({ joining }) => joining),
    'a new member where a direct path exists': direct.map(({ joining }) => joining),
    'a reload over the relay': relayed.flatMap(({ reloading }) => reloading ?? []),
    'founding a room': relayed.map(({ founding }) => founding),
  };
  return Object.entries(figures).map(([figure, writes]) =>
    rowOf(NAME, {
      figure: figure + suffix,
      unit: 'ms',
      values: writes.map(({ elapsedMs }) => elapsedMs),
      baseline: { what: 'loading the page’s script', values: writes.map(({ loadMs }) => loadMs) },
    }),
  );
}

interface Times {
  readonly founding: FirstWrite;
  readonly joining: FirstWrite;
  /** Measured only over the relay. */
  readonly reloading?: FirstWrite;
}

async function timeRoom({ testbed }: BenchContext, port: number, path: Path): Promise<Times> {
  await using hostsWay = await openHomeLine(port);
  await using newcomersWay = await openHomeLine(port);
  await using tabs = new Tabs(await testbed.browser(), '', true);
  await tabs.addEmptyTabs(2);
  const [host, newcomer] = tabs.pages as [Page, Page];
  for (const page of tabs.pages)
    await (path === 'server' ? page.addInitScript(forceTurn) : delayWebRtc(page));
  await host.goto(`http://localhost:${hostsWay.port}/`);
  const founding = await firstWriteOf(host);
  await newcomer.goto(`http://localhost:${newcomersWay.port}/${founding.invitation}`);
  const joining = await firstWriteOf(newcomer);
  await untilPath(newcomer, path);
  if (path === 'direct') return { founding, joining };
  await newcomer.reload();
  return { founding, joining, reloading: await firstWriteOf(newcomer) };
}

async function firstWriteOf(page: Page): Promise<FirstWrite> {
  return page.evaluate(() => window.firstWrite);
}

async function delayWebRtc(page: Page): Promise<void> {
  await emulateLink(await page.context().newCDPSession(page), HOME_LINE);
}

async function untilPath(page: Page, path: Path): Promise<void> {
  for (let leftMs = PATH_WITHIN_MS; leftMs > 0; leftMs -= POLL_MS) {
    if ((await page.evaluate(() => window.paths())).includes(path)) return;
    await pause(POLL_MS);
  }
  throw new Error(`The tabs did not switch to the path ${path}.`);
}
