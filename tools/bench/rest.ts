import { rowOf, wait, type BenchContext, type Benchmark, type Row, type Target } from './benchmark.ts';
import { findCommit, RELEASE } from './earlier.ts';
import { withIdleKeeper } from './keeper.ts';
import { FAR } from './network.ts';
import { Samples } from './peers/comparison.ts';
import { findMissingPeers } from './peers/installation.ts';
import { openDexie, RestingRoom, TABS, type Meter, type Setting, type Totals } from './resting-room.ts';
import { spreadOf } from './statistics.ts';
import type { Testbed } from './testbed.ts';

const NAME = 'rest';
const PLAN = { rounds: 5, restMs: 60_000, periodMs: 30_000, keptRooms: 10 };
const QUICK_PLAN = { rounds: 1, restMs: 10_000, periodMs: 10_000, keptRooms: 3 };
/** A new room stores its reserve of disk space after 10 s, and is idle only then. */
const MIN_FIRST_REST_MS = 15_000;

type Rate = Exclude<keyof Totals, 'atMs'>;
type FirstCall = 'write' | 'read' | 'action' | 'write without the leader';
/** `in use`: the room with a presence, once it also has a lock, an executor and a guest. */
type Subject = Setting | 'in use' | 'keeper';
type Kind = `${Subject}: ${Rate | FirstCall}`;

/** This checkout, or the release. */
interface Build {
  readonly testbed: Testbed;
  readonly samples: Samples<Kind>;
}

interface Metered {
  readonly subject: Subject;
  readonly samples: Samples<Kind>;
  readonly meter: Meter;
}

interface Line {
  readonly kind: Kind;
  readonly figure: string;
  readonly unit: string;
  /** Converts the samples to the unit. A sample is a rate per second, or a time in milliseconds. */
  readonly scale?: number;
  readonly target?: Target;
}

const PERCENT = { unit: '% of a core', scale: 0.1 };
/** Relative to the previous release. */
const NO_REGRESSION: Target = { bound: 'at most', limit: 1.1 };
const value = (limit: number): Target => ({ bound: 'at most', limit, of: 'value' });

export const rest: Benchmark = {
  name: NAME,
  about: `idle rooms, compared with ${RELEASE.name} and Dexie (Linux)`,
  isLong: true,
  findMissing: findMissingPeers,
  note: `Each room has three voters, each with a view, and a browser of its own. All rooms run at the same time. Rates are measured over ${PLAN.periodMs / 1000} s, after an idle period of
${PLAN.restMs / 1000} s. Each call follows an equally long idle period, and comes from a follower. The CPU time covers all the browser's processes.

Tabs share a profile on disk, and one is in the foreground. Their writes are IndexedDB transactions, and their messages are those on data channels and broadcast channels.
Dexie has no presence, so both rows show the same tabs, each with a live query. Devices are browser contexts, which keep IndexedDB in memory. Their round trip is ${FAR.roundTripMs} ms.
A member's traffic is what one follower sends and receives, as \`getStats()\` counts it for the candidate pairs. It includes DTLS and SCTP. It excludes ICE checks,
signaling, and the UDP and IP headers, which add 28 bytes to each packet with IPv4. The keeper is the only open member of its rooms.`,
  run: async (context) => {
    const plan = context.isQuick ? QUICK_PLAN : PLAN;
    const own = { testbed: context.testbed, samples: new Samples<Kind>('tabraft') };
    const testbed = await context.testbed.earlier(findCommit(RELEASE.commit));
    const release = { testbed, samples: new Samples<Kind>(RELEASE.name) };
    const dexie = new Samples<Kind>('Dexie');
    const rounds = Math.min(context.runs, plan.rounds);
    for (let round = 1; round <= rounds; round += 1) {
      context.tell(`round ${round} of ${rounds}`);
      // Neither build always makes its call first.
      const builds = round % 2 === 1 ? [own, release] : [release, own];
      await measureRooms(context, plan, builds, dexie).finally(() => context.testbed.endBrowser());
    }
    await measureKeepers(context, { ...plan, rounds }, own, release);
    return linesOf(plan).map((line) => rowOfLine(line, own.samples, release.samples, dexie));
  },
};

function linesOf({ keptRooms }: typeof PLAN): Line[] {
  const writes = { unit: 'per second', target: value(0) };
  const presence = 'three tabs with a presence';
  const firstCalls = (subject: 'presence' | 'devices', where: string): Line[] =>
    (['write', 'read', 'action', 'write without the leader'] as const).map((call) => ({
      kind: `${subject}: ${call}`,
      figure: `${where}: ${call.includes('leader') ? 'the leader closes, until a write succeeds' : `the first ${call} after a rest`}`,
      unit: 'ms',
      target: NO_REGRESSION,
    }));
  return [
    { kind: 'presence: cpuMs', figure: `${presence}: CPU time`, ...PERCENT, target: NO_REGRESSION },
    { kind: 'presence: messages', figure: `${presence}: messages`, unit: 'per second', target: value(3) },
    { kind: 'presence: writes', figure: `${presence}: writes to the disk`, ...writes },
    {
      kind: 'in use: writes',
      figure: 'also with a lock, an executor and a guest: writes to the disk',
      ...writes,
    },
    {
      kind: 'tabs: cpuMs',
      figure: 'three tabs without a presence: CPU time',
      ...PERCENT,
      target: NO_REGRESSION,
    },
    {
      kind: 'devices: cpuMs',
      figure: 'three devices: CPU time of each',
      ...PERCENT,
      scale: PERCENT.scale / TABS,
      target: NO_REGRESSION,
    },
    {
      kind: 'devices: bytes',
      figure: 'a member’s traffic',
      unit: 'MB/h',
      scale: 3600 / 1e6,
      target: NO_REGRESSION,
    },
    { kind: 'devices: packets', figure: 'a member’s packets', unit: 'per second' },
    {
      kind: 'keeper: cpuMs',
      figure: `a keeper with ${keptRooms} rooms: CPU time`,
      ...PERCENT,
      target: NO_REGRESSION,
    },
    ...firstCalls('presence', 'three tabs'),
    ...firstCalls('devices', 'three devices'),
  ];
}

