import type { Register } from '../../core/abd/register.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { KeyValueMachine } from '../../core/kv/machine.ts';
import { TRANSIENT } from '../../core/kv/reserved.ts';
import { crc32 } from '../../core/raft/checksum.ts';
import { firstConfiguration } from '../../core/raft/configuration.ts';
import { SessionMachine } from '../../core/session/machine.ts';
import { applyEntry } from '../../runtime/driver/state-machine.ts';
import type { WriteBatch } from '../../storage/common/storage.ts';
import type { Replica } from './replica.ts';

/** The data of one node, as the initial state of a new cluster (docs/decisions/0030). It is plain data. */
export interface BootstrapState {
  /** The node's last log entry, and the log time of its last command. */
  readonly index: number;
  readonly term: number;
  readonly timeMs: number;
  /** A snapshot of the state machine after that entry. */
  readonly data: Uint8Array;
  /** The quorum registers that the node holds as a replica. */
  readonly registers: readonly Register[];
}

/**
 * Takes the whole log, including entries that this node does not know to be committed. After a restart without a
 * majority, those may be acknowledged writes. Null: the node holds nothing yet.
 */
export function takeBootstrapState({
  raft,
  machine: current,
  registers,
}: Pick<Replica, 'raft' | 'machine' | 'registers'>): BootstrapState | null {
  const { log } = raft;
  const deliveredIndex = raft.delivered.index;
  if (log.lastIndex === 0) return null;
  const machine = new SessionMachine(new KeyValueMachine());
  machine.restore(current.snapshot());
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
    registers: held.map(({ key, tag, value }) => ({ key, tag, value })),
  };
}

/** Two states with the same checksum have the same keys and values. Ephemeral and transient keys do not count. */
export function checksumOf({ data }: BootstrapState): number {
  const values = new KeyValueMachine();
  new SessionMachine(values).restore(data);
  const encoder = new TextEncoder();
  let checksum = 0;
  for (const [key, read] of values.view().items()) {
    const { value, owner } = read();
    if (owner === 0 && !key.startsWith(TRANSIENT))
      checksum = (checksum + crc32(encoder.encode(JSON.stringify([key, value])))) % 2 ** 48;
  }
  return checksum;
}

/**
 * The first write of a cluster that starts with `initialState`: it is one batch, so a crash leaves all of it or
 * nothing.
 */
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
