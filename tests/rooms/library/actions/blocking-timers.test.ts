import { describe, expect, it, vi } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { TRIALS_KEY } from '../../../../src/rooms/library/actions/stored-state.ts';
import { ClusterError, type Cluster } from '../../../../src/rooms/library/index.ts';
import { partsOf } from '../../../sim/workload/tab-parts.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { add, openWith, type Tx } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const LIMIT_MS = 3_600_000;

type Member = Awaited<ReturnType<Room['open']>>;

/** Members whose action `loop` blocks their page, and whose action `slow` takes a second. */
class Room {
  /** The tabs that `loop` has blocked, and those in which `slow` has begun. */
  readonly blocked: SimTab[] = [];
  readonly began: SimTab[] = [];
  readonly errors: unknown[] = [];
  version = 1;

  constructor(private readonly tabs: SimTabs) {}

  optionsFor(tab: SimTab) {
    const actions = {
      add,
      loop: (): Promise<never> => {
        this.blocked.push(tab);
        tab.page.freeze();
        return new Promise(() => undefined);
      },
      slow: async (tx: Tx, key: string): Promise<void> => {
        this.began.push(tab);
        await tab.page.sleep(1000);
        await add(tx, key);
      },
      /** All timers get the same time. Each counts under its id. */
      set(tx: Tx, names: string[], inMs = 500): void {
        for (const [at, action] of names.entries())
          tx.schedule(`t${at}`, { action, args: [`t${at}`], at: tx.now + inMs });
      },
    };
    const onTimerError = (error: Error & { code?: string }, failure: object): void =>
      void this.errors.push({ code: error.code, ...failure });
    return { version: this.version, actions, onTimerError };
  }

  open(tab = this.tabs.openTab()) {
    return openWith(this.tabs, this.optionsFor(tab), tab);
  }

  /** The first one executes. */
  async openAll(count: number) {
    const all = [];
    for (let at = 0; at < count; at += 1) all.push(await this.open());
    await this.tabs.sleep(15_000);
    return all;
  }

  /** The user kills the page, and opens another tab. */
  replace(tab: SimTab) {
    tab.close();
    return this.open(this.tabs.openTab(tab.browser));
  }
}

const failureOf = (timer: string, action = 'loop') => ({ code: 'conflict', timer, action });
const first = (all: Member[]): Member => all[0] ?? expect.unreachable();

/** Users replace each blocked page after 20 seconds. Returns the members that are open after two minutes. */
async function liveThrough(tabs: SimTabs, room: Room, members: Member[]): Promise<Member[]> {
  const open = new Map(members.map((member) => [member.tab, member]));
  for (let round = 0; round < 6; round += 1) {
    await tabs.sleep(20_000);
    for (const tab of room.blocked.filter((each) => open.delete(each))) {
      const next = await room.replace(tab);
      open.set(next.tab, next);
    }
  }
  return [...open.values()];
}

describe.each([1, 2, 3, 5])('in a room of %i, a timer that never returns', (size) => {
  it(
    'fails after blocking two executors, and the timers before and after it fire once',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const members = await room.openAll(size);
      await first(members).run('set', ['add', 'add', 'loop', 'add']);
      const { run, valueOf } = first(await liveThrough(tabs, room, members));
      expect(room.blocked).toHaveLength(2);
      expect(room.errors.length).toBeGreaterThan(0);
      expect(room.errors).toEqual(room.errors.map(() => failureOf('t2')));
      expect(await Promise.all(['t0', 't1', 't3'].map(valueOf))).toEqual([1, 1, 1]);
      expect(await run('add', 'n')).toBe(1);
    }),
  );
});

describe('a timer that never returns', () => {
  it(
    'is reported to the members if a guest has set it',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const host = await room.open();
      const link = await host.cluster.invite({ actions: ['set', 'add'] });
      const tab = tabs.openTab();
      const guest = await visitWith(tabs, link, room.optionsFor(tab), tab);
      await guest.run('set', ['loop']);
      await liveThrough(tabs, room, [host]);
      expect([room.blocked.length, room.errors]).toEqual([2, [failureOf('t0')]]);
      expect(await guest.run('add', 'n')).toBe(1);
    }),
  );

  it(
    'blocks one more executor for each additional such timer due at the same time',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const host = await room.open();
      await host.run('set', ['loop', 'loop']);
      await liveThrough(tabs, room, [host]);
      expect([room.blocked.length, room.errors]).toEqual([3, [failureOf('t0'), failureOf('t1')]]);
    }),
  );

  it(
    'fails after blocking two executors, even if a new tab sorts simultaneous timers differently',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const members = await room.openAll(2);
      // A tab that loads these timers sorts `t10` before `t2`.
      await first(members).run(
        'set',
        Array.from({ length: 11 }, (_, at) => (at === 2 ? 'loop' : 'add')),
      );
      await tabs.until(() => room.blocked.length === 2);
      await liveThrough(tabs, room, members);
      expect([room.blocked.length, room.errors[0]]).toEqual([2, failureOf('t2')]);
    }),
  );

  it(
    'fails after blocking three executors if localStorage does not record the attempts',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const host = await room.open();
      const { localStorage } = host.tab.browser;
      const set = localStorage.set.bind(localStorage);
      localStorage.set = (key, value) => (key.endsWith('/timers') ? localStorage : set(key, value));
      await host.run('set', ['loop']);
      await liveThrough(tabs, room, [host]);
      expect([room.blocked.length, room.errors]).toEqual([3, [failureOf('t0')]]);
    }),
  );

  it(
    'is retried after minutes, and each retry blocks only one executor',
    inTabs(
      async (tabs) => {
        const room = new Room(tabs);
        const host = await room.open();
        await host.run('set', ['loop']);
        const members = await liveThrough(tabs, room, [host]);
        await tabs.sleep(150_000);
        expect(room.blocked).toHaveLength(2);
        await tabs.until(() => room.blocked.length === 3);
        await liveThrough(tabs, room, members);
        expect([room.blocked.length, room.errors]).toEqual([3, [failureOf('t0'), failureOf('t0')]]);
      },
      {},
      LIMIT_MS,
    ),
  );

  it(
    'is tried once more after a deploy',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const host = await room.open();
      await host.run('set', ['loop']);
      await tabs.until(() => room.blocked.length === 1);
      const second = await room.replace(host.tab);
      await tabs.until(() => room.blocked.length === 2);
      room.version = 2;
      await liveThrough(tabs, room, [second]);
      expect([room.blocked.length, room.errors]).toEqual([3, [failureOf('t0')]]);
    }),
  );
});

