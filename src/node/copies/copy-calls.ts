import { assert } from '../../core/common/assert.ts';
import type { MemberId } from '../../core/common/ids.ts';
import type { NodeApi } from '../contract/contract.ts';
import type { Replica } from '../replica/replica.ts';
import { Adoption } from './adoption.ts';
import type { CopyGuard } from './copy-guard.ts';
import { decodeLogCopy, encodeLogCopy } from './log-copy.ts';
import type { StoredCopies } from './stored-copies.ts';

export type CopyCalls = Pick<NodeApi, 'logCopy' | 'leaveFork' | 'dropOtherSide' | 'adoptCopy'>;

/**
 * The worker's calls for replacing a copy (a node's stored log and state) whose history conflicts with another node's.
 * One page exports its node's copy with `logCopy`, and the other passes that to `adoptCopy`. That closes its node, and
 * stores the copy as `newMember`, which the page then starts. `newMember` is null if the worker only stands in for a
 * closed tab. Either way, the old member is deleted. If the adopted history cannot elect a leader without its vote, it
 * is stored again, with the adopted copy.
 *
 * In a fork, both copies have writes of their own, and the user chooses: `leaveFork` abandons this copy,
 * and `dropOtherSide` deletes the conflicting copies that this browser stores and no tab runs.
 */
export function createCopyCalls(
  node: { readonly core: Replica; close(): Promise<void> },
  guard: CopyGuard,
  stored: StoredCopies,
): CopyCalls {
  return {
    // An abandoned copy is about to be replaced itself, so no other node may adopt it.
    logCopy: () => (guard.isAbandoned ? null : encodeLogCopy(node.core)),
    leaveFork: () => guard.abandon('rejected'),
    // A stored snapshot that is too large to read is assumed to have this node's leaders (`marks`).
    dropOtherSide: () => stored.forEachParted(guard.own, guard.own.marks, (member) => stored.delete(member)),
    adoptCopy: async (bytes, newMember) => {
      assert(guard.isAbandoned, 'only a copy that was given up is replaced');
      // `Adoption` reads the peer links, so it is created first. Closing then frees the storage that it replaces.
      const adoption = new Adoption(guard, stored, decodeLogCopy(bytes));
      await node.close();
      await adoption.replace(node.core.raft.id, newMember as MemberId | null);
    },
  };
}
