import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Guest } from '../../../../../src/rooms/library/guest.ts';
import type { Welcome } from '../../../../../src/rooms/library/guests/protocol/messages.ts';
import type { SimTab } from '../../../../../src/rooms/simulated-browser/tab.ts';
import { SIGHTING_MUTANTS } from '../../../../support/sighting-mutants.ts';
import { rawGuest, visit } from '../../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';

const RIGHTS = { read: ['seat/'] };
const HOUR_MS = 3_600_000;
const WEEK_MS = 7 * 24 * HOUR_MS;
/** Long enough for a member to open, and for guests to find it. */
const TURN_MS = 15_000;

interface Viewer {
  readonly guest: Guest<unknown>;
}

/** A member's browser, which opens the room that it was last in. */
class Host {
  constructor(
    private readonly tabs: SimTabs,
    private opened: OpenTab,
  ) {}

  get cluster(): OpenTab['cluster'] {
    return this.opened.cluster;
  }

  get tab(): SimTab {
    return this.opened.tab;
  }

  async open(): Promise<void> {
    this.tabs.invitation = this.cluster.invitation;
    this.opened = await this.tabs.open(this.tab);
    await this.tabs.sleep(TURN_MS);
  }

  async close(): Promise<void> {
    this.tab.closeWithGoodbye();
    await this.tabs.sleep(1000);
  }

  /** Follows the advice to start anew, and sells a seat in the successor. */
  async startAnew(seat = 'seat/1'): Promise<void> {
    await this.tabs.until(() => this.cluster.status.advice === 'start-anew');
    await this.cluster.startAnew();
    await this.cluster.put(seat, '1');
    await this.tabs.sleep(TURN_MS);
  }

  async handOverTo(next: Host): Promise<void> {
    await this.close();
    await next.open();
  }
}

/** Ada has created the room, and has its only vote. Bob's device is `skewMs` ahead of hers. */
async function roomOfTwo(tabs: SimTabs, skewMs = 0) {
  const [first] = await tabs.gather('a');
  const tab = tabs.openTab();
  tab.browser.epochMs = first.tab.browser.epochMs + skewMs;
  const ada = new Host(tabs, first);
  const bob = new Host(tabs, await tabs.open(tab));
  const link = await ada.cluster.invite(RIGHTS);
  await tabs.sleep(2000);
  return { ada, bob, link };
}

/** Ada has left, and Bob has started anew. */
async function afterStartAnew(tabs: SimTabs, skewMs = 0) {
  const room = await roomOfTwo(tabs, skewMs);
  await room.ada.close();
  await room.bob.startAnew();
  return room;
}

async function served(...given: Parameters<typeof visit>) {
  const opened = await visit(...given);
  await opened.guest.ready();
  return opened;
}

/** Returns the tab of a guest that was served, and has then closed its page. */
async function formerGuest(tabs: SimTabs, link: string, cache = false): Promise<SimTab> {
  const { tab, guest } = await served(tabs, link, undefined, { cache });
  guest.live({ prefix: 'seat/' });
  await tabs.sleep(1000);
  tab.closeWithGoodbye();
  return tab;
}

function expectFork(hosts: readonly Host[], ...guests: Viewer[]): void {
  for (const { cluster } of hosts)
    expect(cluster.status, 'the fork is reported').toMatchObject({
      fork: { kind: 'started-anew', isOtherSideOpen: false },
      advice: 'dismiss-fork',
      message: expect.stringContaining('open both at the same time') as string,
    });
  for (const { guest } of guests) expect(guest.status).toMatchObject({ phase: 'ready', code: 'forked' });
}

function expectNoFork(hosts: readonly Host[], ...guests: Viewer[]): void {
  for (const { status } of [...hosts.map(({ cluster }) => cluster), ...guests.map(({ guest }) => guest)])
    expect(status, 'no fork is reported').toMatchObject({ phase: 'ready', message: null });
}

/** Returns the token that a member gives to a new guest. */
async function tokenFrom(tabs: SimTabs, link: string): Promise<string> {
  const { received, stream } = await rawGuest(tabs, link);
  stream.close();
  return (received[0] as Welcome).sighting.token;
}

function sightingKeysOf({ browser }: SimTab): string[] {
  return [...browser.localStorage.keys()].filter((key) => key.includes('sighting'));
}

