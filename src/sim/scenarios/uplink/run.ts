import { ClusterError } from '../../../library/index.ts';
import type { RunResult, SeedOptions } from '../../invariants/result.ts';
import { bytesPerMs } from '../../platform/device/uplink.ts';
import { checkIdleTabs, type IdleTab } from '../../workload/idle-tabs.ts';
import { AFTERMATH_MS } from '../../workload/referee.ts';
import { Bystander } from './bystander.ts';
import { UplinkRoom } from './room.ts';
import { hasRows, TRANSFERS, type BulkTransfer } from './transfers.ts';

const LIMIT_MS = 600_000;
/** The time for the members to take their locks, and for their bandwidth estimates to adapt to the slow uplinks. */
const WARM_UP_MS = 10_000;
/** How long to measure the background traffic, so that it can be excluded from the transfer's traffic. */
const BASELINE_MS = 4000;
/** The limits on a transfer, as multiples of its ideal duration on the uplink and of its payload size. */
const MAX_TIME_RATIO = 2;
const MAX_BYTES_RATIO = 1.4;
const IDLE: IdleTab = { pageTimers: 3, listeners: 3, sockets: 1, workerTimers: 6 };

const KINDS = Object.keys(TRANSFERS) as (keyof typeof TRANSFERS)[];
const FAULTS = ['gap', 'reset', 'election'] as const;
type Fault = (typeof FAULTS)[number];

export const MUST_HAPPEN_ON_UPLINKS = [
  ...KINDS,
  ...FAULTS,
  'direct',
  'relayed',
  'leader writes',
  'follower writes',
];

/** Runs one bulk transfer over slow lines, while all members do their ordinary work. In some seeds, a fault interrupts it. */
export async function runUplink({ seed, nodes, mutant, narrate }: SeedOptions): Promise<RunResult> {
  const room = new UplinkRoom(seed, nodes, narrate);
  const { referee, members } = room;
  const kind = room.pick(KINDS);
  const fault = room.chance(0.3) ? room.pick(FAULTS) : null;
  const play = async (): Promise<void> => {
    await room.form();
    const transfer = await TRANSFERS[kind](room);
    const bystanders = members.map((member) => new Bystander(room, member));
    await room.sleep(WARM_UP_MS);
    room.limitUplinks();
    referee.note(kind, `${transfer.payloadBytes} bytes`);
    await (fault === null ? measure(room, transfer) : interrupt(room, transfer, fault, bystanders));
    await Promise.all(bystanders.map((bystander) => bystander.stop()));
    await checkIdleTabs(referee, room.network, members, IDLE);
    await room.restartAll();
    await checkRows(room, transfer);
  };
  await referee.play(play, mutant, LIMIT_MS);
  return referee.resultOf({
    seed,
    elections: room.term - 1,
    committed: Math.max(...members.map(({ tab }) => tab.worker?.replica?.raft.commitIndex ?? 0)),
    faults: new Map(fault === null ? [] : [[fault, 1]]),
  });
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
  await checkRows(room, transfer);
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
  await checkRows(room, transfer);
  await room.until(() => bystanders.every(({ holdsLock }) => holdsLock));
  for (const { member, lostLocks } of bystanders)
    referee.check(lostLocks <= 1, 'regained', `${member.name} loses its lock ${lostLocks} times`);
}

/** Checks that each member has all rows. It first makes a linearizable read in each, to wait for it to catch up. */
async function checkRows({ members, referee }: UplinkRoom, { rows }: BulkTransfer): Promise<void> {
  await Promise.all(members.map(({ cluster }) => cluster.get('row/0', { timeoutMs: LIMIT_MS })));
  for (const member of members) referee.check(hasRows(member, rows), 'intact', `${member.name} lacks rows`);
}
