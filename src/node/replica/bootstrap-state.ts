import type { Register } from '../../core/abd/register.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { KeyValueMachine } from '../../core/kv/machine.ts';
import { crc32 } from '../../core/raft/checksum.ts';
import { firstConfiguration } from '../../core/raft/configuration.ts';
import { SessionMachine } from '../../core/session/machine.ts';
import { applyEntry } from '../driver/state-machine.ts';
import type { WriteBatch } from '../storage/storage.ts';
import type { Replica } from './replica.ts';

/**
 * A serializable export of one node's data, used as the initial state of a new cluster (docs/decisions/recovery.md).
 */
export interface BootstrapState {
  /** `index` and `term` identify the node's last log entry. `timeMs` is the log time of its last command. */
  readonly index: number;
  readonly term: number;
  readonly timeMs: number;
  /** A snapshot of the state machine with all entries up to `index` applied. */
  readonly data: Uint8Array;
  /** The exact `KeyValueMachine.lastWrite`, if known. Restoring `data` would only approximate it. */
  readonly lastWrite?: number | undefined;
  /** The quorum registers that the node holds as a replica. */
  readonly registers: readonly Register[];
}

/**
 * Exports the state with the whole log applied, or returns null if the log is empty. Entries not known to be committed
 * are included, because after a restart without a majority they may be writes that were already acknowledged.
 */
export function takeBootstrapState({
  raft,
  machine: current,
  values: { lastWrite },
  registers,
}: Pick<Replica, 'raft' | 'machine' | 'values' | 'registers'>): BootstrapState | null {
  const { log } = raft;
  const deliveredIndex = raft.delivered.index;
  if (log.lastIndex === 0) return null;
  const values = new KeyValueMachine();
  const machine = new SessionMachine(values);
  machine.restore(current.snapshot());
  values.lastWrite = lastWrite;
  let timeMs = raft.delivered.timeMs;
  for (const entry of log.range(deliveredIndex + 1, log.lastIndex)) {
    applyEntry(machine, entry);
    if (entry.payload.kind === 'command') ({ timeMs } = entry.payload);
  }
  const held = registers?.registers.image().held ?? [];
  return {
    index: log.lastIndex,
    term: log.lastTerm,
    timeMs,
    data: machine.snapshot(),
    lastWrite: values.lastWrite,
    registers: held.map(({ key, tag, value }) => ({ key, tag, value })),
  };
}

/** Builds the batch that initializes a new cluster's store from `initialState`. One batch is atomic across a crash. */
export function firstWrite(
  initialState: BootstrapState,
  memberId: MemberId,
  names: readonly string[],
): WriteBatch {
  const { index, term, timeMs, registers } = initialState;
  const machine = new SessionMachine(new KeyValueMachine());
  machine.restore(initialState.data);
  machine.epochs.startAnew(memberId);
  const data = machine.snapshot();
  const metadata = {
    index,
    term,
    timeMs,
    configuration: firstConfiguration(memberId, names),
    configurationIndex: index,
    bytes: data.length,
    checksum: crc32(data),
  };
  const { number } = machine.epochs.epoch;
  return {
    hardState: { term, votedFor: null, commitIndex: index },
    snapshot: { metadata, data },
    compactTo: null,
    truncateFrom: null,
    entries: [],
    ...(number > 0 && { registers, replica: { ready: number, sealed: number - 1 } }),
  };
}

/** Thrown if a backup cannot be restored. The message says what is wrong with the file. */
export class BackupError extends Error {}
