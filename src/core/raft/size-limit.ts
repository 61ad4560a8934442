import { commandsOf } from './batch.ts';
import type { CommandOperation } from './message.ts';
import type { Raft } from './state.ts';

/**
 * Rejects commands that would make the state too large to be kept, before they are in a log. A command in the log must
 * be applied by every server, so the state machine itself never rejects one for its size.
 */

/** The estimated state size once the whole log is applied, assuming that each command adds about its own length. */
function expectedBytes({ stateBytes, appliedIndex, log }: Raft): number {
  return stateBytes + log.bytesAfter(appliedIndex);
}

/** Whether the driver must measure how much each command adds to the state. Otherwise its length is enough. */
export function isSpaceScarce(raft: Raft): boolean {
  return raft.disk.isShort || expectedBytes(raft) > raft.options.maxStateBytes / 2;
}

/**
 * Why a command does not fit. Null: it fits. A command that does not grow the state always fits.
 *
 * The client's node checks before it sends the command, while a rejection can still be reported as `failed`. The leader
 * checks again, with a higher limit for commands of other nodes (`isForwarded`). A copy of such a command may be in
 * flight, so the leader's rejection ends as `unknown`.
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
