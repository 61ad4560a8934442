import type { StoredRegisters } from '../../core/abd/register.ts';
import type { RegisterRules } from '../../core/abd/rules.ts';
import type { Effect, Input } from '../../core/raft/interface.ts';
import type { Rules } from '../../core/raft/rules.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { InnerMachine, SessionMachine } from '../../core/session/machine.ts';
import type { LockRules } from '../../node/calls/held-locks.ts';
import type { Disk } from '../../node/driver/disk.ts';
import type { StoredChunks } from '../../node/storage/chunks.ts';
import type { Storage } from '../../node/storage/storage.ts';
import type { LogFiles } from '../../node/storage/wal/log.ts';
import type { AssembledParts } from './assembled-parts.ts';

/**
 * A bug, as the smallest change that causes it. Many occurred in real implementations. Only the simulator uses mutants,
 * including the one in the lab's page. No real node contains them.
 */
export interface Mutant {
  readonly name: string;
  /** The invariant that must catch this bug, as the simulator prints it. */
  readonly breaks: string;
  /** The bug, and where it was found. */
  readonly bug: string;
  /** The profile whose options or faults are needed to expose the bug. By default, each seed chooses. */
  readonly profile?: 'lab' | 'room';
  /** Random faults almost never produce the order of events that this bug needs, so sweeps of mutants skip it. */
  readonly needsExplorer?: true;
  readonly lockRules?: LockRules;
  /** Changes the parts of a node before it runs. */
  readonly assembled?: (parts: AssembledParts) => void;
  /** Patches the code that whole tabs run. Returns a function that reverts the patch. */
  readonly patchTabs?: () => () => void;
  /** The workload that should catch this whole-tab bug. Defaults to `tabs`. */
  readonly runs?: string;
  /** Whether a seed draws the conditions that this rare bug needs. The search for a failing seed skips the others. */
  readonly suits?: (seed: number) => boolean;
  readonly rules?: (raft: () => Raft) => Partial<Rules>;
  readonly prepare?: (raft: Raft) => void;
  /** Replaces the Raft core's `step`. Only the explorer supports this. */
  readonly step?: (raft: Raft, inputs: readonly Input[]) => Effect[];
  readonly storage?: (storage: Storage) => Storage;
  readonly disk?: (disk: Disk) => void;
  /** Changes the behavior of an OPFS log's two files. Only some runs use OPFS logs. */
  readonly files?: (files: LogFiles) => LogFiles;
  readonly machine?: (inner: InnerMachine) => SessionMachine;
  /** Replaces a node's index of its stored snapshot chunks. Only some runs store snapshots in chunks. */
  readonly pieces?: () => StoredChunks;
  /** Rules of the registers. The simulator looks for such a bug in runs that use registers. */
  readonly registerRules?: Partial<RegisterRules>;
  /** Changes what a restarted replica finds in its storage. */
  readonly storedRegisters?: (stored: StoredRegisters) => StoredRegisters;
}