function rowOfLine(
  { kind, figure, unit, scale = 1, target }: Line,
  own: Samples<Kind>,
  release: Samples<Kind>,
  dexie: Samples<Kind>,
): Row {
  const valuesOf = (samples: Samples<Kind>): number[] => samples.of(kind).map((sample) => sample * scale);
  const baseline = { what: release.product, values: valuesOf(release) };
  const row = rowOf(NAME, { figure, unit, values: valuesOf(own), baseline, ...(target && { target }) });
  if (dexie.of(kind).length === 0) return row;
  return { ...row, others: [{ what: dexie.product, ...spreadOf(valuesOf(dexie)) }] };
}

/** All rooms are open together, so that they share each wait. */
async function measureRooms(
  context: BenchContext,
  { restMs, periodMs }: typeof PLAN,
  builds: readonly Build[],
  dexie: Samples<Kind>,
): Promise<void> {
  const rooms = await openRooms(context, builds);
  const peersUrl = await context.testbed.urlOf('peers');
  const ofDexie = await openDexie(await context.testbed.openBrowser(), `${peersUrl}dexie/`);
  const metered: Metered[] = [
    ...(await Promise.all(rooms.map(async (each) => ({ ...each, meter: await each.room.meter() })))),
    ...(['tabs', 'presence'] as const).map((subject) => ({ subject, samples: dexie, meter: ofDexie })),
  ];
  const called = rooms.filter(({ subject }) => subject !== 'tabs');
  const present = rooms.filter(({ subject }) => subject === 'presence');
  const timeEach = async (call: FirstCall): Promise<void> => {
    context.tell(`the first ${call}`);
    for (const { subject, samples, room } of called) {
      const ms = await (call === 'write without the leader' ? room.closeLeader() : room.time(call));
      samples.add(`${subject}: ${call}`, ms);
    }
  };

  await wait(context, Math.max(restMs, MIN_FIRST_REST_MS));
  await measurePeriod(context, periodMs, metered);
  await timeEach('write');
  await wait(context, restMs);
  await timeEach('read');

  for (const { room } of present) await room.checkPresence();
  for (const { room } of called) await room.addActions();
  const inUse: Metered[] = [];
  for (const { samples, room } of present) {
    await room.addLockAndGuest();
    inUse.push({ subject: 'in use', samples, meter: await room.meter() });
  }
  await wait(context, restMs);
  await measurePeriod(context, periodMs, inUse);
  await timeEach('action');
  await wait(context, restMs);
  await timeEach('write without the leader');
}

async function openRooms({ testbed, checkInterrupt }: BenchContext, builds: readonly Build[]) {
  const rooms: { subject: Setting; samples: Samples<Kind>; room: RestingRoom }[] = [];
  for (const subject of ['tabs', 'presence', 'devices'] as const)
    for (const build of builds) {
      checkInterrupt();
      const url = await build.testbed.urlOf('app');
      const room = await RestingRoom.open(await testbed.openBrowser(), url, subject);
      rooms.push({ subject, samples: build.samples, room });
    }
  return rooms;
}

async function measurePeriod(
  context: BenchContext,
  periodMs: number,
  metered: readonly Metered[],
): Promise<void> {
  const measure = async ({ subject, samples, meter }: Metered): Promise<void> => {
    const start = await meter('start');
    await wait(context, periodMs);
    const end = await meter('end');
    for (const rate of ['cpuMs', 'writes', 'messages', 'bytes', 'packets'] as const)
      samples.add(`${subject}: ${rate}`, (1000 * (end[rate] - start[rate])) / (end.atMs - start.atMs));
  };
  await Promise.all(metered.map(measure));
}

async function measureKeepers(
  context: BenchContext,
  { rounds, restMs, periodMs, keptRooms }: typeof PLAN,
  own: Build,
  release: Build,
): Promise<void> {
  const measure = async ({ samples }: Build, cpuMs: () => Promise<number>): Promise<void> => {
    await wait(context, Math.max(restMs, MIN_FIRST_REST_MS));
    for (let round = 0; round < rounds; round += 1) {
      const beforeMs = await cpuMs();
      await wait(context, periodMs);
      samples.add('keeper: cpuMs', (1000 * ((await cpuMs()) - beforeMs)) / periodMs);
    }
  };
  await withIdleKeeper(context, release.testbed.root, keptRooms, (ofRelease) =>
    withIdleKeeper(context, own.testbed.root, keptRooms, (ofOwn) =>
      Promise.all([measure(own, ofOwn), measure(release, ofRelease)]),
    ),
  );
}
