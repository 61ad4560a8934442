import { commandsOf } from './batch.ts';
import type { CommandOperation } from './message.ts';
import type { Raft } from './state.ts';

/**
 * Enforces the limit on the state's size by rejecting commands before they enter the log. Every server must apply a
 * committed command, so the state machine itself never rejects one for its size.
 */

/** The estimated state size once the whole log is applied, assuming that each command adds about its own length. */
function expectedBytes({ stateBytes, appliedIndex, log }: Raft): number {
  return stateBytes + log.bytesAfter(appliedIndex);
}

/**
 * Whether space is so scarce that the driver must measure how much each command adds to the state. Otherwise the
 * command's length serves as an estimate.
 */
export function isSpaceScarce(raft: Raft): boolean {
  return raft.disk.isShort || expectedBytes(raft) > raft.options.maxStateBytes / 2;
}

/**
 * Returns why there is no space for a command, or null if it fits. The state size limit never blocks a command that
 * does not grow the state.
 *
 * The client's node checks first, while a rejection can still be reported as `failed`. The leader checks again, but
 * applies a higher limit to forwarded commands. Rejecting one of those gives the client an `unknown` result, because a
 * duplicate may still be in flight.
 */
export function whyNoSpace(raft: Raft, operation: CommandOperation, isForwarded: boolean): string | null {
  const { command } = operation;
  const growth =
    operation.growth ??
    commandsOf(operation).reduce((sum, each) => sum + raft.rules.uncompressedLength(each), 0);
  // On a nearly full disk, a long command is accepted only if it frees as much space as its log entry takes.
  const fitsLog = !raft.disk.isShort || command.length <= SHORT_COMMAND_BYTES || growth <= -command.length;
  if (growth <= 0 && fitsLog) return null;
  if (raft.disk.isShort) return DISK_SHORT;
  const { maxStateBytes } = raft.options;
  const mostBytes = isForwarded ? maxStateBytes * 1.125 : maxStateBytes;
  if (!(expectedBytes(raft) + growth > mostBytes)) return null;
  return `The data of this cluster has reached its limit of ${inWords(maxStateBytes)}. Delete keys to make room.`;
}

const SHORT_COMMAND_BYTES = 4096;

const DISK_SHORT =
  'A browser of this cluster has hardly any space left for this site. Delete keys or free space. Until then nothing can be added.';

/** A size limit as text for the user. */
export function inWords(bytes: number): string {
  const mebibyte = 1024 * 1024;
  return bytes < mebibyte ? `${bytes} bytes` : `${Math.floor(bytes / mebibyte)} MiB`;
}
