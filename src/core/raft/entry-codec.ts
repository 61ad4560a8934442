import { unreachable } from '../common/assert.ts';
import { DecodeError, encoded, Reader, type Writer } from '../common/bytes.ts';
import type { MemberId } from '../common/ids.ts';
import { FIRST_CLUSTER_VERSION, UNKNOWN_CLUSTER_VERSION } from '../common/cluster-version.ts';
import {
  MAX_COMMAND_BYTES,
  MAX_MEMBERS,
  type Configuration,
  type LogEntry,
  type Member,
  type Payload,
  type SnapshotMetadata,
} from './log-entry.ts';

/** Limits for data from a peer or a disk. */
const MAX_NAME_BYTES = 64;
const MAX_ENTRIES = 1_000_000;

const PAYLOAD_TAGS = { noop: 0, command: 1, configuration: 2, level: 3 } as const;

export function writeMemberId(writer: Writer, id: MemberId): void {
  writer.text(id);
}

export function readMemberId(reader: Reader): MemberId {
  const text = reader.text(64);
  if (!/^[A-Za-z0-9_-]{16,64}$/.test(text))
    throw new DecodeError('a member id must have 16 to 64 characters of A-Z a-z 0-9 _ -');
  return text as MemberId;
}

function writeMembers(writer: Writer, members: readonly Member[]): void {
  writer.integer(members.length);
  for (const { id, name, kind } of members) {
    writeMemberId(writer, id);
    writer.text(name);
    writer.bool(kind === 'voter');
  }
}

function readMembers(reader: Reader): Member[] {
  const members: Member[] = [];
  for (let left = reader.count(MAX_MEMBERS); left > 0; left -= 1) {
    const id = readMemberId(reader);
    const name = reader.text(MAX_NAME_BYTES);
    members.push({ id, name, kind: reader.bool() ? 'voter' : 'learner' });
  }
  if (new Set(members.map(({ id }) => id)).size < members.length)
    throw new DecodeError('a member is listed twice');
  return members;
}

function writeConfiguration(writer: Writer, { members, outgoing, namesAssigned }: Configuration): void {
  writer.integer(namesAssigned);
  writeMembers(writer, members);
  writer.bool(outgoing !== null);
  if (outgoing !== null) writeMembers(writer, outgoing);
}

function readConfiguration(reader: Reader): Configuration {
  const namesAssigned = reader.integer();
  const members = readMembers(reader);
  return { members, outgoing: reader.bool() ? readMembers(reader) : null, namesAssigned };
}

export function writeSnapshotMetadata(writer: Writer, metadata: SnapshotMetadata): void {
  writer.integer(metadata.index);
  writer.integer(metadata.term);
  writer.integer(metadata.timeMs);
  writer.integer(metadata.configurationIndex);
  writeConfiguration(writer, metadata.configuration);
  writer.integer(metadata.bytes);
  writer.integer(metadata.checksum);
}

export function readSnapshotMetadata(reader: Reader): SnapshotMetadata {
  const index = reader.integer();
  const term = reader.integer();
  const timeMs = reader.integer();
  const configurationIndex = reader.integer();
  const configuration = readConfiguration(reader);
  const bytes = reader.integer();
  const checksum = reader.integer();
  if (index === 0 || configurationIndex > index || bytes === 0)
    throw new DecodeError('the snapshot metadata is invalid');
  return { index, term, timeMs, configuration, configurationIndex, bytes, checksum };
}

/** Encodes snapshot metadata for a store that keeps it separately from the data. */
export function encodeSnapshotMetadata(metadata: SnapshotMetadata): Uint8Array<ArrayBuffer> {
  return encoded((writer) => writeSnapshotMetadata(writer, metadata));
}

/** Throws `DecodeError`. */
export function decodeSnapshotMetadata(bytes: Uint8Array): SnapshotMetadata {
  const reader = new Reader(bytes);
  const metadata = readSnapshotMetadata(reader);
  reader.end();
  return metadata;
}

function writePayload(writer: Writer, payload: Payload): void {
  writer.byte(PAYLOAD_TAGS[payload.kind]);
  switch (payload.kind) {
    case 'noop':
      return;
    case 'command':
      writer.integer(payload.timeMs);
      writer.bytes(payload.command);
      return;
    case 'configuration':
      writeConfiguration(writer, payload.configuration);
      return;
    case 'level':
      writer.integer(payload.level);
      return;
    default:
      unreachable(payload);
  }
}

