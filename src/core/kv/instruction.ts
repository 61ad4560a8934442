import { DecodeError, encoded, encodePooled, Reader, type Writer } from '../common/bytes.ts';
import { unreachable } from '../common/assert.ts';
import { CLUSTER_VERSION, NotYetError, UnknownKindError } from '../common/cluster-version.ts';
import { MAX_TEXT_BYTES } from './limits.ts';
import { OPS, type Op } from './ops.ts';
import { LOCK_MODES } from './lock-mode.ts';
import type { LockParameters } from './locks.ts';
import type { Bounds } from './range.ts';

/** The conditions and changes that a transaction consists of. */

/** `ASSERT` compares the value of a key, `SET` changes it. A null `val` stands for a key that does not exist. */
export interface ValueInstruction {
  readonly op: 'ASSERT' | 'SET';
  readonly key: string;
  readonly val: string | null;
}

/**
 * The range must have `count` keys, and none of them may have changed after `revision`. Together, these checks prove
 * that no key in the range was added, changed or deleted since it was read.
 */
export interface RangeInstruction extends Bounds {
  readonly op: 'ASSERT_RANGE';
  readonly key: '';
  readonly count: number;
  readonly revision: number;
}

export type Instruction =
  | ValueInstruction
  | RangeInstruction
  /** The key must hold the same JSON value as `val`. The order of an object's keys does not matter. */
  | { readonly op: 'ASSERT_JSON'; readonly key: string; readonly val: string }
  /** The key must have been last modified at `revision`. If `revision` is 0, the key must not exist. */
  | { readonly op: 'ASSERT_REVISION'; readonly key: string; readonly revision: number }
  /** The key must have been set exactly `version` times since its creation. If `version` is 0, it must not exist. */
  | { readonly op: 'ASSERT_VERSION'; readonly key: string; readonly version: number }
  /** The lock with this name must still be held with this token. */
  | { readonly op: 'ASSERT_LOCK'; readonly key: string; readonly token: number }
  /** The following instructions run instead if an earlier condition fails. */
  | { readonly op: 'ELSE'; readonly key: '' }
  /** Deletes all keys that start with `key`. */
  | { readonly op: 'DELETE_PREFIX'; readonly key: string }
  /** Sets a key that is deleted when the session `owner` ends. */
  | { readonly op: 'OWN'; readonly key: string; readonly val: string; readonly owner: number }
  /** Requests the lock with this name. */
  | ({ readonly op: 'LOCK'; readonly key: string } & LockParameters)
  /** Releases the lock, or stops waiting for it. `id` is the index of the log entry that requested the lock. */
  | { readonly op: 'UNLOCK'; readonly key: string; readonly id: number }
  /** Deletes the session's ephemeral keys, and releases its locks. */
  | { readonly op: 'DISOWN'; readonly key: ''; readonly owner: number };

/** A `SET` whose value is validated UTF-8. The bytes are a view of the command, so copy them before storing them. */
interface EncodedSet {
  readonly op: 'SET';
  readonly key: string;
  readonly val: Uint8Array | null;
}

/** An instruction for the state machine, in which the value of a `SET` may still be encoded as UTF-8. */
export type MachineInstruction = Instruction | EncodedSet;

const OP_BY_TAG: Op[] = [];
for (const op of Object.keys(OPS) as Op[]) OP_BY_TAG[OPS[op].tag] = op;

/** A sanity limit for decoding a possibly corrupt command. Clients may send far fewer instructions. */
const MAX_INSTRUCTIONS = 65_536;

export function encodeTransaction(instructions: readonly Instruction[]): Uint8Array {
  return encodePooled(writeTransaction, instructions);
}

function writeTransaction(writer: Writer, instructions: readonly Instruction[]): void {
  writer.integer(instructions.length);
  for (const instruction of instructions) writeInstruction(writer, instruction);
}

/** Puts `fence`, a result of `encodeCondition`, before each branch, so that neither runs if it is false. */
export function encodeFenced(instructions: readonly Instruction[], fence: Uint8Array): Uint8Array {
  return encodePooled(writeFenced, { instructions, fence });
}

