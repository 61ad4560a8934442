import { describe, expect, it } from 'vitest';
import { createRandom, nextInteger } from '../../../../../src/core/common/random.ts';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import type { Entry, LiveOptions, LiveView } from '../../../../../src/rooms/library/index.ts';
import { startView } from '../../../../../src/rooms/library/data/views/view-start.ts';
import { guestDataOf } from '../../../../sim/workload/tab-parts.ts';
import { play } from '../../../../support/play-block.ts';
import { openWith, type Tx } from '../../../../support/sim-actions.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, SimTabs } from '../../../../support/sim-tabs.ts';
import { frameOf, framesIn } from '../../../../support/view-frames.ts';
import { recipeScript } from '../../../../support/recipes.ts';
import { gateCount } from '../../../../support/gate-sample.ts';

const SEEDS = Array.from(
  { length: Number(process.env['RANGE_SEEDS'] ?? gateCount(1, 2)) },
  (_, index) => index + 1,
);
const PATIENT = { timeoutMs: 60_000 };
const ACTIONS = { version: 1, actions: { set: (tx: Tx, key: string, value: number) => tx.put(key, value) } };
const MEMBER_KINDS = ['a member', 'a member with predictions', 'a member’s actions'] as const;
const GUEST_KINDS = ['a guest', 'a guest’s actions'] as const;
const KINDS = [...MEMBER_KINDS, ...GUEST_KINDS];
const prefix = 'ticket/';

async function setUp(tabs: SimTabs) {
  const host = await openWith(tabs, ACTIONS);
  const member = await openWith(tabs, ACTIONS);
  for (const value of [1, 2, 3]) await member.cluster.put(`${prefix}${value}`, value);
  const link = await host.cluster.invite({ name: 'all', read: [prefix], actions: ['set'] });
  const guestTab = tabs.openTab();
  const { guest } = await visit(tabs, link, guestTab, { cache: true });
  const guestActions = withActions(guest, ACTIONS);
  const live: Record<(typeof KINDS)[number], (options: LiveOptions) => LiveView<unknown>> = {
    'a member': (options) => member.cluster.live(options),
    'a member with predictions': (options) => member.cluster.live({ ...options, predict: true }),
    'a member’s actions': member.live,
    'a guest': (options) => guest.live(options),
    'a guest’s actions': guestActions.live,
  };
  const load = async (kind: keyof typeof live, options: LiveOptions) => {
    const view = live[kind](options);
    await tabs.sleep(2000);
    return view;
  };
  return { host, link, member, guest, guestTab, guestActions, live, load };
}

describe.each(KINDS)('a replacement view from %s', (kind) => {
  it(
    'shows the old entries until it has loaded, reuses the unchanged ones, and closes the old view',
    inTabs(async (tabs) => {
      const { host, live, load } = await setUp(tabs);
      const old = await load(kind, { prefix, limit: 1 });
      const skipped = live[kind]({ prefix, limit: 2, replaces: old });
      const view = live[kind]({ prefix, limit: 50, replaces: skipped });
      expect(frameOf(view.getSnapshot())).toBe('stale 1');
      await tabs.sleep(2000);
      expect(view.getSnapshot().entries[0]).toBe(old.getSnapshot().entries[0]);
      await host.cluster.put(`${prefix}1`, 7);
      await tabs.sleep(2000);
      expect(frameOf(view.getSnapshot())).toBe('loaded 7 2 3');
      expect(frameOf(old.getSnapshot())).toBe('loaded 1');
    }),
  );

  it(
    'shows the new revision of an entry that was rewritten, and drops the entries for an empty range',
    inTabs(async (tabs) => {
      const { host, load } = await setUp(tabs);
      const old = await load(kind, { prefix, limit: 1 });
      old.close();
      await host.cluster.put(`${prefix}1`, 1);
      await tabs.sleep(2000);
      const view = await load(kind, { prefix, replaces: old });
      expect(view.getSnapshot().entries).toEqual(await host.cluster.entries({ prefix }));
      const empty = await load(kind, { prefix, from: `${prefix}4`, replaces: view });
      expect(frameOf(empty.getSnapshot())).toBe('loaded');
    }),
  );

  it(
    'starts empty if the old view had another prefix, key or room object',
    inTabs(async (tabs) => {
      const { host, live, load } = await setUp(tabs);
      const foreign = host.cluster.live({ prefix });
      const others = [
        { prefix: `${prefix}2`, replaces: await load(kind, { prefix }) },
        { key: `${prefix}2`, replaces: await load(kind, { key: `${prefix}1` }) },
        { prefix, limit: 1, replaces: foreign },
      ];
      for (const options of others) expect(frameOf(live[kind](options).getSnapshot())).toBe('');
    }),
  );

  it(
    'leaves the old view open if the options are invalid',
    inTabs(async (tabs) => {
      const { host, live, load } = await setUp(tabs);
      const old = await load(kind, { prefix, limit: 1 });
      expect(() => live[kind]({ prefix, limit: 0, replaces: old })).toThrow('limit: expected');
      for (const replaces of [
        null,
        old.getSnapshot(),
        { close: old.close },
        { getSnapshot: old.getSnapshot },
      ])
        expect(() => live[kind]({ prefix, replaces } as never)).toThrow('replaces: expected a view');
      await host.cluster.put(`${prefix}1`, 7);
      await tabs.sleep(2000);
      expect(frameOf(old.getSnapshot())).toBe('loaded 7');
    }),
  );
});

