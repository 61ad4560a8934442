import { describe, expect, it } from 'vitest';
import { COMES_BACK } from '../../../src/sim/common/invariant-names.ts';
import { SimTraces } from '../../../src/sim/common/traces.ts';
import { checkIdle, levelsOfReplica, type Level } from '../../../src/sim/invariants/idle-levels.ts';
import { Referee } from '../../../src/sim/workload/referee.ts';
import { checkIdleTabs } from '../../sim/workload/idle-tabs.ts';
import { checkIdleWorld } from '../../../src/sim/world/idle-world.ts';
import { createWorld, EMPTY_WRITE } from '../../../src/sim/world/world-run.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../support/sim-tabs.ts';

/** A system that has these levels, one list after each pause. */
function check(moments: Level[][], failures: string[] = []) {
  let at = 0;
  return checkIdle({
    work: () => Promise.resolve(failures),
    levels: () => moments[at] ?? [],
    pause: () => Promise.resolve((at += 1) < moments.length),
  });
}

const levels = (queue: number, timers: number): Level[] => [
  { what: 'queue', now: queue },
  { what: 'timers', now: timers, idle: 2 },
];

it('the idle check passes if each counter has returned to its idle value at least once', async () => {
  expect(await check([levels(1, 2), levels(0, 3)])).toEqual([]);
});

it('the idle check reports failed work, and each counter that stays high', async () => {
  expect(await check([levels(0, 0)], ['no write'])).toEqual(['no write']);
  expect(await check([levels(5, 4), levels(1, 3)])).toEqual([
    'queue: 1, compared with 0 when idle',
    'timers: 3, compared with 2 when idle',
  ]);
});

describe('the idle check for simulated nodes', () => {
  async function createCalmWorld(traces?: SimTraces) {
    const world = createWorld({
      seed: 1,
      nodes: 3,
      algorithm: 'raft',
      mutant: null,
      faults: [],
      ...(traces && { traces }),
    });
    await world.runUntil(3000);
    for (const client of world.clients) client.stop();
    const [first = expect.unreachable(), second = expect.unreachable()] = world.members();
    return { world, first, second };
  }

  it('restores a permanently crashed node and a partitioned node', async () => {
    const { world, first, second } = await createCalmWorld();
    first.crashForGood();
    world.nemesis.cut((from) => from === second.id);
    expect([await checkIdleWorld(world), first.isUp]).toEqual([null, true]);
  });

  it('waits for timers that end by themselves', async () => {
    const { world, first } = await createCalmWorld();
    for (let count = 0; count < 2; count += 1) first.process.after(30_000, () => undefined);
    expect(await checkIdleWorld(world)).toBeNull();
  });

  it('counts in-flight appends only to running nodes', async () => {
    const { world, second } = await createCalmWorld();
    const leader = world.members().find(({ raft }) => raft.role === 'leader') ?? expect.unreachable();
    await world.runUntil(5000);
    leader.driver.request(EMPTY_WRITE, 1000, () => undefined);
    await world.settle();
    const inFlight = (...present: string[]) =>
      levelsOfReplica(leader.replica, new Set(present)).find(({ what }) => what === 'appends in flight')?.now;
    expect([inFlight(second.id), inFlight()]).toEqual([1, 0]);
  });

  it('allows a recorded node one more timer, which flushes its trace', async () => {
    const { world, first } = await createCalmWorld(new SimTraces(String));
    for (let count = 0; count < 2; count += 1) first.process.after(600_000, () => undefined);
    expect((await checkIdleWorld(world))?.detail).toMatch(/^timers in A: [34], compared with 2 when idle$/);
  });

  it('fails if a node leaks a timer', async () => {
    const { world, first } = await createCalmWorld();
    first.process.after(600_000, () => undefined);
    expect(await checkIdleWorld(world)).toEqual({
      invariant: COMES_BACK,
      detail: 'timers in A: 2, compared with 1 when idle',
    });
  });

  it('fails if the nodes cannot write', async () => {
    const { world, first, second } = await createCalmWorld();
    for (const { driver } of [first, second]) driver.pause();
    expect((await checkIdleWorld(world))?.detail).toMatch(/^A cannot write; B cannot write; C cannot write/);
  });
});

describe('the idle check for simulated tabs', () => {
  const IDLE = { pageTimers: 1, listeners: 2, sockets: 1, workerTimers: 3 };
  const never = (): void => undefined;

  it.each<[string, (second: OpenTab, tabs: SimTabs) => unknown, RegExp | null]>([
    ['direct paths were blocked', ({ tab }, { links }) => links.paths.blockDirect(tab.browser), null],
    ['a link was very slow', ({ tab }) => (tab.browser.extraDelayMs = 3000), null],
    ['a write is slow', ({ tab }, { time }) => (tab.browser.stalledUntil = time.now + 20_000), null],
    ['a page leaks a timer', ({ tab }) => tab.page.after(1e6, never), /^timers of the page in 1: 3,/],
    [
      'a worker leaks a timer',
      ({ tab }) => tab.worker?.thread.after(1e6, never),
      /^timers of a worker in 1: 3, compared with 2 when/,
    ],
    [
      'a page leaks a listener',
      ({ tab }) => tab.browser.listen(tab.page, 'online', never),
      /^listeners in 1: 5,/,
    ],
    [
      'a page leaks a socket',
      ({ tab }, { links }) => links.webOf(tab.page, tab.browser).openSocket(''),
      /^sockets in 1: 2,/,
    ],
    [
      'a page leaks a WebRTC connection',
      ({ tab }, { links }) => links.webOf(tab.page, tab.browser).createConnection([]),
      /^WebRTC connections in 1: 2,/,
    ],
    [
      'a lock is never released',
      ({ cluster }) => cluster.locks.request('job', () => new Promise(never)),
      /lock requests in 1: 1,/,
    ],
    ['a tab cannot write', ({ cluster }) => cluster.close(), /^1 cannot write: .*closed/],
  ])('gives the expected result if %s', (_, leave, detail) =>
    inTabs(async (tabs) => {
      const all = await tabs.gather('ab');
      void leave(all[1], tabs);
      await tabs.sleep(1000);
      const referee = new Referee(tabs.time);
      await checkIdleTabs(
        referee,
        tabs,
        all.map((each, at) => ({ ...each, name: `${at}` })),
        IDLE,
      );
      expect(all[1].tab.browser.extraDelayMs).toBe(0);
      expect(referee.violation).toEqual(
        detail && { invariant: COMES_BACK, detail: expect.stringMatching(detail) as string },
      );
    })(),
  );
});