function writeFenced(
  writer: Writer,
  { instructions, fence }: { instructions: readonly Instruction[]; fence: Uint8Array },
): void {
  writer.integer(instructions.length + (instructions.some(isElse) ? 2 : 1));
  writer.raw(fence);
  for (const instruction of instructions) {
    writeInstruction(writer, instruction);
    if (isElse(instruction)) writer.raw(fence);
  }
}

/** Encodes a condition that many transactions repeat. */
export function encodeCondition(condition: Instruction): Uint8Array {
  return encoded((writer) => writeInstruction(writer, condition));
}

function isElse({ op }: Instruction): boolean {
  return op === 'ELSE';
}

function writeInstruction(writer: Writer, instruction: Instruction): void {
  writer.byte(OPS[instruction.op].tag);
  writer.text(instruction.key);
  writeRest(writer, instruction);
}

function writeRest(writer: Writer, instruction: Instruction): void {
  switch (instruction.op) {
    case 'ASSERT':
    case 'SET':
      writer.textOrNull(instruction.val);
      return;
    case 'ASSERT_JSON':
      writer.text(instruction.val);
      return;
    case 'ASSERT_REVISION':
      writer.integer(instruction.revision);
      return;
    case 'ASSERT_VERSION':
      writer.integer(instruction.version);
      return;
    case 'ASSERT_LOCK':
      writer.integer(instruction.token);
      return;
    case 'ASSERT_RANGE':
      writeBound(writer, instruction.from);
      writer.bool(instruction.to !== null);
      if (instruction.to !== null) writeBound(writer, instruction.to);
      writer.integer(instruction.count);
      writer.integer(instruction.revision);
      return;
    case 'ELSE':
    case 'DELETE_PREFIX':
      return;
    case 'OWN':
      writer.text(instruction.val);
      writer.integer(instruction.owner);
      return;
    case 'LOCK':
      writer.integer(instruction.owner);
      writer.byte(LOCK_MODES.indexOf(instruction.mode));
      writer.bool(instruction.ifAvailable);
      writer.bool(instruction.steal);
      return;
    case 'UNLOCK':
      writer.integer(instruction.id);
      return;
    case 'DISOWN':
      writer.integer(instruction.owner);
      return;
    default:
      unreachable(instruction);
  }
}

/** Writes a range bound as UTF-16 code units, because it may contain a lone surrogate, which UTF-8 cannot encode. */
function writeBound(writer: Writer, bound: string): void {
  writer.integer(bound.length);
  for (let at = 0; at < bound.length; at += 1) writer.integer(bound.charCodeAt(at));
}

function readBound(reader: Reader): string {
  let bound = '';
  for (let left = reader.count(MAX_TEXT_BYTES); left > 0; left -= 1)
    bound += String.fromCharCode(reader.integer());
  return bound;
}

/**
 * A fast path for the most common transaction, a single `SET`. Returns the key and the UTF-8 value, or null for any
 * other transaction. The `SET` may follow `holds`, an encoded condition that is known to be true. Throws `DecodeError`.
 */
export function decodeSingleSet(
  command: Uint8Array,
  holds: Uint8Array,
): { key: string; value: Uint8Array | null } | null {
  const isFenced = command[0] === 2;
  const tagAt = isFenced ? 1 + holds.length : 1;
  if ((!isFenced && command[0] !== 1) || command[tagAt] !== OPS.SET.tag) return null;
  if (isFenced && !new Reader(command, 1).skip(holds)) return null;
  const reader = new Reader(command, tagAt + 1);
  const set = { key: reader.text(MAX_TEXT_BYTES), value: reader.utf8OrNull(MAX_TEXT_BYTES) };
  reader.end();
  return set;
}

/** The key of the first instruction. Throws `DecodeError`. */
export function firstKey(command: Uint8Array): string | null {
  const reader = new Reader(command);
  if (reader.count(MAX_INSTRUCTIONS) === 0) return null;
  reader.byte();
  return reader.text(MAX_TEXT_BYTES);
}

/**
 * Decodes a transaction, allowing only the instructions of `clusterVersion`. Throws `DecodeError`, or its subclass
 * `UnknownKindError` if this release does not know an instruction.
 */
