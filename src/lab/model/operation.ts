import type { AlgorithmThat } from '../../harness/cluster/algorithms.ts';
import type { InvokeResult } from '../../harness/workloads/workload.ts';
import type { Written } from '../../tab/index.ts';
import type { TraceStory } from '../../instruments/trace/story/telling.ts';
import type { Algorithm, Consistency, LabInstruction, ReadResult, WriteResult } from './api.ts';

/** The operations of the key-value section. */
export type PageOperation =
  | { kind: 'get'; algorithm: Algorithm; key: string; consistency: Consistency }
  /** `isEphemeral` deletes the key when this tab closes. `isCutOff` isolates this tab during the write. */
  | {
      kind: 'put';
      algorithm: Algorithm;
      key: string;
      value: string | null;
      isEphemeral?: boolean;
      isCutOff?: boolean;
    }
  /** `algorithm` defaults to Raft. */
  | {
      kind: 'cas';
      algorithm?: AlgorithmThat<'hasCas'>;
      key: string;
      expected: string | null;
      value: string | null;
    }
  | { kind: 'delete'; algorithm: Algorithm; key: string }
  /** Calls a method of a module's workload. */
  | { kind: 'invoke'; algorithm: 'custom'; f: string; args: readonly unknown[] }
  | { kind: 'transaction'; instructions: LabInstruction[] };

/** The algorithm that runs an operation. Those that name none use Raft. */
export function algorithmOfOperation(operation: PageOperation): Algorithm {
  return 'algorithm' in operation ? operation.algorithm : 'raft';
}

export type PageOutcome = ReadResult | WriteResult | InvokeResult | ({ readonly outcome: 'ok' } & Written);

/** An operation by this page's user. It is in flight while `result` is null. */
export interface OperationRecord {
  id: number;
  operation: PageOperation;
  /** Milliseconds since the epoch. */
  startedAt: number;
  result: { outcome: PageOutcome; durationMs: number } | null;
  /** The name of the member that handled the operation. Absent or null for this tab's node. */
  at?: string | null;
  /** The leader's name and the term, as known to this tab when the operation started. */
  lead?: { leader: string | null; term: number };
  /** Explains an `unknown` outcome. Absent until the user asks for it. */
  story?: TraceStory;
  /** True while the page reads the traces for `story`. */
  isExplaining?: boolean;
}
