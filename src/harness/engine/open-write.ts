import type { LabInstruction } from '../cluster/api.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';
import { encodeInSession, type SessionPlace } from '../../core/session/client.ts';
import { payloadDigest } from '../../instruments/trace/events/digest.ts';

/** A client's attempt at one member. Times are in milliseconds on the test history's clock. */
export interface Try {
  readonly member: string;
  readonly from: number;
  readonly to: number;
}

/** A write whose outcome is unknown to its client. The nodes' trace events reveal what happened to it. */
export interface OpenWrite {
  /** The index of the write's invocation in the history. */
  readonly call: number;
  readonly tries: readonly Try[];
  /** Identifies the write's entry in any log. Null for a register write, which has no entry. */
  readonly digest: number | null;
}

/** The digest that identifies this write's entry in trace events. It is the same for all attempts. */
export function digestOf(place: SessionPlace, instructions: readonly LabInstruction[]): number {
  const command = encodeInSession(place, encodeTransaction(instructions));
  return payloadDigest({ kind: 'command', command, timeMs: 0 });
}