async function returnToAbandonedRoom(tabs: SimTabs): Promise<void> {
  const { ada, bob, link } = await roomOfTwo(tabs);
  const visitor = await served(tabs, link);
  const view = visitor.guest.live({ prefix: 'seat/' });
  await ada.close();
  await bob.startAnew();
  expectNoFork([bob], visitor);
  expect(view.getSnapshot().entries).toHaveLength(1);

  const codesWithoutSeat = new Set<string | null>();
  view.subscribe(({ entries }) => {
    if (entries.length === 0) codesWithoutSeat.add(visitor.guest.status.code);
  });
  await bob.handOverTo(ada);
  expectFork([ada], visitor, await served(tabs, link));
  expect([...codesWithoutSeat]).toEqual(['forked']);
}

async function replayAfterDismissal(tabs: SimTabs, skewMs = 0): Promise<void> {
  const { ada, bob, link } = await afterStartAnew(tabs);
  const early = await formerGuest(tabs, link);
  const late = await formerGuest(tabs, link);
  await bob.close();
  ada.tab.browser.epochMs += skewMs;
  await ada.open();
  const first = await served(tabs, link, skewMs === 0 ? early : late);
  expectFork([ada], first);
  await ada.cluster.dismissFork();
  const second = await served(tabs, link, skewMs === 0 ? late : early);
  await tabs.sleep(1000);
  expectNoFork([ada], first, second);
}

afterEach(() => vi.restoreAllMocks());

describe('a guest reveals a fork whose sides are never open together', () => {
  it('to the abandoned room, and warns before its own view goes backward', inTabs(returnToAbandonedRoom));

  it.each([false, true])('after a reload, and keeps warning after the next one (cache: %s)', (cache) =>
    inTabs(async (tabs) => {
      const { ada, bob, link } = await afterStartAnew(tabs);
      const tab = await formerGuest(tabs, link, cache);
      await bob.handOverTo(ada);
      expectNoFork([ada]);
      expectFork([ada], await served(tabs, link, tab, { cache }));
      tab.closeWithGoodbye();
      await ada.handOverTo(ada);
      expectFork([ada], await served(tabs, link, tab, { cache }));
    })(),
  );

  it.each([-HOUR_MS, HOUR_MS])(
    'to the successor, if it has only seen the abandoned room (skew: %i)',
    (skewMs) =>
      inTabs(async (tabs) => {
        const { ada, bob, link } = await afterStartAnew(tabs, skewMs);
        await bob.handOverTo(ada);
        const visitor = await served(tabs, link);
        expectNoFork([ada], visitor);
        await ada.handOverTo(bob);
        expectFork([bob], visitor);
      })(),
  );

  it(
    'if it stayed connected to the old room while an offline member called startAnew()',
    inTabs(async (tabs) => {
      const { ada, bob, link } = await roomOfTwo(tabs);
      const visitor = await served(tabs, link);
      await bob.close();
      bob.tab.browser.isOffline = true;
      await bob.open();
      await bob.cluster.startAnew();
      await tabs.sleep(1000);
      await ada.cluster.put('seat/2', '1');
      await tabs.sleep(2000);
      await ada.close();
      bob.tab.browser.isOffline = false;
      await tabs.sleep(2 * TURN_MS);
      expectFork([bob], visitor);
    }),
  );

  it(
    'to all members, whichever of them admits it',
    inTabs(async (tabs) => {
      const [leader, follower, third] = await tabs.openThree();
      const old = [leader, follower].map((opened) => new Host(tabs, opened));
      const phone = new Host(tabs, third);
      const link = await leader.cluster.invite(RIGHTS);
      await tabs.sleep(1000);
      for (const { tab } of old) tab.crash();
      await phone.startAnew();
      const visitor = await served(tabs, link);
      await phone.close();
      for (const host of old) await host.open();
      expectFork(old, visitor);
    }),
  );

  it(
    'across a chain of successors, in both directions, but not when it follows the chain',
    inTabs(async (tabs) => {
      const { ada, bob, link } = await roomOfTwo(tabs);
      const fromOriginal = await formerGuest(tabs, link);
      await ada.close();
      await bob.startAnew();
      const fromMiddle = await formerGuest(tabs, link);
      tabs.invitation = bob.cluster.invitation;
      const cleo = new Host(tabs, await tabs.open());
      await tabs.sleep(2000);
      await bob.close();
      await cleo.startAnew('seat/2');
      const guests = [await served(tabs, link, fromOriginal), await served(tabs, link, fromMiddle)];
      expectNoFork([cleo], ...guests);
      for (const [from, to] of [
        [cleo, ada],
        [ada, bob],
        [bob, cleo],
      ] as const) {
        await from.handOverTo(to);
        expectFork([to], ...guests);
      }
    }),
  );

  it(
    'between two successors of one room',
    inTabs(async (tabs) => {
      const [first, second, third] = await tabs.openThree();
      const ada = new Host(tabs, first);
      const bob = new Host(tabs, second);
      const link = await ada.cluster.invite(RIGHTS);
      await tabs.sleep(1000);
      for (const { tab } of [bob, third]) tab.crash();
      await ada.startAnew();
      const tab = await formerGuest(tabs, link);
      await ada.handOverTo(bob);
      await bob.startAnew('seat/2');
      expectNoFork([bob]);
      expectFork([bob], await served(tabs, link, tab));
    }),
  );

  it(
    'and is not locked out if only the successor has its link',
    inTabs(async (tabs) => {
      const { ada, bob } = await afterStartAnew(tabs);
      const { guest } = await served(tabs, await bob.cluster.invite(RIGHTS));
      await bob.handOverTo(ada);
      expectFork([ada]);
      expect(guest.status).toMatchObject({ phase: 'waiting', code: 'other-copy' });
      await ada.handOverTo(bob);
      expect(guest.status.phase).toBe('ready');
    }),
  );
});

