import { decodeEpochCommand } from '../abd/epochs.ts';
import { DecodeError } from '../common/bytes.ts';
import { checkTransaction } from '../kv/instruction.ts';
import type { Operation } from '../raft/message.ts';
import { compressEnvelope, decodeEnvelope, mayBeOrdered } from './envelope.ts';

const MAX_URGENT_BYTES = 1024;

/** Whether an operation may overtake bulk data, because it is small and follows no other. A lease renewal is one. */
export function isUrgent(operation: Operation): boolean {
  if (operation.kind !== 'command') return true;
  const { command, more } = operation;
  return more === undefined && command.length <= MAX_URGENT_BYTES && !mayBeOrdered(command);
}

/**
 * The operation as a node hands it to leaders, with a large command compressed. The version is that of an entry which the node
 * has applied. So no later leader has a lower one.
 */
export function proposalOf(operation: Operation, clusterVersion: number): Operation {
  if (operation.kind !== 'command') return operation;
  const { command, more } = operation;
  const compressed = (bytes: Uint8Array): Uint8Array => compressEnvelope(bytes, clusterVersion);
  return { ...operation, command: compressed(command), ...(more && { more: more.map(compressed) }) };
}

/**
 * Why a leader must not append this command of another server to the log of a cluster of this version. Null: it may. What
 * one server cannot decode could stop them all.
 */
export function whyUnreadable(command: Uint8Array, clusterVersion: number): string | null {
  try {
    const envelope = decodeEnvelope(command, clusterVersion);
    if (envelope.kind === 'epochs') decodeEpochCommand(envelope.command);
    else if ('command' in envelope) checkTransaction(envelope.command, clusterVersion);
    return null;
  } catch (error) {
    if (error instanceof DecodeError) return error.message;
    throw error;
  }
}
