import type { LabInstruction } from './api.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';
import { encodeInSession, type SessionPlace } from '../../core/session/client.ts';
import { payloadDigest } from '../../trace/events/digest.ts';

/** One attempt of a client at one member. Times are milliseconds by the clock of the history. */
export interface Try {
  readonly member: string;
  readonly from: number;
  readonly to: number;
}

/** A write whose outcome its client does not know. The nodes' events tell what became of it. */
export interface OpenWrite {
  /** The position of its call in the history. */
  readonly call: number;
  readonly tries: readonly Try[];
  /** Which entry it is in any log. Null: it has none, as it is a write to a register. */
  readonly digest: number | null;
}

/** The digest by which events name the entry of this write. It is the same for all attempts. */
export function digestOf(place: SessionPlace, instructions: readonly LabInstruction[]): number {
  const command = encodeInSession(place, encodeTransaction(instructions));
  return payloadDigest({ kind: 'command', command, timeMs: 0 });
}
