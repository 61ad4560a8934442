import { encodeTransaction } from '../../../../core/kv/instruction.ts';
import { KeyValueMachine } from '../../../../core/kv/machine.ts';
import { GUESTS, RESERVED, TRANSIENT } from '../../../../core/kv/reserved.ts';
import { ANCESTORS_KEY, ORIGIN_KEY, RESTORED_AT_KEY, tombstoneKeyOf } from '../../contract/room-keys.ts';
import { CLUSTER_VERSION } from '../../../../core/common/cluster-version.ts';
import { crc32 } from '../../../../core/raft/checksum.ts';
import { MAX_STATE_BYTES } from '../../../../core/raft/log-entry.ts';
import { SessionMachine } from '../../../../core/session/machine.ts';
import { checkKey, checkValue } from '../../../../shared/base/text-checks.ts';
import { UNDECODABLE } from '../../../../shared/text/decode.ts';
import { LineSplitter } from '../../../../shared/text/lines.ts';
import { REVISION_GAP } from '../../contract/fingerprint.ts';
import type { RestoreOptions, RoomConfig } from '../../contract/room-contract.ts';
import { type BootstrapState, BackupError } from '../../../../node/replica/bootstrap-state.ts';
import type { Backup } from '../../../../node/contract/contract.ts';
import {
  applyRevocations,
  applyUpdates,
  checkInvitations,
  checksumOfInvitations,
} from './backup-invitations.ts';
import type { Capture } from '../../../../node/operations/node-operations.ts';
import type { WorkerPlatform } from '../../../../node/platform/platform.ts';

/** Writes and reads backups. docs/library-reference.md describes the format. */

const FORMAT = 'tabraft-backup';
const VERSION = 1;
/**
 * The format version of backups with invitations. Earlier releases must reject it, because they would serve guests
 * without first looking for the original cluster.
 */
const VERSION_WITH_INVITATIONS = 2;
/** Files are written and read in chunks of about this size. */
const CHUNK_SIZE = 1024 * 1024;
/** An upper bound on the prefix that reserved keys add to an app-supplied string, such as a timer's id. */
const RESERVED_PREFIX_BYTES = 64;
/**
 * The size limit for restored data. It exceeds `MAX_STATE_BYTES`, so that the backup of an overfull cluster can be
 * restored. Concurrent writes from followers can overfill a cluster by an eighth, and writes that are not yet applied
 * by a little more (`size-limit.ts`).
 */
const MAX_RESTORED_BYTES = (MAX_STATE_BYTES * 4) / 3;
/**
 * The revision in a backup's header is ignored unless it is below this limit, so that the restored room's revisions
 * stay safe integers.
 */
const MAX_REVISION = 2 ** 44;

/** Writes a captured state as a backup. The node keeps running meanwhile. */
export async function writeBackup(
  { revision, view, roomId }: Capture & { readonly roomId?: string },
  app: string,
  inShortTasks: WorkerPlatform['inShortTasks'],
  withInvitations = false,
): Promise<Blob> {
  const lineOf = (record: object): string => `${JSON.stringify(record)}\n`;
  const chunks: Blob[] = [];
  const invitations: { key: string; value: string; created: number }[] = [];
  const version = withInvitations ? VERSION_WITH_INVITATIONS : VERSION;
  let text = lineOf({ format: FORMAT, version, app, roomId, revision });
  let keys = 0;
  await inShortTasks(view.items(), ([key, read]) => {
    const { value, owner, created } = read();
    if (withInvitations && key.startsWith(GUESTS) && key !== ORIGIN_KEY)
      invitations.push({ key, value, created });
    if (owner !== 0 || key.startsWith(TRANSIENT)) return;
    keys += 1;
    text += lineOf({ key, value });
    if (text.length < CHUNK_SIZE) return;
    chunks.push(new Blob([text]));
    text = '';
  });
  invitations.sort((one, other) => one.created - other.created);
  const oldestFirst = new Map(invitations.map(({ key, value }) => [key, value]));
  for (const [key, value] of oldestFirst) text += lineOf({ key, value });
  const checksum = withInvitations ? checksumOfInvitations(oldestFirst) : undefined;
  text += lineOf({ end: true, keys: keys + oldestFirst.size, checksum });
  return new Blob([...chunks, text], { type: 'application/x-ndjson' });
}