describe('a fork warning triggered by a guest', () => {
  it.each([-HOUR_MS, HOUR_MS])(
    'clears permanently when both sides connect and follow the advice (skew: %i)',
    (skewMs) =>
      inTabs(async (tabs) => {
        const { ada, bob, link } = await afterStartAnew(tabs, skewMs);
        const visitor = await served(tabs, link);
        await bob.close();
        await ada.open();
        const absent = await formerGuest(tabs, link);
        await bob.open();
        expect(ada.cluster.status.advice).toBe('join-other-side');
        await ada.cluster.joinOtherSide();
        await tabs.sleep(TURN_MS);
        await ada.close();
        const returned = await served(tabs, link, absent);
        expectNoFork([bob], visitor, returned);
        expect(await returned.guest.get('seat/1')).toMatchObject({ value: 1 });
      })(),
  );

  it.each([-HOUR_MS, HOUR_MS])(
    'does not appear after the successor has joined the original (skew: %i)',
    (skewMs) =>
      inTabs(async (tabs) => {
        const { ada, bob, link } = await afterStartAnew(tabs, skewMs);
        const absent = await formerGuest(tabs, link);
        await ada.open();
        await bob.cluster.joinOtherSide({ dropWrites: true });
        await tabs.sleep(2000);
        await bob.close();
        expectNoFork([ada], await served(tabs, link, absent));
      })(),
  );

  it.each([0, -HOUR_MS])(
    'stays dismissed when another guest presents old evidence (clock shifted by %i)',
    (skewMs) => inTabs((tabs) => replayAfterDismissal(tabs, skewMs))(),
  );

  it(
    'returns after a dismissal if the other side is used again',
    inTabs(async (tabs) => {
      const { ada, bob, link } = await afterStartAnew(tabs);
      const visitor = await served(tabs, link);
      await bob.handOverTo(ada);
      await ada.cluster.dismissFork();
      await ada.handOverTo(bob);
      expectFork([bob], visitor);
      await bob.handOverTo(ada);
      expectFork([ada], visitor);
    }),
  );

  it(
    'can reappear after it expires, but not after an equally old dismissal',
    inTabs(async (tabs) => {
      const { ada, bob, link } = await afterStartAnew(tabs);
      const first = await formerGuest(tabs, link);
      const second = await formerGuest(tabs, link);
      const third = await formerGuest(tabs, link);
      const waitAWeek = async (): Promise<void> => {
        await ada.close();
        ada.tab.browser.epochMs += WEEK_MS;
        await ada.open();
      };
      await bob.handOverTo(ada);
      await served(tabs, link, third);
      await waitAWeek();
      expectNoFork([ada]);
      expectFork([ada], await served(tabs, link, second));
      await ada.cluster.dismissFork();
      await waitAWeek();
      expectNoFork([ada], await served(tabs, link, first));
    }),
  );
});