describe.each(GUEST_KINDS)('a replacement view from %s', (kind) => {
  it(
    'does not revert to an older cache entry for its range',
    inTabs(async (tabs) => {
      const { host, live, load } = await setUp(tabs);
      const old = await load(kind, { prefix, limit: 1, replaces: await load(kind, { prefix }) });
      await host.cluster.put(`${prefix}1`, 7);
      await tabs.sleep(2000);
      old.close();
      await tabs.sleep(2000);
      const frames = framesIn(live[kind]({ prefix, replaces: old }));
      await tabs.sleep(2000);
      expect(frames.filter((frame) => !frame.includes('7'))).toEqual([]);
      expect(frames.at(-1)).toBe('loaded 7 2 3');
    }),
  );

  it(
    'accepts a confirmed state that is older than the kept entries, as after a rollback',
    inTabs(async (tabs) => {
      const { guest, load } = await setUp(tabs);
      const ahead = startView(guestDataOf(guest), { prefix });
      ahead.publish({ loaded: true, pending: true, revision: 1e9 });
      const view = await load(kind, {
        prefix,
        predict: true,
        replaces: { ...ahead, close: () => undefined },
      });
      expect(frameOf(view.getSnapshot())).toBe('loaded 1 2 3');
      expect(view.getSnapshot()).toHaveProperty('pending', false);
    }),
  );

  it(
    'shows its cached range after an offline reload',
    inTabs(async (tabs) => {
      const { link, guest, guestTab, load } = await setUp(tabs);
      await load(kind, { prefix, replaces: await load(kind, { prefix, limit: 1 }) });
      await guest.close();
      guestTab.browser.isOffline = true;
      const { guest: reloaded } = await visit(tabs, link, guestTab, { cache: true });
      const live = (options: LiveOptions) =>
        kind === 'a guest' ? reloaded.live(options) : withActions(reloaded, ACTIONS).live(options);
      const view = live({ prefix, replaces: live({ prefix, limit: 1 }) });
      expect(frameOf(view.getSnapshot())).toBe('stale 1 2 3');
    }),
  );

  it(
    'opens even when the view limit is reached',
    inTabs(async (tabs) => {
      const { live, load } = await setUp(tabs);
      await load(kind, { prefix });
      for (let count = kind === 'a guest' ? 97 : 62; count > 0; count -= 1) live[kind]({ prefix });
      const view = await load(kind, { prefix, limit: 2, replaces: await load(kind, { prefix, limit: 1 }) });
      expect(frameOf(view.getSnapshot())).toBe('loaded 1 2');
    }),
  );

  it(
    'loses the entries if the link no longer covers them',
    inTabs(async (tabs) => {
      const { host, load } = await setUp(tabs);
      const old = await load(kind, { prefix, limit: 1 });
      await host.cluster.invite({ name: 'all', read: ['news/'], update: true });
      await tabs.sleep(2000);
      expect(frameOf((await load(kind, { prefix, replaces: old })).getSnapshot())).toBe('forbidden');
    }),
  );
});

it(
  'an offline guest’s predictions appear and disappear while it waits for more entries',
  inTabs(async (tabs) => {
    const { host, guestTab, guestActions, load } = await setUp(tabs);
    await host.cluster.transact({
      then: Array.from({ length: 60 }, (_, at) => ({ put: `${prefix}9${at}`, value: 9 })),
    });
    const old = await load('a guest’s actions', { prefix, limit: 2 });
    guestTab.browser.isOffline = true;
    const replaces = guestActions.live({ prefix, limit: 40, replaces: old });
    const view = guestActions.live({ prefix, limit: 50, replaces });
    const outcome = guestActions.run('set', `${prefix}0`, 7).catch(() => 'rejected');
    await tabs.sleep(100);
    expect(frameOf(view.getSnapshot())).toBe('stale 7 1');
    expect(view.getSnapshot().pending).toBe(true);
    expect(await outcome).toBe('rejected');
    const reverted = view.getSnapshot();
    expect(frameOf(reverted)).toBe('stale 1 2');
    await guestActions.run('set', 'elsewhere', 7).catch(() => undefined);
    expect(view.getSnapshot()).toBe(reverted);
    guestTab.browser.isOffline = false;
    await tabs.until(() => view.getSnapshot().entries.length === 50);
  }),
);

it(
  'a guest that is revoked while it waits for more entries loses them, even with a pending action',
  inTabs(async (tabs) => {
    const { host, link, guestTab, guestActions, load } = await setUp(tabs);
    const replaces = await load('a guest’s actions', { prefix, to: `${prefix}3` });
    guestTab.browser.isOffline = true;
    await host.cluster.revoke(link);
    await tabs.sleep(10_000);
    const view = guestActions.live({ prefix, replaces });
    const outcome = guestActions.run('set', `${prefix}0`, 7).catch(() => 'rejected');
    await tabs.sleep(100);
    guestTab.browser.isOffline = false;
    expect(await outcome).toBe('rejected');
    await tabs.sleep(10_000);
    expect(frameOf(view.getSnapshot())).toBe('forbidden');
  }),
);

