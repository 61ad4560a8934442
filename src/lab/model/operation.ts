import type { Written } from '../../cluster/index.ts';
import type { TraceStory } from '../../trace/story/telling.ts';
import type { Algorithm, Consistency, LabInstruction, ReadResult, WriteResult } from './api.ts';

/** The operations of the key-value section. */
export type PageOperation =
  | { kind: 'get'; algorithm: Algorithm; key: string; consistency: Consistency }
  /** `isEphemeral`: the key goes with this tab. `isCutOff`: no other tab is reached until the write has ended. */
  | {
      kind: 'put';
      algorithm: Algorithm;
      key: string;
      value: string | null;
      isEphemeral?: boolean;
      isCutOff?: boolean;
    }
  | { kind: 'cas'; key: string; expected: string | null; value: string | null }
  | { kind: 'delete'; algorithm: Algorithm; key: string }
  | { kind: 'transaction'; instructions: LabInstruction[] };

export type PageOutcome = ReadResult | WriteResult | ({ readonly outcome: 'ok' } & Written);

/** One operation of this page's user. It runs while `result` is null. */
export interface OperationRecord {
  id: number;
  operation: PageOperation;
  /** Milliseconds since the epoch. */
  startedAt: number;
  result: { outcome: PageOutcome; durationMs: number } | null;
  /** The name of the member that took it. Absent or null: this tab's node did. */
  at?: string | null;
  /** Whom this tab followed when it was asked, by name. */
  lead?: { leader: string | null; term: number };
  /** Why it ended as unknown. Absent: nobody has asked yet. */
  story?: TraceStory;
}