export function decodeTransaction(command: Uint8Array, clusterVersion = CLUSTER_VERSION): Instruction[] {
  return readInstructions(command, clusterVersion, readRest);
}

/**
 * Like `decodeTransaction`, but the value of each `SET` stays in UTF-8, as the state machine stores it. Omits the first
 * instruction if it is `holds`, an encoded condition that is known to be true.
 */
export function decodeForMachine(
  command: Uint8Array,
  clusterVersion: number,
  holds: Uint8Array,
): MachineInstruction[] {
  return readInstructions(command, clusterVersion, readRestForMachine, holds);
}

function readInstructions<I>(
  command: Uint8Array,
  clusterVersion: number,
  read: (reader: Reader, op: Op, key: string) => I,
  omitted?: Uint8Array,
): I[] {
  const reader = new Reader(command);
  const instructions: I[] = [];
  let left = reader.count(MAX_INSTRUCTIONS);
  if (left > 0 && omitted !== undefined && reader.skip(omitted)) left -= 1;
  for (; left > 0; left -= 1) {
    const op = readOp(reader, clusterVersion);
    instructions.push(read(reader, op, reader.text(MAX_TEXT_BYTES)));
  }
  reader.end();
  return instructions;
}

/**
 * Validates a transaction's structure, and throws `DecodeError` if it is malformed. This is much faster than
 * `decodeTransaction`, because it skips strings instead of decoding them.
 */
export function checkTransaction(command: Uint8Array, clusterVersion: number): void {
  const reader = new Reader(command);
  for (let left = reader.count(MAX_INSTRUCTIONS); left > 0; left -= 1) {
    const op = readOp(reader, clusterVersion);
    reader.skipBytes(MAX_TEXT_BYTES);
    if (op === 'ASSERT' || op === 'SET') {
      if (reader.bool()) reader.skipBytes(MAX_TEXT_BYTES);
    } else {
      readRest(reader, op, '');
    }
  }
  reader.end();
}

function readOp(reader: Reader, clusterVersion: number): Op {
  const tag = reader.byte();
  const op = OP_BY_TAG[tag];
  if (op === undefined) throw new UnknownKindError(`${tag} is not a kind of instruction`);
  if (OPS[op].version > clusterVersion) throw new NotYetError();
  return op;
}

function readRestForMachine(reader: Reader, op: Op, key: string): MachineInstruction {
  return op === 'SET' ? { op, key, val: reader.utf8OrNull(MAX_TEXT_BYTES) } : readRest(reader, op, key);
}

function readRest(reader: Reader, op: Op, key: string): Instruction {
  switch (op) {
    case 'ASSERT':
    case 'SET':
      return { op, key, val: reader.textOrNull(MAX_TEXT_BYTES) };
    case 'ASSERT_JSON':
      return { op, key, val: reader.text(MAX_TEXT_BYTES) };
    case 'ASSERT_REVISION':
      return { op, key, revision: reader.integer() };
    case 'ASSERT_VERSION':
      return { op, key, version: reader.integer() };
    case 'ASSERT_LOCK':
      return { op, key, token: reader.integer() };
    case 'ASSERT_RANGE': {
      const from = readBound(reader);
      const to = reader.bool() ? readBound(reader) : null;
      return { op, key: '', from, to, count: reader.integer(), revision: reader.integer() };
    }
    case 'ELSE':
      return { op, key: '' };
    case 'DELETE_PREFIX':
      return { op, key };
    case 'OWN':
      return { op, key, val: reader.text(MAX_TEXT_BYTES), owner: reader.integer() };
    case 'LOCK': {
      const owner = reader.integer();
      const mode = LOCK_MODES[reader.byte()];
      if (mode === undefined) throw new DecodeError('the mode of a lock is unknown');
      return { op, key, owner, mode, ifAvailable: reader.bool(), steal: reader.bool() };
    }
    case 'UNLOCK':
      return { op, key, id: reader.integer() };
    case 'DISOWN':
      return { op, key: '', owner: reader.integer() };
  }
}