/**
 * Parses a backup into a new room's initial state, in which all the app's keys have revision 1. Throws a `BackupError`
 * if the file is invalid.
 */
export async function readBackup(
  { file, app, ...options }: Backup & RestoreOptions,
  config: RoomConfig,
  createId: () => string,
): Promise<BootstrapState> {
  const reader = new BackupReader(app, config);
  await readRecords(file, (record) => reader.take(record));
  return reader.finish(createId, options);
}

type BackupRecord = Partial<Record<string, unknown>>;

/** Builds a state from the records of a backup. */
class BackupReader {
  readonly #values = new KeyValueMachine();
  readonly #machine = new SessionMachine(this.#values);
  /** The invitation data (the keys under `GUESTS`), buffered until `finish` adds it to the state. */
  readonly #invitations = new Map<string, string>();
  #invitationChars = 0;
  #hasInvitations = false;
  #exportedRevision = 0;
  #stage: 'header' | 'keys' | 'end' = 'header';

  constructor(
    private readonly app: string,
    private readonly config: RoomConfig,
  ) {
    this.#machine.upgrade(CLUSTER_VERSION, 1);
    this.#machine.voting = config.voting;
  }

  /** Processes the next record. Returns an error message, or null if the record is valid. */
  take(record: BackupRecord): string | null {
    if (this.#stage === 'end') return 'there is more after the last line';
    if (this.#stage === 'header') return this.#takeHeader(record);
    return record['end'] === true ? this.#takeEnd(record) : this.#takeKey(record);
  }

  finish(createId: () => string, options: RestoreOptions): BootstrapState {
    const { revocations = [], updates = [], restoredAt = 1 } = options;
    if (this.#stage !== 'end') throw rejection(this.#stage === 'header' ? 'it is empty' : TRUNCATED);
    const revoked = applyRevocations(this.#invitations, revocations);
    applyUpdates(this.#invitations, updates);
    const origin = createId();
    let revision = 1;
    if (this.#invitations.size > 0) {
      this.#set(ORIGIN_KEY, origin, revision);
      this.#set(RESTORED_AT_KEY, String(restoredAt), revision);
    }
    for (const key of revoked) this.#set(tombstoneKeyOf(key), '1', revision);
    // Give each invitation its own revision, because invitations are listed in revision order.
    for (const [key, value] of this.#invitations) {
      revision += 1;
      this.#set(key, value, revision);
    }
    const index = firstIndexAfter(this.#exportedRevision, origin);
    this.#values.skipTo(index);
    return { index, term: 1, timeMs: 0, data: this.#machine.snapshot(), registers: [] };
  }

  #takeHeader({ format, version, app, revision }: BackupRecord): string | null {
    if (typeof revision === 'number' && revision > 0 && revision < MAX_REVISION)
      this.#exportedRevision = revision;
    this.#stage = 'keys';
    this.#hasInvitations = version === VERSION_WITH_INVITATIONS;
    if (format !== FORMAT) return 'it is not a tabraft backup';
    if (version !== VERSION && !this.#hasInvitations)
      return `it has version ${String(version)}, and this release reads versions ${VERSION} and ${VERSION_WITH_INVITATIONS}`;
    return app === this.app ? null : `it is a backup of the app "${String(app)}"`;
  }

  #takeKey({ key, value }: BackupRecord): string | null {
    const { limits } = this.config;
    const isReserved = typeof key === 'string' && key.startsWith(RESERVED);
    const problem =
      checkKey(key, limits.keyBytes + (isReserved ? RESERVED_PREFIX_BYTES : 0)) ??
      (typeof value === 'string' ? checkValue(value, limits.valueBytes) : 'value: expected a string');
    return problem ?? this.#add(key as string, value as string);
  }

  #add(key: string, value: string): string | null {
    if (this.#values.get(key) !== null || this.#invitations.has(key)) return `the key "${key}" comes twice`;
    if (key === ANCESTORS_KEY) return 'a backup cannot name earlier rooms';
    if (key.startsWith(GUESTS)) {
      if (!this.#hasInvitations) return `a backup of version ${VERSION} cannot have invitations`;
      this.#invitations.set(key, value);
      this.#invitationChars += key.length + value.length;
    } else {
      this.#set(key, value, 1);
    }
    const bytes = this.#values.bytes + this.#invitationChars;
    return bytes > MAX_RESTORED_BYTES ? 'it is larger than a cluster may be' : null;
  }

  #takeEnd({ keys, checksum }: BackupRecord): string | null {
    this.#stage = 'end';
    const count = this.#values.size + this.#invitations.size;
    if (keys !== count) return `it should have ${String(keys)} keys, and has ${count}`;
    const problem = this.#hasInvitations ? checkInvitations(this.#invitations, checksum) : null;
    // Throw instead of returning the problem, because the caller would add a misleading line number.
    if (problem !== null) throw rejection(`its invitations are damaged: ${problem}`);
    return null;
  }

  #set(key: string, val: string, revision: number): void {
    const at = { clusterVersion: CLUSTER_VERSION, revision, hasSession: () => false };
    this.#values.apply(encodeTransaction([{ op: 'SET', key, val }]), at);
  }
}

/**
 * Chooses a restored room's first log index so that its revisions do not overlap those of related rooms. A watch can
 * then detect that it was given a revision from another room. The gap skips the original room's revisions, and the
 * random offset separates rooms restored from the same original.
 */
function firstIndexAfter(exportedRevision: number, randomId: string): number {
  const offset = crc32(new TextEncoder().encode(randomId)) % (REVISION_GAP / 2);
  return (Math.ceil(exportedRevision / REVISION_GAP) + 1) * REVISION_GAP + offset;
}

const TRUNCATED = 'it is truncated';

function rejection(problem: string): BackupError {
  return new BackupError(`The backup cannot be restored: ${problem}.`);
}

/**
 * Calls `take` for each record of a file that has one JSON object per line, or is one JSON array. Throws a
 * `BackupError` as soon as `take` returns an error message.
 */
async function readRecords(file: Blob, take: (record: object) => string | null): Promise<void> {
  const splitter = new LineSplitter();
  // A backup can be longer than the longest string, so it is decoded in chunks.
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let number = 0;
  let count = 0;
  const add = (record: unknown, place: string): void => {
    count += 1;
    const problem = take(Object(record) as object);
    if (problem !== null) throw rejection(count === 1 ? problem : `${place}: ${problem}`);
  };
  /** The buffered contents of a file that is one JSON array. Null if the file has one object per line. */
  let array: string[] | null = null;
  for (let offset = 0; offset < file.size; offset += CHUNK_SIZE) {
    const isLast = offset + CHUNK_SIZE >= file.size;
    const bytes = new Uint8Array(await file.slice(offset, offset + CHUNK_SIZE).arrayBuffer());
    let text: string;
    try {
      // A last character that is cut off is reported below, as a truncated file.
      text = decoder.decode(bytes, { stream: true });
    } catch {
      throw rejection(UNDECODABLE);
    }
    // UTF-16 without a byte-order mark can be valid UTF-8, but JSON has no NUL characters.
    if (offset === 0 && text.slice(0, 2).includes('\0')) throw rejection(UNDECODABLE);
    if (offset === 0 && text.trimStart().startsWith('[')) array = [];
    if (array?.push(text)) continue;
    const lines = splitter.split(text, isLast);
    for (const [at, line] of lines.entries()) {
      number += 1;
      if (line.trim() === '') continue;
      const record = parsed(line);
      if (record === undefined && count > 0)
        throw rejection(isLast && at === lines.length - 1 ? TRUNCATED : `line ${number}: it is not JSON`);
      add(record, `line ${number}`);
    }
  }
  if (array === null) return;
  const records = parsed(array.join('')) as unknown[] | undefined;
  if (records === undefined) throw rejection('it is truncated or not JSON');
  for (const [at, record] of records.entries()) add(record, `element ${at + 1}`);
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
