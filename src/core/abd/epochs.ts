import { DecodeError, encoded, Reader, type Writer } from '../common/bytes.ts';
import type { MemberId } from '../common/ids.ts';
import { readMemberId, writeMemberId } from '../raft/entry-codec.ts';
import { MAX_MEMBERS } from '../raft/log-entry.ts';

/** An epoch says which members hold the registers. Each epoch starts with the registers of the one before it. */
export interface Epoch {
  /** Starts at 1. 0: there is no epoch yet. */
  readonly number: number;
  readonly replicas: readonly MemberId[];
  /** The replicas that hold everything written before this epoch. A majority of them opens the epoch. */
  readonly ready: readonly MemberId[];
  /** The replicas of the previous epoch. Null: there was none. */
  readonly previous: readonly MemberId[] | null;
}

export type EpochCommand =
  | { readonly kind: 'propose'; readonly number: number; readonly replicas: readonly MemberId[] }
  | { readonly kind: 'ready'; readonly number: number; readonly member: MemberId };

const KINDS = ['propose', 'ready'] as const;

const NO_EPOCH: Epoch = { number: 0, replicas: [], ready: [], previous: null };

export function majorityOf(replicas: readonly MemberId[]): number {
  return Math.floor(replicas.length / 2) + 1;
}

/**
 * How many replicas must hand over their registers to the next epoch. They overlap every majority, so they have every
 * stored value. Once they are sealed, the others cannot form a majority. If the number of replicas is even, half of
 * them is enough.
 */
export function handoverQuorumOf(replicas: readonly MemberId[]): number {
  return replicas.length - majorityOf(replicas) + 1;
}

/** Whether a majority of the replicas is ready. Only then may another epoch follow. */
function isOpen({ number, replicas, ready }: Epoch): boolean {
  return number === 0 || ready.length >= majorityOf(replicas);
}

/**
 * The command that a leader must propose so that the voters hold the registers. Null: none is due. The current epoch
 * must open first, because only then do enough replicas hold the registers that the next one takes over.
 *
 * A replica that left the cluster before it was ready never reports that it is ready. If the ready ones can hand over
 * without it, the leader counts it as ready. Otherwise the epoch would never open, and no other could follow.
 */
export function nextEpoch(epoch: Epoch, voters: readonly MemberId[]): EpochCommand | null {
  const replicas = [...voters].sort();
  const isSame =
    replicas.length === epoch.replicas.length && replicas.every((id) => epoch.replicas.includes(id));
  if (replicas.length === 0 || isSame) return null;
  if (isOpen(epoch)) return { kind: 'propose', number: epoch.number + 1, replicas };
  if (epoch.ready.length < handoverQuorumOf(epoch.replicas)) return null;
  const gone = epoch.replicas.find((id) => !epoch.ready.includes(id) && !replicas.includes(id));
  return gone === undefined ? null : { kind: 'ready', number: epoch.number, member: gone };
}

/** The replicated state of the epochs. Each command names its epoch, so repeating it does no harm. */
export class EpochMachine {
  #epoch: Epoch = NO_EPOCH;

  /** The current epoch. Each change replaces the object, so callers can detect changes by identity. */
  get epoch(): Epoch {
    return this.#epoch;
  }

  /** A malformed command changes nothing, on any node. */
  apply(command: Uint8Array): Uint8Array {
    try {
      this.#apply(decodeEpochCommand(command));
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
    return new Uint8Array();
  }

  snapshot(writer: Writer): void {
    const { number, replicas, ready, previous } = this.#epoch;
    writer.integer(number);
    for (const members of [replicas, ready, previous ?? []]) writeMembers(writer, members);
  }

  /** Starts an epoch in which this member alone holds the registers, in a cluster of its own. */
  startAnew(member: MemberId): void {
    const { number } = this.#epoch;
    if (number === 0) return;
    this.#epoch = { number: number + 1, replicas: [member], ready: [member], previous: null };
  }

  /** Throws `DecodeError`. */
  restore(reader: Reader): void {
    const number = reader.integer();
    const replicas = readMembers(reader);
    const ready = readMembers(reader);
    const previous = readMembers(reader);
    this.#epoch = { number, replicas, ready, previous: previous.length === 0 ? null : previous };
  }

  #apply(command: EpochCommand): void {
    const { number, replicas, ready } = this.#epoch;
    if (command.kind === 'propose') {
      if (command.number !== number + 1 || !isOpen(this.#epoch)) return;
      const previous = number === 0 ? null : replicas;
      this.#epoch = { number: command.number, replicas: command.replicas, ready: [], previous };
      return;
    }
    const { member } = command;
    if (command.number !== number || !replicas.includes(member) || ready.includes(member)) return;
    this.#epoch = { ...this.#epoch, ready: [...ready, member] };
  }
}

export function encodeEpochCommand(command: EpochCommand): Uint8Array {
  return encoded((writer) => {
    writer.byte(KINDS.indexOf(command.kind));
    writer.integer(command.number);
    writeMembers(writer, command.kind === 'propose' ? command.replicas : [command.member]);
  });
}

/** Throws `DecodeError`. */
export function decodeEpochCommand(bytes: Uint8Array): EpochCommand {
  const reader = new Reader(bytes);
  const kind = KINDS[reader.byte()];
  const number = reader.integer();
  const members = readMembers(reader);
  reader.end();
  const [member] = members;
  if (kind === undefined || number === 0 || member === undefined || new Set(members).size < members.length)
    throw new DecodeError('the command for epochs is invalid');
  return kind === 'propose' ? { kind, number, replicas: members } : { kind, number, member };
}

function writeMembers(writer: Writer, members: readonly MemberId[]): void {
  writer.integer(members.length);
  for (const member of members) writeMemberId(writer, member);
}

function readMembers(reader: Reader): MemberId[] {
  const members: MemberId[] = [];
  for (let left = reader.count(MAX_MEMBERS); left > 0; left -= 1) members.push(readMemberId(reader));
  return members;
}
