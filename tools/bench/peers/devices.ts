import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import type { BenchContext, Benchmark } from '../benchmark.ts';
import { HOME_LINE } from '../distance.ts';
import { ENTRIES, VALUE_BYTES } from './apps/board.ts';
import type { ComparedApp } from './build.ts';
import { comparisonRow, Samples, type Comparison } from './comparison.ts';
import { FarRoom, type Device } from './far-room.ts';
import { findMissingPeers } from './installation.ts';
import { startDurableObject, startYjsSignaling, type SocketServer } from './servers.ts';
import {
  checkLeader,
  fill,
  firstDataMs,
  invite,
  unlessInterrupted,
  untilSettled,
  writeAndSee,
} from './steps.ts';

const NAME = 'peers';
const MAX_ROUNDS = 3;
/** How often a round repeats each write, a guest's reload, and a first visit to the tutorial's app. */
const WRITES = 3;
const RELOADS = 2;
const ARRIVALS = 2;
/** The messages of one step have arrived before the next step begins. */
const REST_MS = 2 * HOME_LINE.roundTripMs;
/** A new connection has finished its handshake after this time. */
const LONG_REST_MS = 1000;
/** An idle guest pings every three seconds, so this is its average time since the last message. */
const HALF_PING_INTERVAL_MS = 1500;
const KB = 1024;

/** Besides three. The last device of these rooms has no vote. */
const ROOM_SIZES = [2, 5] as const;
type RoomSize = (typeof ROOM_SIZES)[number];

const HOST_ROLES = ['follower', 'leader'] as const;
type HostRole = (typeof HOST_ROLES)[number];
/** Guests choose their host at random, so one of this many almost certainly chooses a given one. */
const MAX_GUEST_VISITS = 40;

type Kind =
  | 'link'
  | 'download'
  | 'reload'
  | 'write after reload'
  | 'first device’s write'
  | `write in a room of ${RoomSize}`
  | 'write shown'
  | 'write confirmed'
  | 'silent loss'
  | `${'action' | 'watch'} after the loss of a ${HostRole}`;

type Products = Readonly<
  Record<
    | 'member'
    | 'guest'
    | 'guestOfThree'
    | 'cachingGuest'
    | 'tutorialMember'
    | 'tutorialGuest'
    | 'yjs'
    | 'server',
    Samples<Kind>
  >
>;

export const peers: Benchmark = {
  name: NAME,
  about: `comparison with Yjs and a Durable Object, between devices with a ${HOME_LINE.roundTripMs} ms round trip`,
  isLong: true,
  findMissing: findMissingPeers,
  note: `Each app is a Vite build that shows ${ENTRIES} entries of ${VALUE_BYTES} bytes. The products take turns in one browser. Each device is a browser context, which
keeps IndexedDB in memory. The network is the same as in \`join\`. Visits and reloads are timed from the start of navigation.

A room has three devices, unless a row gives another number. Members are on direct paths, and three of them vote, or one in a room of two. Guests use the relay. Their first visit and failover are measured with three hosts, and the rest with one. The tutorial's app has one host, serves both roles from one page, and also loads the actions and Zod. The other products have no roles, so
their first device stands for the leader, and their write for an action. Yjs uses y-webrtc and y-indexeddb. The Durable Object runs in a local workerd
with SQLite, without Cloudflare's replication. \`tools/bench/peers/products/package.json\` lists the versions.`,
  run: async (context) => {
    const products: Products = {
      member: new Samples('tabraft'),
      guest: new Samples('tabraft'),
      guestOfThree: new Samples('tabraft'),
      cachingGuest: new Samples('tabraft'),
      tutorialMember: new Samples('tabraft'),
      tutorialGuest: new Samples('tabraft'),
      yjs: new Samples('Yjs'),
      server: new Samples('Durable Object'),
    };
    await using signaling = await startYjsSignaling();
    await using durableObject = await startDurableObject();
    const rounds = context.isQuick ? 1 : Math.min(context.runs, MAX_ROUNDS);
    const measureRound = async (): Promise<void> => {
      await measureRoom(context, 'server', products.server, durableObject);
      await measureRoom(context, 'member', products.member);
      await measureRoom(context, 'yjs', products.yjs, signaling);
      for (const size of ROOM_SIZES) {
        await measureSize(context, 'server', size, products.server, durableObject);
        await measureSize(context, 'member', size, products.member);
      }
      await measureGuests(context, products);
      await measureTutorial(context, products);
      for (const role of HOST_ROLES) await measureFailover(context, role, products.guestOfThree);
    };
    for (let round = 1; round <= rounds; round += 1) await unlessInterrupted(context, measureRound());
    return [...ofMembers(products), ...ofGuests(products), ...ofTutorial(products)].map((each) =>
      comparisonRow(NAME, each),
    );
  },
};

