import { DecodeError, encoded, Reader, type Writer } from '../common/bytes.ts';
import type { MemberId } from '../common/ids.ts';
import { readMemberId, writeMemberId } from '../raft/entry-codec.ts';
import { MAX_MEMBERS } from '../raft/log-entry.ts';

/**
 * An epoch is a period in which a fixed set of members, the replicas, holds the registers. The replicas of a new epoch
 * first copy the registers from those of the previous epoch.
 */
export interface Epoch {
  /** The epoch number, starting at 1. It is 0 before the first epoch. */
  readonly number: number;
  readonly replicas: readonly MemberId[];
  /** The replicas that hold everything written before this epoch. The epoch is open once a majority is ready. */
  readonly ready: readonly MemberId[];
  /** The replicas of the previous epoch, or null if there was none. */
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
 * Returns how many replicas must hand over their registers to the next epoch. Any set of this size overlaps every
 * majority, so it holds every completed write. These replicas then stop accepting writes, and the rest are too few to
 * form a majority. If the number of replicas is even, half of them is enough.
 */
export function handoverQuorumOf(replicas: readonly MemberId[]): number {
  return replicas.length - majorityOf(replicas) + 1;
}

/** Whether a majority of the replicas is ready. Only then may another epoch follow. */
function isOpen({ number, replicas, ready }: Epoch): boolean {
  return number === 0 || ready.length >= majorityOf(replicas);
}

/**
 * Returns the next command that the leader must propose to make the voters the replicas, or null if none is due. A new
 * epoch can be proposed only once the current one is open, so that enough replicas have registers to hand over.
 *
 * A replica that leaves the cluster before it is ready could keep the epoch from ever opening. The leader therefore
 * marks it as ready, provided that the replicas that are already ready form a handover quorum without it.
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

  /** Applies an epoch command. Every node ignores a malformed command, so their states stay equal. */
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

  /** Starts an epoch with `member` as the only replica, for a member that is starting a new cluster from its data. */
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
