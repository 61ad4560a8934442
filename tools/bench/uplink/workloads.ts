import { CABLE, DSL, LTE, type Line } from './line.ts';

export interface Upload {
  readonly values: number;
  readonly valueBytes: number;
  readonly perTransaction: number;
  readonly inFlight: number;
}

/** One large transfer. */
export interface Workload {
  readonly name: string;
  /** The browsers in the room before the transfer. Two browsers have a single voter. */
  readonly members: 2 | 3 | 4;
  /** Each device has such a line. */
  readonly line: Line;
  /** The line of the member that joins last, if it differs from the others. */
  readonly lastLine?: Line;
  /** A leader or follower writes the data. A newcomer joins a room that already has it. */
  readonly actor: 'leader' | 'follower' | 'newcomer';
  readonly data: Upload;
  /** The second member is in the creator's local network, and shares its uplink. */
  readonly isOffice?: true;
}

export const IMPORT: Workload = {
  name: '1 MB import on DSL',
  members: 3,
  line: DSL,
  actor: 'follower',
  data: { values: 1080, valueBytes: 1000, perTransaction: 90, inFlight: 4 },
};

export const WORKLOADS: readonly Workload[] = [
  IMPORT,
  {
    name: 'joining a 3 MB room on DSL',
    members: 3,
    line: DSL,
    actor: 'newcomer',
    data: { values: 300, valueBytes: 10_000, perTransaction: 1, inFlight: 10 },
  },
  {
    name: 'largest transaction at 3 Mbit/s',
    members: 3,
    line: LTE,
    actor: 'leader',
    data: { values: 128, valueBytes: 65_536, perTransaction: 128, inFlight: 1 },
  },
  {
    name: '2 MB between two browsers on DSL',
    members: 2,
    line: DSL,
    actor: 'leader',
    data: { values: 34, valueBytes: 60_000, perTransaction: 1, inFlight: 1 },
  },
  {
    name: '2 MB from an office on DSL',
    members: 3,
    line: DSL,
    actor: 'leader',
    data: { values: 34, valueBytes: 60_000, perTransaction: 1, inFlight: 1 },
    isOffice: true,
  },
];

/** Three voters and a learner on fast lines. The slow member's workloads differ only in the learner's line. */
export const FAST_IMPORT: Workload = {
  ...IMPORT,
  name: '1 MB import on cable',
  members: 4,
  line: CABLE,
  actor: 'leader',
};

export const SLOW_MEMBER_WORKLOADS: readonly Workload[] = [
  {
    ...FAST_IMPORT,
    name: '1 MB import with a slow phone',
    lastLine: { downMbps: 0.5, upMbps: 0.5, roundTripMs: 70, queueMs: 500 },
  },
  { ...FAST_IMPORT, name: '1 MB import with a distant member', lastLine: { ...CABLE, roundTripMs: 320 } },
];

/** The bytes of values that the leader must send over its uplink: one copy to a newcomer, or one to each remote member. */
export function payloadBytesOf({ members, actor, data, isOffice }: Workload): number {
  return data.values * data.valueBytes * (actor === 'newcomer' ? 1 : members - (isOffice ? 2 : 1));
}