describe('a sighting', () => {
  it.each([-HOUR_MS, HOUR_MS])('from before a recovery triggers no fork warning (skew: %i)', (skewMs) =>
    inTabs(async (tabs) => {
      const { ada, bob, link } = await roomOfTwo(tabs, skewMs);
      const first = await formerGuest(tabs, link);
      const second = await formerGuest(tabs, link);
      await ada.close();
      await bob.startAnew();
      expectNoFork([bob], await served(tabs, link, first));

      // Without the time of the move, the member cannot tell that the sighting is older.
      await bob.close();
      const { localStorage } = bob.tab.browser;
      for (const key of [...localStorage.keys()]) if (key.includes('predecessor')) localStorage.delete(key);
      await bob.open();
      expectNoFork([bob], await served(tabs, link, second));
    })(),
  );

  it(
    'is ignored if it is altered, malformed or from an unrelated room',
    inTabs(async (tabs) => {
      const { ada, bob, link } = await afterStartAnew(tabs);
      const genuine = await tokenFrom(tabs, link);
      await bob.handOverTo(ada);
      const [history, time, signature] = genuine.split('.') as [string, string, string];
      const own = (await tokenFrom(tabs, link)).split('.');
      const unrelated = await tabs.openTab().openCluster({ app: 'test', signaling: '/signaling' });
      const bad = [
        await tokenFrom(tabs, await unrelated.invite(RIGHTS)),
        [history, Number(time) + 1, signature].join('.'),
        [signature, time, signature].join('.'),
        [history, own[1], own[2]].join('.'),
        [history, time].join('.'),
        `${genuine}.`,
        '',
        'x'.repeat(800),
      ];
      for (const sighting of bad)
        expect((await rawGuest(tabs, link, { sighting })).received[0]).toMatchObject({ problems: [] });
      for (const sighting of [{ token: genuine }, null, genuine.padEnd(2000)])
        expect(await rawGuest(tabs, link, { sighting })).toMatchObject({
          received: [],
          stream: { isClosed: true },
        });
      expectNoFork([ada]);
      await rawGuest(tabs, link, { sighting: genuine });
      expectFork([ada]);
    }),
  );

  it(
    'contains no secret, does not lock its guest out if it is corrupt, and is erased by signing out',
    inTabs(async (tabs) => {
      const { ada, bob, link } = await afterStartAnew(tabs);
      const tab = await formerGuest(tabs, link);
      const { localStorage } = tab.browser;
      for (const { cluster } of [ada, bob])
        expect([...localStorage.values()].join()).not.toContain(cluster.invitation.slice(-22));
      const [key = expect.unreachable()] = sightingKeysOf(tab);
      localStorage.set(key, 'x'.repeat(2000));
      const { guest } = await served(tabs, link, tab);
      await guest.forget();
      expect(sightingKeysOf(tab)).toEqual([]);
    }),
  );

  it(
    'is renewed every ten seconds in a busy room, and never in an idle one',
    inTabs(async (tabs) => {
      const { ada, link } = await roomOfTwo(tabs);
      const { tab } = await served(tabs, link);
      await tabs.sleep(60_000);
      const set = vi.spyOn(tab.browser.localStorage, 'set');
      await tabs.sleep(60_000);
      expect(set).not.toHaveBeenCalled();
      for (let second = 0; second < 35; second += 1) {
        await ada.cluster.put('hidden', String(second));
        await tabs.sleep(1000);
      }
      expect(set).toHaveBeenCalledTimes(4);
    }),
  );
});

it.each([
  { ...SIGHTING_MUTANTS.ignored, scenario: returnToAbandonedRoom },
  { ...SIGHTING_MUTANTS.replayed, scenario: replayAfterDismissal },
])('the mutant $name is caught', async ({ patchTabs, breaks, scenario }) => {
  onTestFinished(patchTabs());
  await expect(inTabs(scenario)()).rejects.toThrow(breaks);
});
