import { decodeEpochCommand } from '../abd/epochs.ts';
import { DecodeError } from '../common/bytes.ts';
import { checkTransaction } from '../kv/instruction.ts';
import type { Operation } from '../raft/message.ts';
import { compressEnvelope, decodeEnvelope, mayBeOrdered } from './envelope.ts';

const MAX_URGENT_BYTES = 1024;

/** Whether an operation may overtake bulk data because it is small and unordered, as a lease renewal is. */
export function isUrgent(operation: Operation): boolean {
  if (operation.kind !== 'command') return true;
  const { command, more } = operation;
  return more === undefined && command.length <= MAX_URGENT_BYTES && !mayBeOrdered(command);
}

/** Prepares an operation for the leader by compressing large commands. */
export function proposalOf(operation: Operation): Operation {
  if (operation.kind !== 'command') return operation;
  const { command, more } = operation;
  return {
    ...operation,
    command: compressEnvelope(command),
    ...(more && { more: more.map(compressEnvelope) }),
  };
}

/**
 * Returns why a leader must reject a forwarded command in this cluster version, or null to accept it. Once in the log,
 * a command that cannot be decoded could stop every server.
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
