import { ClusterError } from '../../../../src/rooms/library/index.ts';
import type { RoomChoice } from '../../../../src/sim/common/seed-profiles.ts';
import type { RunResult, SeedOptions } from '../../../../src/sim/invariants/result.ts';
import { bytesPerMs } from '../../../../src/rooms/simulated-browser/device/uplink.ts';
import { checkIdleTabs, type IdleTab } from '../../workload/idle-tabs.ts';
import { AFTERMATH_MS } from '../../../../src/sim/workload/referee.ts';
import { startBystanders, type Bystander } from './bystander.ts';
import { PLAY_EPISODE } from './episodes.ts';
import { EPISODES, LIMIT_MS, UplinkRoom } from './room.ts';
import { checkRows, TRANSFERS, type BulkTransfer, type Rows } from './transfers.ts';
import { UPSETS } from './turmoil.ts';

/** How long to measure the background traffic, so that it can be excluded from the transfer's traffic. */
const BASELINE_MS = 4000;
/** The limits on a transfer, as multiples of its ideal duration on the uplink and of its payload size. */
const MAX_TIME_RATIO = 2;
const MAX_BYTES_RATIO = 1.4;
const IDLE: IdleTab = { pageTimers: 3, listeners: 3, sockets: 1, workerTimers: 6 };
const IDLE_WITH_ACTIONS: IdleTab = { ...IDLE, pageTimers: IDLE.pageTimers + 1 };

type Kind = keyof typeof TRANSFERS;
const KINDS = Object.keys(TRANSFERS) as Kind[];
const OWN_KINDS = KINDS.filter((kind) => kind !== 'sustained');
/** A room of one browser uses its uplink only when another one arrives. */
const DOWNLOADS: readonly Kind[] = ['newcomer', 'returning-member'];
const FAULTS = ['gap', 'reset', 'election'] as const;
type Fault = (typeof FAULTS)[number];

export function mustHappenOnUplinks(rooms: RoomChoice): string[] {
  const kinds = rooms === 'own' ? OWN_KINDS : [...KINDS, ...EPISODES, ...UPSETS, 'shared site'];
  return [...kinds, ...FAULTS, 'direct', 'relayed', 'leader writes', 'follower writes'];
}

/**
 * Runs one bulk transfer over slow lines, while all members do their ordinary work. In some seeds, a fault interrupts
 * it.
 *
 * The transfer must cause no election, and take at most twice the time that the bandwidth requires. The leader may
 * send 1.4 times the payload, apart from background traffic. Other members' writes may take two seconds, and their
 * actions three. After an interruption, a second attempt must succeed.
 *
 * Other seeds test a departure after a large write, a sudden slowdown, an almost unusable line, a stuck call, or
 * large writes among elections, pauses and reloads. Seeds also draw sites, whose devices reach each other without a
 * limit and share one uplink.
 */
export async function runUplink(options: SeedOptions): Promise<RunResult> {
  const { seed, mutant } = options;
  const room = new UplinkRoom(options);
  const { referee, members, shape, episode } = room;
  const kind = room.pick(kindsFor(room));
  const fault = episode === null && room.chance(0.3) ? room.pick(FAULTS) : null;
  const hasActions = shape !== null && episode === null && room.chance(0.5);
  const play = async (): Promise<void> => {
    await room.form();
    if (episode !== null) referee.note(episode);
    const rows = await (episode === null
      ? playTransfer(room, kind, fault, hasActions)
      : PLAY_EPISODE[episode](room));
    await checkIdleTabs(referee, room.network, members, hasActions ? IDLE_WITH_ACTIONS : IDLE);
    await room.restartAll();
    await checkRows(room, rows);
  };
  await referee.play(play, mutant, LIMIT_MS);
  return referee.resultOf({
    seed,
    elections: Math.max(1, ...room.rafts.map(({ term }) => term)) - 1,
    committed: Math.max(0, ...room.rafts.map(({ commitIndex }) => commitIndex)),
    faults: new Map(fault === null ? [] : [[fault, 1]]),
  });
}

function kindsFor({ shape }: UplinkRoom): readonly Kind[] {
  if (shape === null) return OWN_KINDS;
  return shape.browsers === 1 ? DOWNLOADS : KINDS;
}

async function playTransfer(
  room: UplinkRoom,
  kind: Kind,
  fault: Fault | null,
  hasActions: boolean,
): Promise<Rows> {
  const transfer: BulkTransfer = await TRANSFERS[kind](room);
  const bystanders = await startBystanders(room, hasActions);
  for (const each of bystanders) each.expectsPromptCalls = transfer.writers?.includes(each.member) !== true;
  room.limitUplinks();
  room.referee.note(kind, `${transfer.payloadBytes} bytes`);
  await (fault === null ? measure(room, transfer) : interrupt(room, transfer, fault, bystanders));
  await Promise.all(bystanders.map((bystander) => bystander.stop()));
  return transfer.rows;
}

async function measure(room: UplinkRoom, transfer: BulkTransfer): Promise<void> {
  const { uplink } = room.leader.tab.browser;
  await room.sleep(BASELINE_MS);
  const ordinaryBytesPerMs = uplink.sentBytes / BASELINE_MS;
  const { referee, term, now: startedAt } = room;
  const { payloadBytes, uploadMs = 0 } = transfer;
  await transfer
    .run()
    .catch((error: unknown) => referee.check(false, 'works', `the transfer: ${String(error)}`));
  await checkRows(room, transfer.rows);
  const timeRatio = (room.now - startedAt) / (uploadMs + payloadBytes / bytesPerMs(room.line.mbps));
  const ordinaryBytes = ordinaryBytesPerMs * (BASELINE_MS + room.now - startedAt);
  const bytesRatio = (uplink.sentBytes - ordinaryBytes) / payloadBytes;
  const detail = `${timeRatio.toFixed(2)} times the line's time, ${bytesRatio.toFixed(2)} times the payload`;
  referee.note('transferred', detail);
  referee.check(room.term === term, 'undisturbed', 'the room elects a leader');
  referee.check(timeRatio <= MAX_TIME_RATIO && bytesRatio <= MAX_BYTES_RATIO, 'efficient', detail);
}

/** A fault may make calls fail, and may cost each member its lock once. A second attempt at the transfer must succeed. */
async function interrupt(
  room: UplinkRoom,
  transfer: BulkTransfer,
  fault: Fault,
  bystanders: readonly Bystander[],
): Promise<void> {
  const { referee } = room;
  const { name, tab } = room.pick(room.members);
  const running = transfer.run().catch(async (error: unknown) => {
    if (!(error instanceof ClusterError)) throw error;
    referee.note('transfer repeated', error.message);
    await room.sleep(AFTERMATH_MS);
    await transfer.run();
  });
  await room.sleep(room.draw([0, 12_000]));
  for (const bystander of bystanders) bystander.expectsCalm = false;
  referee.note('fault', `${fault} of ${name}`);
  if (fault === 'gap') tab.browser.stalledUntil = room.now + room.draw([1000, 5000]);
  else if (fault === 'reset') room.network.links.reset(tab.page);
  else tab.worker?.replica?.driver.campaign();
  await Promise.all([running, room.sleep(AFTERMATH_MS)]);
  await checkRows(room, transfer.rows);
  await room.until(() => bystanders.every(({ holdsLock }) => holdsLock));
  for (const { member, lostLocks } of bystanders)
    referee.check(lostLocks <= 1, 'regained', `${member.name} loses its lock ${lostLocks} times`);
}