function ofMembers({ member: own, yjs, server }: Products): Comparison<Kind>[] {
  const both = { own, peers: [server, yjs] } as const;
  return [
    { ...both, figure: 'a member’s link, until its data shows', kind: 'link' },
    { ...both, figure: 'a member’s download until then', kind: 'download', unit: 'KB' },
    { ...both, figure: 'a member reloads, until its data shows', kind: 'reload', limit: 0.6 },
    { ...both, figure: 'a member reloads, until its write shows elsewhere', kind: 'write after reload' },
    {
      ...both,
      figure: 'the leader’s write shows on another device',
      kind: 'first device’s write',
      limit: 0.6,
    },
    { own, peers: [server], figure: 'the same, in a room of two', kind: 'write in a room of 2', limit: 0.6 },
    { own, peers: [server], figure: 'the same, at the last of five devices', kind: 'write in a room of 5' },
    { ...both, figure: 'a follower’s write shows at the third voter', kind: 'write shown', limit: 1.1 },
    { own, peers: [server], figure: 'a follower’s write is confirmed', kind: 'write confirmed' },
    { ...both, figure: 'the leader’s device goes silent, until a write shows', kind: 'silent loss' },
  ];
}

function ofGuests({ guest: own, guestOfThree, cachingGuest, yjs, server }: Products): Comparison<Kind>[] {
  const both = { own, peers: [server, yjs] } as const;
  const failover = { own: guestOfThree, peers: [server], peerKind: 'silent loss' } as const;
  return [
    {
      own: guestOfThree,
      peers: [yjs, server],
      figure: 'a guest’s link, until its data shows',
      kind: 'link',
      limit: 0.75,
    },
    { ...both, figure: 'a guest’s download until then', kind: 'download', unit: 'KB' },
    { ...both, figure: 'a guest reloads, until its data shows', kind: 'reload' },
    { ...both, own: cachingGuest, figure: 'a guest reloads, with `cache: true`', kind: 'reload', limit: 0.6 },
    {
      own,
      peers: [server],
      figure: 'a relayed guest’s action, with a view open',
      kind: 'write confirmed',
      limit: 2.2,
    },
    { ...both, figure: 'that action shows at another guest', kind: 'write shown' },
    {
      ...failover,
      figure: 'a guest’s host goes silent, until its action completes',
      kind: 'action after the loss of a follower',
    },
    { ...failover, figure: 'the same, if that host led', kind: 'action after the loss of a leader' },
    {
      ...failover,
      figure: 'an idle guest’s host goes silent, until a write shows',
      kind: 'watch after the loss of a follower',
    },
    {
      ...failover,
      figure: 'the same, if the idle guest’s host led',
      kind: 'watch after the loss of a leader',
    },
  ];
}

function ofTutorial({ tutorialMember, tutorialGuest, yjs, server }: Products): Comparison<Kind>[] {
  const member = { own: tutorialMember, peers: [server, yjs] } as const;
  const guest = { ...member, own: tutorialGuest };
  return [
    { ...member, figure: 'the tutorial’s app: a member’s first visit', kind: 'link' },
    { ...member, figure: 'the tutorial’s app: a member’s download', kind: 'download', unit: 'KB' },
    { ...guest, figure: 'the tutorial’s app: a guest’s first visit', kind: 'link' },
    { ...guest, figure: 'the tutorial’s app: a guest’s download', kind: 'download', unit: 'KB' },
  ];
}

/** Three devices run the same app. */
async function measureRoom(
  context: BenchContext,
  app: ComparedApp,
  samples: Samples<Kind>,
  server?: SocketServer,
): Promise<void> {
  context.checkInterrupt();
  context.tell(app);
  await using room = new FarRoom(context.testbed, 'direct', server);
  const first = await room.visit(app);
  const link = await openRoom(first.page);
  const second = await measureArrival(await room.visit(app, link), samples);
  const third = await measureArrival(await room.visit(app, link), samples);
  const settle = async (): Promise<void> => {
    await untilSettled([first.page, second, third]);
    await pause(LONG_REST_MS);
    await checkLeader(first.page);
  };
  await settle();
  for (let write = 0; write < WRITES; write += 1) {
    await pause(REST_MS);
    samples.add('first device’s write', (await writeAndSee(first.page, second)).shownMs);
  }
  await measureWrites(second, third, samples);
  // A member that returns twice waits for its vote, so each device reloads once.
  for (const page of [second, third]) {
    await measureReload(page, first.page, samples);
    await settle();
  }
  await first.silence();
  samples.add('silent loss', (await writeAndSee(second, third)).shownMs);
}

