import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import { WebSocketServer } from 'ws';
import { AppTabs } from './app-tabs.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { placeFar, type FarServer, type Passed } from './far-server.ts';
import { WRITE_BYTES } from './loads.ts';
import { spreadOf } from './statistics.ts';

const NAME = 'relayed';
/** The round trip between a person and the server. A relayed path has twice that. */
const ROUND_TRIP_MS = 100;

/** Each run for traffic spans a whole attempt at WebRTC and the pause after it. */
const PLAN = { writes: 10, settleMs: 5000, idleMs: 60_000, countedWrites: 75, trafficRuns: 2 };
const QUICK_PLAN = { writes: 3, settleMs: 500, idleMs: 1000, countedWrites: 3, trafficRuns: 1 };
/** After this pause, no message of a write shares a frame with the next write. */
const APART_MS = 600;
const SERIES_LIMIT_MS = 300_000;

export const relayed: Benchmark = {
  name: NAME,
  about: 'write latency and traffic over the signaling server’s relay',
  note: `Each person has a browser context, and a round trip of ${ROUND_TRIP_MS} ms to the server. A relayed path has twice that.
The pages find no ICE candidates, and keep trying. The baseline of a write is two echoes of a bare WebSocket server with the same latency.

Traffic is measured in a room of three voters with all links relayed. It includes WebSocket frames and signaling, but not TLS, TCP and
IP, which add about 75 bytes to each packet. A write has a value of ${WRITE_BYTES} bytes and comes from a follower. Its figure excludes the traffic of a quiescent room, but includes the heartbeats of an active one.`,
  run: async (context) => {
    const { testbed } = context;
    await using far = await placeFar(Number(new URL(await testbed.urlOf('app')).port), ROUND_TRIP_MS / 2);
    const url = `http://localhost:${far.port}/`;
    await using tabs = await new AppTabs(await testbed.browser(), url, true).open({ isRelayed: true });
    await expectPath(tabs.pages, 'server');
    const write = await writeRow(context, tabs.follower);
    return [write, ...(await trafficRows(context, tabs.follower, far))];
  },
};

async function expectPath(pages: readonly Page[], expected: string): Promise<void> {
  const paths = (await Promise.all(pages.map((page) => page.evaluate(() => window.app.paths())))).flat();
  if (paths.some((path) => path !== expected && path !== null))
    throw new Error(
      `The links have the paths ${paths.join(', ')}, and not ${expected}. Is the machine busy?`,
    );
}

async function writeRow(context: BenchContext, follower: Page): Promise<Row> {
  context.tell('a follower’s write');
  const { writes } = planOf(context);
  const echo = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  echo.on('connection', (socket) => socket.on('message', (data) => socket.send(data)));
  await once(echo, 'listening');
  await using far = await placeFar((echo.address() as AddressInfo).port, ROUND_TRIP_MS / 2);
  const given = [`ws://localhost:${far.port}/`, writes] as const;
  try {
    await write(follower, QUICK_PLAN.writes, 0); // warm-up
    const { baselines, values } = await interleave(
      context,
      async () => 2 * spreadOf(await follower.evaluate((all) => window.app.timeEchoes(...all), given)).value,
      async () => spreadOf(await write(follower, writes, 0)).value,
    );
    return rowOf(NAME, {
      figure: 'a follower’s write: p50',
      unit: 'ms',
      values,
      baseline: { what: 'a round trip of that path', values: baselines },
      target: { bound: 'at most', limit: 1.2 },
    });
  } finally {
    echo.close();
  }
}

async function trafficRows(context: BenchContext, follower: Page, far: FarServer): Promise<Row[]> {
  const { countedWrites: writes, settleMs, idleMs, trafficRuns } = planOf(context);
  /** Returns the traffic of each run of `work`. */
  const during = async (what: string, work: () => Promise<unknown>): Promise<Passed[]> => {
    context.tell(what);
    const runs: Passed[] = [];
    while (runs.length < Math.min(context.runs, trafficRuns)) {
      context.checkInterrupt();
      const before = far.passed();
      await work();
      runs.push(difference(far.passed(), before));
    }
    return runs;
  };
  await pause(settleMs);
  const idle = await during('an idle room', () => pause(idleMs));
  const busy = await during('the traffic of a write', () => write(follower, writes, APART_MS));
  const perMs = (count: keyof Passed): number[] => idle.map((run) => run[count] / run.atMs);
  const perHour = (count: keyof Passed): number[] => perMs(count).map((bytes) => bytes * 3.6);
  const perWrite = (count: keyof Passed): number[] =>
    busy.map((run) => (run[count] - run.atMs * spreadOf(perMs(count)).value) / writes);
  const packets = perMs('sentPieces').map((chunks) => 1000 * chunks);
  return [
    { figure: 'an idle room: the server sends', unit: 'MB/h', values: perHour('sentBytes') },
    { figure: 'an idle room: the server receives', unit: 'MB/h', values: perHour('receivedBytes') },
    { figure: 'an idle room: packets that the server sends', unit: 'packets/s', values: packets },
    { figure: 'one write: the server sends', unit: 'bytes', values: perWrite('sentBytes') },
    { figure: 'one write: the server receives', unit: 'bytes', values: perWrite('receivedBytes') },
  ].map((measured) => rowOf(NAME, measured));
}

function difference(after: Passed, before: Passed): Passed {
  return {
    atMs: after.atMs - before.atMs,
    sentBytes: after.sentBytes - before.sentBytes,
    receivedBytes: after.receivedBytes - before.receivedBytes,
    sentPieces: after.sentPieces - before.sentPieces,
  };
}

/** Resolves with the latency of each write. */
async function write(page: Page, count: number, pauseMs: number): Promise<readonly number[]> {
  const options = { bytes: WRITE_BYTES, count, durationMs: SERIES_LIMIT_MS, pauseMs };
  const { latenciesMs, failures } = await page.evaluate((what) => window.app.writeSeries(what), options);
  if (failures > 0) throw new Error(`${failures} relayed writes have failed on a network without loss.`);
  return latenciesMs;
}

function planOf({ isQuick }: BenchContext): typeof PLAN {
  return isQuick ? QUICK_PLAN : PLAN;
}
