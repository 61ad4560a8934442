import { FIRST_CLUSTER_VERSION } from '../common/cluster-version.ts';
import { IntegerMap } from '../common/integer-map.ts';
import { RaftLog } from './log.ts';
import type { Profile } from './profiles.ts';
import type { Rules } from './rules.ts';
import type { Leadership, Raft } from './state.ts';

type Fields = Record<string, unknown>;

/**
 * The whole state of a `Raft` between two steps, as plain data. Mutable state is copied, and immutable data is shared.
 * Saved recordings contain images, so an image's field names must never change.
 */
export type RaftImage = Readonly<Fields> & { readonly log: ReturnType<RaftLog['image']> };

/** Each pair is the path of a field in an image, and its path in a `Raft`. All other fields have the same path in both. */
const PATHS = [
  ['incoming.parts', 'incoming.chunks'],
  ['reads.underWay', 'reads.inFlight'],
  ['options.pieceBytes', 'options.chunkBytes'],
  ['options.isPlacedByDriver', 'options.driverPlacesVotes'],
  ['options.commitsOnAnswers', 'options.commitsOnResponses'],
  ['levels', 'versions.history'],
  ['memberLevels', 'versions.ofMembers'],
  ['batchReaders', 'versions.batchReaders'],
  ['wantedIndex', 'delivered.wantedIndex'],
  ['suppliers', 'observers.suppliers'],
  ['parent', 'observers.parent'],
  ['children', 'observers.children'],
  ['votes', 'election.votes'],
  ['hurry', 'election.early'],
  ['timeoutTicks', 'election.timeoutRange'],
  ['electionElapsedTicks', 'election.elapsedTicks'],
  ['electionTimeoutTicks', 'election.timeoutTicks'],
  ['leaderHeardAtTick', 'election.leaderHeardAtTick'],
  ['removed', 'membership.isRemoved'],
  ['joinRefusal', 'membership.joinRejection'],
  ['linked', 'membership.linked'],
  ['deliveredIndex', 'delivered.index'],
  ['deliveredBytes', 'delivered.bytes'],
  ['deliveredTimeMs', 'delivered.timeMs'],
  ['snapshotUnderWay', 'snapshots.inFlight'],
  ['isSnapshotWanted', 'snapshots.isWanted'],
  ['failedSnapshotIndex', 'snapshots.failedIndex'],
  ['incoming', 'snapshots.incoming'],
  ['isDiskShort', 'disk.isShort'],
  ['durableIndex', 'disk.durableIndex'],
  ['lastSequence', 'disk.lastSequence'],
  ['durableSequence', 'disk.durableSequence'],
  ['termSequence', 'disk.termSequence'],
  ['snapshotSequence', 'disk.snapshotSequence'],
  ['writes', 'disk.writes'],
  ['writtenHardState', 'disk.writtenHardState'],
  ['unwrittenFrom', 'unwritten.from'],
  ['unwrittenSnapshot', 'unwritten.snapshot'],
  ['compactTo', 'unwritten.compactTo'],
  ['removeFrom', 'unwritten.removeFrom'],
] as const;

/** The properties of a `Raft` that only group other fields. In an image, those fields are at the top level. */
const GROUPS = [
  'versions',
  'observers',
  'election',
  'membership',
  'delivered',
  'snapshots',
  'disk',
  'unwritten',
];

export function raftImage(raft: Raft): RaftImage {
  return { ...imageWithoutLog(raft), log: raft.log.image() };
}

export function imageWithoutLog(raft: Raft): Fields {
  const image = copied({ ...raft, rules: null, log: null }) as Fields;
  for (const [inImage, inRaft] of PATHS.toReversed()) move(image, inRaft, inImage);
  for (const name of ['rules', 'log', ...GROUPS]) Reflect.deleteProperty(image, name);
  return image;
}

/** Defaults for the fields that are missing from the images of earlier releases. */
const missing = ({ electionTimeoutTicks }: Raft['options']): Fields => ({
  levels: [],
  memberLevels: new Map(),
  suppliers: new Set(),
  batchReaders: new Set(),
  wantedIndex: 0,
  parent: null,
  children: new Map(),
  failedSnapshotIndex: 0,
  snapshotSequence: 0,
  hurry: null,
  offer: null,
  timeoutTicks: electionTimeoutTicks,
});
const missingOfLeader = (): Partial<Leadership> => ({
  heldReads: new Map(),
  unoffered: new Map(),
  offeredIndex: 0,
  offerRounds: 0,
});

/**
 * In images up to release 0.8.0, `driverPlacesVotes` also stands for these options. Never add one, or those recordings
 * would replay with a protocol that they did not run.
 */
const IMPLIED_BY_PLACED_VOTES: Profile = {
  soleVoterSkipsJoint: true,
  hurriesVoterChanges: true,
  successorsNeedLog: true,
  handsOverOnStepDown: true,
  votersAskToRejoin: true,
  forgetsSilentLeader: true,
};

/** Creates a `Raft` that continues from the image. */
export function raftOf({ log, ...rest }: RaftImage, rules: Rules): Raft {
  const fields = { ...missing(rest['options'] as Raft['options']), ...(copied(rest) as Fields) };
  for (const group of GROUPS) fields[group] = {};
  for (const [inImage, inRaft] of PATHS) move(fields, inImage, inRaft);
  const raft = fields as unknown as Raft;
  const level = (raft.options as Partial<Raft['options']>).level ?? FIRST_CLUSTER_VERSION;
  const implied = raft.options.driverPlacesVotes && IMPLIED_BY_PLACED_VOTES;
  return {
    ...raft,
    leadership: raft.leadership && { ...missingOfLeader(), ...raft.leadership },
    options: { ...implied, ...raft.options, level },
    rules,
    log: new RaftLog(log.entries, log.base, rules.uncompressedLength),
  };
}

/** Moves a field, if it exists, from one path to another. A path has the form `name` or `group.name`. */
function move(root: Fields, from: string, to: string): void {
  const [source, oldName] = placeOf(root, from);
  const [target, newName] = placeOf(root, to);
  if (source === null || target === null || !(oldName in source)) return;
  target[newName] = source[oldName];
  Reflect.deleteProperty(source, oldName);
}

function placeOf(root: Fields, path: string): [owner: Fields | null, name: string] {
  const [first = '', second] = path.split('.');
  return second === undefined ? [root, first] : [root[first] as Fields | null, second];
}

/** Makes a deep copy. Byte arrays are shared, because they are never modified. */
function copied(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(copied);
  if (value instanceof Map) return new Map([...value].map(([key, held]) => [key, copied(held)]));
  if (value instanceof IntegerMap)
    return new IntegerMap([...value].map(([key, held]) => [key, copied(held)]));
  if (value instanceof Set) return new Set(value);
  return Object.fromEntries(Object.entries(value).map(([key, held]) => [key, copied(held)]));
}