/** The first device writes, and the last one reads. */
async function measureSize(
  context: BenchContext,
  app: ComparedApp,
  size: RoomSize,
  samples: Samples<Kind>,
  server?: SocketServer,
): Promise<void> {
  context.checkInterrupt();
  await using room = new FarRoom(context.testbed, 'direct', server);
  const { page: first } = await room.visit(app);
  const link = await openRoom(first);
  const pages = [first];
  let last = first;
  while (pages.length < size) {
    last = (await room.visit(app, link)).page;
    await firstDataMs(last);
    pages.push(last);
  }
  await untilSettled(pages);
  await pause(LONG_REST_MS);
  await checkLeader(first);
  for (let write = 0; write < WRITES; write += 1) {
    await pause(REST_MS);
    samples.add(`write in a room of ${size}`, (await writeAndSee(first, last)).shownMs);
  }
}

async function measureGuests(context: BenchContext, { guest, cachingGuest }: Products): Promise<void> {
  context.tell('guest');
  await using room = new FarRoom(context.testbed, 'relay');
  const { page: host } = await room.visit('host');
  const link = await openRoom(host);
  const first = await measureArrival(await room.visit('guest', link), guest);
  const second = await measureArrival(await room.visit('guest', link), guest);
  await measureWrites(first, second, guest);
  await second.close();
  const caching = await measureArrival(await room.visit('guest', `&cache${link}`), cachingGuest);
  for (let reload = 0; reload < RELOADS; reload += 1) {
    await measureReload(first, host, guest);
    await measureReload(caching, host, cachingGuest);
  }
}

/** Two guests visit the room's only host. Two members then join it, as in `measureRoom`. */
async function measureTutorial(
  context: BenchContext,
  { tutorialMember, tutorialGuest }: Products,
): Promise<void> {
  context.tell('tutorial');
  await using room = new FarRoom(context.testbed, 'direct');
  const { page: host } = await room.visit('tutorial');
  const link = await openRoom(host);
  const memberLink = await host.evaluate(async () => (await window.board.store).memberLink);
  for (let visit = 0; visit < ARRIVALS; visit += 1) {
    const guest = await measureArrival(await room.visit('tutorial', link, 'relay'), tutorialGuest);
    await guest.close();
  }
  for (let visit = 0; visit < ARRIVALS; visit += 1)
    await measureArrival(await room.visit('tutorial', memberLink), tutorialMember);
}

/** Guests visit a room of three hosts. Then the host of two of them goes silent: one calls an action, and one watches. */
async function measureFailover(context: BenchContext, role: HostRole, samples: Samples<Kind>): Promise<void> {
  context.checkInterrupt();
  await using room = new FarRoom(context.testbed, 'direct');
  const leader = await room.visit('host');
  const link = await openRoom(leader.page);
  const memberLink = await leader.page.evaluate(async () => (await window.board.store).memberLink);
  const follower = await room.visit('host', memberLink);
  const other = await room.visit('host', memberLink);
  await untilSettled([leader.page, follower.page, other.page]);
  await pause(LONG_REST_MS);
  const host = role === 'leader' ? leader : follower;
  const visitUntilHostHas = async (guests: number): Promise<Page> => {
    for (let visit = 0; visit < MAX_GUEST_VISITS; visit += 1) {
      const page = await measureArrival(await room.visit('guest', link, 'relay'), samples);
      if ((await host.page.evaluate(async () => (await window.board.store).countGuests?.())) === guests)
        return page;
      await page.close();
    }
    throw new Error(`No guest chose the ${role}.`);
  };
  const caller = await visitUntilHostHas(1);
  const watcher = await visitUntilHostHas(2);
  await writeAndSee(caller, watcher); // warm-up
  await pause(HALF_PING_INTERVAL_MS);
  await checkLeader(leader.page);
  await host.silence();
  const [action, write] = await Promise.all([writeAndSee(caller, caller), writeAndSee(other.page, watcher)]);
  samples.add(`action after the loss of a ${role}`, action.confirmedMs);
  samples.add(`watch after the loss of a ${role}`, write.shownMs);
}

/** Resolves with the fragment of the room's link. */
async function openRoom(first: Page): Promise<string> {
  await fill(first);
  const link = await invite(first);
  await pause(LONG_REST_MS);
  return link;
}

async function measureArrival(device: Device, samples: Samples<Kind>): Promise<Page> {
  samples.add('link', await firstDataMs(device.page));
  samples.add('download', device.downloadedBytes() / KB);
  return device.page;
}

async function measureWrites(writer: Page, reader: Page, samples: Samples<Kind>): Promise<void> {
  await writeAndSee(writer, reader); // warm-up
  for (let write = 0; write < WRITES; write += 1) {
    await pause(REST_MS);
    const { confirmedMs, shownMs } = await writeAndSee(writer, reader);
    samples.add('write confirmed', confirmedMs);
    samples.add('write shown', shownMs);
  }
}

async function measureReload(page: Page, reader: Page, samples: Samples<Kind>): Promise<void> {
  await page.reload({ waitUntil: 'domcontentloaded' });
  samples.add('reload', await firstDataMs(page));
  const { shownAt } = await writeAndSee(page, reader);
  samples.add('write after reload', shownAt - (await page.evaluate(() => performance.timeOrigin)));
}
