import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { bytesPerMs } from '../../../../src/rooms/simulated-browser/device/uplink.ts';
import { LIMIT_MS, type UplinkMember, type UplinkRoom } from './room.ts';

/** The range of a transfer's ideal duration on the leader's uplink. It exceeds both a lease and the default timeout. */
const LINE_MS = [12_000, 18_000] as const;
/** The minimum number of progress updates during a long download. */
const PROGRESS_STEPS = 3;
const HISTORY_BYTES = 256 * 1024;
/** For sustained writes, the time that the line needs for one value, and for all values in flight. */
const VALUE_MS = [10, 50, 500];
const IN_FLIGHT_MS = 1000;

export type Rows = readonly { readonly put: string; readonly value: string }[];

export interface BulkTransfer {
  /** The rows that each member must have afterwards. */
  readonly rows: Rows;
  /** The payload that must cross the leader's uplink, summed over all receivers. */
  readonly payloadBytes: number;
  /** The time to upload the rows from the writer to the leader, before the leader can replicate them. */
  readonly uploadMs?: number;
  /** The members whose own calls wait behind the transfer. */
  readonly writers?: readonly UplinkMember[];
  run(): Promise<unknown>;
}

/** Each function prepares a transfer while the lines are still fast. */
export const TRANSFERS = {
  import: (room) => byOneWriter(room, 1000, importRows),
  burst: (room) => byOneWriter(room, 4000, putRows),
  'large-transaction': (room) => {
    const writer = room.pick(room.members);
    const transfer = byOneWriter(room, 65_536, (cluster, rows) => cluster.transact({ then: rows }), writer);
    if (writer.tab.browser.sharesSiteWith(room.leader.tab.browser)) return transfer;
    return { ...transfer, uploadMs: bytesOf(transfer.rows) / bytesPerMs(room.line.mbps) };
  },
  'imports-of-all': (room) => {
    const { members, copies } = room;
    const rows = drawRows(room, 1000, copies);
    const shareOf = (at: number): Rows => rows.filter((_, row) => row % members.length === at);
    return {
      rows,
      payloadBytes: copies * bytesOf(rows),
      writers: members,
      run: () => Promise.all(members.map(({ cluster }, at) => importRows(cluster, shareOf(at)))),
    };
  },
  newcomer: async (room) => {
    const rows = drawRows(room, 4000, 1);
    await putRows(room.leader.cluster, rows);
    return {
      rows,
      payloadBytes: downloadBytes(room, rows),
      run: async () => download(room, await room.join(), rows),
    };
  },
  'returning-member': async (room) => {
    const { tab, cluster } = await room.join();
    await cluster.ready();
    await cluster.close();
    room.members.pop();
    const rows = drawRows(room, 4000, 1);
    await putRows(room.leader.cluster, rows);
    return {
      rows,
      payloadBytes: downloadBytes(room, rows),
      run: async () => download(room, await room.join(tab), rows),
    };
  },
  sustained: (room) => {
    const valueBytes = Math.min(65_536, Math.floor(room.pick(VALUE_MS) * bytesPerMs(room.line.mbps)));
    // A sole voter's writes need no round trip, so one loop is enough to exceed the line's rate.
    const loops = room.hasSoleVoter ? 1 : Math.ceil((IN_FLIGHT_MS * bytesPerMs(room.line.mbps)) / valueBytes);
    return byOneWriter(room, valueBytes, (cluster, rows) => importRows(cluster, rows, loops, 1), room.leader);
  },
} satisfies Record<string, (room: UplinkRoom) => BulkTransfer | Promise<BulkTransfer>>;

function byOneWriter(
  room: UplinkRoom,
  valueBytes: number,
  write: (cluster: Cluster, rows: Rows) => Promise<unknown>,
  writer = room.pick(room.members),
): BulkTransfer {
  const { cluster, name } = writer;
  const { copies } = room;
  const rows = drawRows(room, valueBytes, copies);
  room.referee.note(`${cluster.status.role} writes`, name);
  return { rows, payloadBytes: copies * bytesOf(rows), writers: [writer], run: () => write(cluster, rows) };
}

export function drawRows(room: UplinkRoom, valueBytes: number, copies: number): Rows {
  const { transactionInstructions, valueBytes: maxValueBytes } = room.network.options.config.limits;
  const lineBytes = room.draw(LINE_MS) * bytesPerMs(room.line.mbps);
  const bytes = Math.min(lineBytes / copies, transactionInstructions * maxValueBytes);
  return Array.from({ length: Math.floor(bytes / valueBytes) }, (_, at) => ({
    put: `row/${at}`,
    value: room.noise(valueBytes),
  }));
}

/** The expected size of a download. A snapshot also includes the recent changes that watches need. */
function downloadBytes(room: UplinkRoom, rows: Rows): number {
  const { snapshotEntries } = room.network.options.config.limits;
  return bytesOf(rows) + (rows.length >= snapshotEntries ? HISTORY_BYTES : 0);
}

function bytesOf(rows: Rows): number {
  return rows.reduce((sum, { put, value }) => sum + put.length + value.length, 0);
}

/** Writes the rows in concurrent loops, each of which awaits one transaction at a time. */
async function importRows(cluster: Cluster, rows: Rows, loops = 4, perTransaction = 90): Promise<void> {
  const left = [...rows];
  const writeAll = async (): Promise<void> => {
    while (left.length > 0) await cluster.transact({ then: left.splice(0, perTransaction) });
  };
  await Promise.all(Array.from({ length: loops }, writeAll));
}

function putRows(cluster: Cluster, rows: Rows): Promise<unknown> {
  return Promise.all(rows.map(({ put, value }) => cluster.put(put, value)));
}

/** Checks that each member has all rows. It first makes a linearizable read in each, to wait for it to catch up. */
export async function checkRows({ members, referee }: UplinkRoom, rows: Rows): Promise<void> {
  await Promise.all(members.map(({ cluster }) => cluster.get('row/0', { timeoutMs: LIMIT_MS })));
  for (const member of members) referee.check(hasRows(member, rows), 'intact', `${member.name} lacks rows`);
}

function hasRows({ tab }: UplinkMember, rows: Rows): boolean {
  const values = tab.worker?.replica?.values;
  return rows.findLast(({ put, value }) => values?.get(put) !== value) === undefined;
}

async function download(room: UplinkRoom, member: UplinkMember, rows: Rows): Promise<void> {
  const { cluster, name } = member;
  const steps = new Set<string>();
  cluster.addEventListener('change', () => {
    for (const shown of cluster.status.message?.match(/\d.* MB/) ?? []) steps.add(shown);
  });
  await room.until(() => hasRows(member, rows));
  const detail = `the status of ${name} shows ${steps.size} steps of its download`;
  room.referee.check(steps.size >= PROGRESS_STEPS, 'explained', detail);
}