it(
  'a pending write stays visible, and a write right after the replacement does not empty the list',
  inTabs(async (tabs) => {
    const { member, load } = await setUp(tabs);
    const replaces = await load('a member with predictions', { prefix, limit: 2 });
    void member.cluster.put(`${prefix}0`, 7);
    const view = member.cluster.live({ prefix, limit: 3, predict: true, replaces });
    const frames = framesIn(view);
    expect(view.getSnapshot().pending).toBe(true);
    await member.cluster.put(`${prefix}2`, 8);
    expect(frames.filter((frame) => !frame.includes('7 1'))).toEqual([]);
    expect(frames.at(-1)).toBe('loaded 7 1 8');
  }),
);

const recipe = recipeScript('load-more.ts');
const PAGE_SIZE = 3;

type Entries = readonly Entry<unknown>[];

async function openList(live: (options: LiveOptions) => unknown, reverse: boolean) {
  const frames: Entries[] = [];
  const render = ({ entries }: { entries: Entries }) => frames.push(entries);
  const limits: number[] = [];
  const room = {
    live: (options: LiveOptions & { limit: number }) => {
      limits.push(options.limit);
      return live(options);
    },
  };
  const call = `showList(room, { prefix: 'ticket/', reverse: ${reverse}, pageSize: ${PAGE_SIZE} }, render)`;
  const { loadMore } = await play<{ loadMore: () => void }>(recipe, { room, render }, call);
  return { frames, reverse, loadMore, limits };
}

/** Each frame must be whole pages from one end of a state, and neither that state nor the page count may go back. */
function expectRuns(frames: readonly Entries[], states: readonly Entries[]): void {
  const textOf = (entries: Entries) => entries.map(({ key, revision }) => `${key}@${revision}`).join(' ');
  let stateIndex = 0;
  let limit = PAGE_SIZE;
  for (const frame of frames) {
    limit = Math.max(limit, Math.ceil(frame.length / PAGE_SIZE) * PAGE_SIZE);
    const text = textOf(frame);
    stateIndex = states.findIndex((state, at) => at >= stateIndex && textOf(state.slice(0, limit)) === text);
    expect(stateIndex, text).not.toBe(-1);
  }
}

async function pageUnderWrites(tabs: SimTabs, seed: number): Promise<void> {
  const random = createRandom(seed);
  const { host, member, guestTab, live } = await setUp(tabs);
  const lists = await Promise.all(
    KINDS.flatMap((kind) => [false, true].map((reverse) => openList(live[kind], reverse))),
  );
  const states: Entries[] = [[], await host.cluster.entries({ prefix })];
  const crashRound = nextInteger(random, 0, 39);
  for (let round = 0; round < 40; round += 1) {
    guestTab.browser.isOffline = nextInteger(random, 0, 5) === 0;
    if (round === crashRound) member.tab.worker?.crash();
    const keys = new Set(Array.from({ length: 12 }, () => `${prefix}${nextInteger(random, 0, 150)}`));
    const then = [...keys].map((key) =>
      nextInteger(random, 0, 2) === 0 ? { delete: key } : { put: key, value: round },
    );
    const clicks = lists
      .filter(() => nextInteger(random, 0, 2) === 0)
      .map(async (list) => {
        await tabs.sleep(nextInteger(random, 0, 60));
        list.loadMore();
      });
    await Promise.all([host.cluster.transact({ then }, PATIENT), ...clicks]);
    states.push(await host.cluster.entries({ prefix }, PATIENT));
    await tabs.sleep(nextInteger(random, 0, 1) * 500);
  }
  guestTab.browser.isOffline = false;
  await tabs.sleep(20_000);
  for (const { frames, reverse, limits } of lists) {
    const limit = PAGE_SIZE * limits.length;
    expect(limit).toBeGreaterThan(PAGE_SIZE);
    expectRuns(frames, reverse ? states.map((state) => state.toReversed()) : states);
    expect(frames.at(-1)).toEqual(await host.cluster.entries({ prefix, reverse, limit }));
  }
}

it.each(SEEDS)('the manual’s list always shows consecutive keys, in both directions (seed %i)', (seed) => {
  const tabs = new SimTabs({ seed });
  return tabs.time.run(pageUnderWrites(tabs, seed), 3_600_000);
});

it(
  'only a guest is limited to 64 open views of actions',
  inTabs(async (tabs) => {
    const { member, guestActions } = await setUp(tabs);
    for (const { live } of [member, guestActions])
      for (let count = 0; count < 64; count += 1) live({ prefix });
    expect(() => guestActions.live({ prefix })).toThrow('A guest can have 64 open views');
    expect(() => member.live({ prefix })).not.toThrow();
  }),
);
