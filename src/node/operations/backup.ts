import { encodeTransaction } from '../../core/kv/instruction.ts';
import { KeyValueMachine } from '../../core/kv/machine.ts';
import { RESERVED, TRANSIENT } from '../../core/kv/reserved.ts';
import { CLUSTER_VERSION } from '../../core/common/cluster-version.ts';
import { MAX_STATE_BYTES } from '../../core/raft/log-entry.ts';
import { SessionMachine } from '../../core/session/machine.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { checkKey, checkValue } from '../../base/text-checks.ts';
import { encodingOf } from '../../text/decode.ts';
import { LineSplitter } from '../../text/lines.ts';
import type { BootstrapState } from '../replica/bootstrap-state.ts';
import type { Backup } from '../contract/contract.ts';
import type { Capture } from './node-operations.ts';
import type { WorkerPlatform } from '../platform/platform.ts';

/** Writes and reads backups. docs/library-reference.md describes the format. */

const FORMAT = 'tabraft-backup';
const VERSION = 1;
/** Files are written and read in chunks of about this size. */
const CHUNK_SIZE = 1024 * 1024;
/** The library's own keys have a prefix in front of the app's text, such as a timer's id. It is shorter than this. */
const RESERVED_PREFIX_BYTES = 64;
/**
 * A cluster can exceed its limit: by an eighth through the concurrent writes of followers, and by a little more through
 * writes that are not applied yet (`size-limit.ts`). Its backup must still open.
 */
const MAX_RESTORED_BYTES = (MAX_STATE_BYTES * 4) / 3;

/** The message says what is wrong with the file. */
export class BackupError extends Error {}

/** Writes a captured state as a backup. The node keeps running meanwhile. */
export async function writeBackup(
  { revision, view }: Capture,
  app: string,
  inShortTasks: WorkerPlatform['inShortTasks'],
): Promise<Blob> {
  const lineOf = (record: object): string => `${JSON.stringify(record)}\n`;
  const chunks: Blob[] = [];
  let text = lineOf({ format: FORMAT, version: VERSION, app, revision });
  let keys = 0;
  await inShortTasks(view.items(), ([key, read]) => {
    const { value, owner } = read();
    if (owner !== 0 || key.startsWith(TRANSIENT)) return;
    keys += 1;
    text += lineOf({ key, value });
    if (text.length < CHUNK_SIZE) return;
    chunks.push(new Blob([text]));
    text = '';
  });
  return new Blob([...chunks, text, lineOf({ end: true, keys })], { type: 'application/x-ndjson' });
}

/** Throws a `BackupError`. All keys get revision 1. */
export async function readBackup(
  { file, app }: Backup,
  { limits, voting }: NodeConfig,
): Promise<BootstrapState> {
  const values = new KeyValueMachine();
  const machine = new SessionMachine(values);
  machine.upgrade(CLUSTER_VERSION, 1);
  machine.voting = voting ?? null;
  const at = { clusterVersion: CLUSTER_VERSION, revision: 1, hasSession: () => false };
  let stage: 'header' | 'keys' | 'end' = 'header';
  const problemOf = (record: Partial<Record<string, unknown>>): string | null => {
    const { format, version, key, value, end, keys } = record;
    if (stage === 'end') return 'there is more after the last line';
    if (stage === 'header') {
      stage = 'keys';
      if (format !== FORMAT) return 'it is no backup of tabraft';
      if (version !== VERSION)
        return `it has version ${String(version)}, and this release reads version ${VERSION}`;
      return record['app'] === app ? null : `it is a backup of the app "${String(record['app'])}"`;
    }
    if (end === true) {
      stage = 'end';
      return keys === values.size ? null : `it should have ${String(keys)} keys, and has ${values.size}`;
    }
    const isReserved = typeof key === 'string' && key.startsWith(RESERVED);
    const problem =
      checkKey(key, limits.keyBytes + (isReserved ? RESERVED_PREFIX_BYTES : 0)) ??
      (typeof value === 'string' ? checkValue(value, limits.valueBytes) : 'value: expected a text');
    if (problem !== null) return problem;
    if (values.get(key as string) !== null) return `the key "${key as string}" comes twice`;
    values.apply(encodeTransaction([{ op: 'SET', key: key as string, val: value as string }]), at);
    return values.bytes > MAX_RESTORED_BYTES ? 'it is larger than a cluster may be' : null;
  };
  await readRecords(file, problemOf);
  if ((stage as string) !== 'end')
    throw rejection((stage as string) === 'header' ? 'it is empty' : TRUNCATED);
  return { index: 1, term: 1, timeMs: 0, data: machine.snapshot(), registers: [] };
}

const TRUNCATED = 'it is truncated';

function rejection(problem: string): BackupError {
  return new BackupError(`The backup cannot be restored: ${problem}.`);
}

/** Reads one JSON object a line, or one JSON array of them. Stops at the first problem that `take` returns. */
async function readRecords(file: Blob, take: (record: object) => string | null): Promise<void> {
  const splitter = new LineSplitter();
  let decoder: TextDecoder | undefined;
  let number = 0;
  let count = 0;
  const add = (record: unknown, place: string): void => {
    count += 1;
    const problem = take(Object(record) as object);
    if (problem !== null) throw rejection(count === 1 ? problem : `${place}: ${problem}`);
  };
  /** Null: the file has one object a line. */
  let array: string[] | null = null;
  for (let offset = 0; offset < file.size; offset += CHUNK_SIZE) {
    const isLast = offset + CHUNK_SIZE >= file.size;
    const bytes = new Uint8Array(await file.slice(offset, offset + CHUNK_SIZE).arrayBuffer());
    let text: string;
    try {
      text = (decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true })).decode(bytes, {
        stream: true,
      });
    } catch {
      throw rejection('it is neither UTF-8 nor UTF-16');
    }
    if (offset === 0 && text.trimStart().startsWith('[')) array = [];
    if (array?.push(text)) continue;
    const lines = splitter.split(text, isLast);
    for (const [at, line] of lines.entries()) {
      number += 1;
      if (line.trim() === '') continue;
      const record = parsed(line);
      if (record === undefined && count > 0)
        throw rejection(isLast && at === lines.length - 1 ? TRUNCATED : `line ${number}: it is no JSON`);
      add(record, `line ${number}`);
    }
  }
  if (array === null) return;
  const records = parsed(array.join('')) as unknown[] | undefined;
  if (records === undefined) throw rejection('it is truncated, or no JSON');
  for (const [at, record] of records.entries()) add(record, `element ${at + 1}`);
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