describe('a healthy timer', () => {
  /** Kills the executor while it runs the timer for the n-th time. */
  async function crashInRun(tabs: SimTabs, room: Room, count: number): Promise<Member> {
    await tabs.until(() => room.began.length === count);
    return room.replace(room.began.at(-1) ?? expect.unreachable());
  }

  it.each([1, 3])('fires after its executor has crashed in a room of %i', (size) =>
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      await first(await room.openAll(size)).run('set', ['slow']);
      const { valueOf } = await crashInRun(tabs, room, 1);
      await tabs.sleep(20_000);
      expect([await valueOf('t0'), room.errors]).toEqual([1, []]);
    })(),
  );

  it(
    'that became due while the room was closed also survives a crash',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const { tab, run } = await room.open();
      await run('set', ['slow'], 60_000);
      tab.closeWithGoodbye();
      await tabs.sleep(120_000);
      await room.open(tab);
      const { valueOf } = await crashInRun(tabs, room, 1);
      await tabs.sleep(20_000);
      expect([await valueOf('t0'), room.errors]).toEqual([1, []]);
    }),
  );

  it(
    'is reported if two executors crash while they run it, and fires later',
    inTabs(
      async (tabs) => {
        const room = new Room(tabs);
        await (await room.open()).run('set', ['slow']);
        await crashInRun(tabs, room, 1);
        const { valueOf } = await crashInRun(tabs, room, 2);
        await tabs.sleep(20_000);
        expect([await valueOf('t0'), room.errors]).toEqual([undefined, [failureOf('t0', 'slow')]]);
        await tabs.sleep(600_000);
        expect([await valueOf('t0'), room.errors.length]).toEqual([1, 1]);
      },
      {},
      LIMIT_MS,
    ),
  );

  it(
    'is reported as failed if the cluster is too full to record its retry, and calls still work',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      await (await room.open()).run('set', ['slow']);
      const { cluster, run } = await crashInRun(tabs, room, 1);
      const { data } = partsOf(cluster);
      const commit = data.commit.bind(data);
      vi.spyOn(data, 'commit').mockImplementation((instructions, ...rest) =>
        instructions.some((each) => each.op === 'SET' && each.key === TRIALS_KEY && each.val !== '[]')
          ? Promise.reject(new ClusterError('too-large', 'failed', 'No room.'))
          : commit(instructions, ...rest),
      );
      await tabs.sleep(20_000);
      expect(room.errors).toEqual([{ ...failureOf('t0', 'slow'), code: 'too-large' }]);
      expect(await run('add', 'n')).toBe(1);
    }),
  );

  it(
    'finishes on its current executor before the leader takes over',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const leader = await tabs.open();
      const { run, valueOf } = await room.open();
      await run('set', ['slow']);
      await tabs.until(() => room.began.length === 1);
      withActions(leader.cluster as Cluster<unknown>, room.optionsFor(leader.tab));
      await tabs.sleep(5000);
      expect([room.began.length, await valueOf('t0')]).toEqual([1, 1]);
      const executor = { name: leader.cluster.status.name };
      expect(await leader.cluster.diagnose()).toMatchObject({ actions: { executor } });
    }),
  );

  it(
    'is not blamed for a call that blocks the executors',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const members = await room.openAll(5);
      await first(members).run('set', ['add']);
      for (const { run } of members.slice(3)) {
        await run('loop').catch(() => undefined);
        await tabs.sleep(1);
      }
      const { valueOf } = first(await liveThrough(tabs, room, members));
      expect([await valueOf('t0'), room.errors]).toEqual([1, []]);
    }),
  );

  it(
    'is committed individually only if it is among the first 256 left by a crashed executor',
    inTabs(async (tabs) => {
      const room = new Room(tabs);
      const { run } = await room.open();
      await run('set', ['slow', ...Array.from({ length: 399 }, () => 'add')]);
      const { cluster } = await crashInRun(tabs, room, 1);
      await tabs.sleep(60_000);
      const revisions = (await cluster.entries({ prefix: 't' })).map(({ revision }) => revision);
      expect(revisions).toHaveLength(400);
      expect(new Set(revisions).size).toBeGreaterThan(256);
      expect(new Set(revisions).size).toBeLessThan(280);
    }),
  );
});