/**
 * Reads an entry's payload. An unknown kind is returned as an upgrade to a cluster version that this release does not
 * support. The length of such a payload is unknown, so the rest of the input is skipped.
 */
function readPayload(reader: Reader): Payload {
  const tag = reader.byte();
  switch (tag) {
    case PAYLOAD_TAGS.noop:
      return { kind: 'noop' };
    case PAYLOAD_TAGS.command:
      return { kind: 'command', timeMs: reader.integer(), command: reader.bytes(MAX_COMMAND_BYTES) };
    case PAYLOAD_TAGS.configuration:
      return { kind: 'configuration', configuration: readConfiguration(reader) };
    case PAYLOAD_TAGS.level: {
      const clusterVersion = reader.integer();
      if (clusterVersion <= FIRST_CLUSTER_VERSION) throw new DecodeError('an entry has an invalid level');
      return { kind: 'level', level: clusterVersion };
    }
    default:
      reader.skipRest();
      return { kind: 'level', level: UNKNOWN_CLUSTER_VERSION };
  }
}

/** A run (a sequence of consecutive entries) and its encoded bytes, which may be a view of a larger buffer. */
interface EncodedRun {
  readonly entries: readonly LogEntry[];
  readonly bytes: Uint8Array;
}

/**
 * Caches the run that was last encoded or decoded, because its bytes are soon needed again: a leader both stores and
 * sends a run, and a follower stores the run that it received. Entries are immutable, so they are compared by identity.
 * All of them must be compared, because a peer link may replace individual entries (`transport/preloads.ts`).
 */
let newest: EncodedRun | null = null;

/** Runs with a larger average entry size are not cached, because encoding them is as cheap as copying them. */
const MAX_KEPT_ENTRY_BYTES = 1024;

function remember(entries: readonly LogEntry[], bytes: Uint8Array): void {
  newest = { entries: entries.slice(), bytes };
}

/** Writes a contiguous run: the first index once, then the term and payload of each entry. */
export function writeEntries(writer: Writer, entries: readonly LogEntry[]): void {
  if (
    newest?.entries.length === entries.length &&
    newest.entries.every((entry, at) => entry === entries[at])
  ) {
    writer.raw(newest.bytes);
    return;
  }
  const begin = writer.length;
  writeRun(writer, entries);
  const bytes = writer.view().subarray(begin);
  if (bytes.length < MAX_KEPT_ENTRY_BYTES * entries.length) remember(entries, bytes.slice());
}

function writeRun(writer: Writer, entries: readonly LogEntry[]): void {
  writer.integer(entries.length);
  writer.integer(entries[0]?.index ?? 0);
  entries.forEach(({ term, payload }) => {
    writer.integer(term);
    writePayload(writer, payload);
  });
}

/** Whether the payload has a kind that this release does not know. `readEntries` stops after the first such entry. */
export function isUnknown(payload: Payload | undefined): boolean {
  return payload?.kind === 'level' && payload.level === UNKNOWN_CLUSTER_VERSION;
}

export function readEntries(reader: Reader): LogEntry[] {
  const begin = reader.position;
  const count = reader.count(MAX_ENTRIES);
  const first = reader.integer();
  if (count > 0 && first === 0) throw new DecodeError('an entry has index 0');
  if (count === 0 && first !== 0) throw new DecodeError('an empty run of entries has an index');
  if (first + count > Number.MAX_SAFE_INTEGER) throw new DecodeError('an index is too large');
  const entries: LogEntry[] = [];
  for (let index = first; index < first + count; index += 1) {
    const term = reader.integer();
    if (term < (entries.at(-1)?.term ?? 1))
      throw new DecodeError('an entry has term 0, or a lower term than the entry before it');
    const payload = readPayload(reader);
    entries.push({ index, term, payload });
    if (isUnknown(payload)) return entries;
  }
  if (count > 0) remember(entries, reader.since(begin));
  return entries;
}

/** Encodes entries into a new buffer of the exact size, because storing a view would copy its whole backing buffer. */
export function encodeEntries(entries: readonly LogEntry[]): Uint8Array<ArrayBuffer> {
  return encoded((writer) => writeEntries(writer, entries));
}

/** Throws `DecodeError`. The commands are views of `bytes`. */
export function decodeEntries(bytes: Uint8Array): LogEntry[] {
  const reader = new Reader(bytes);
  const entries = readEntries(reader);
  reader.end();
  return entries;
}
