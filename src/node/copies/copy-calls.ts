import { assert } from '../../core/common/assert.ts';
import type { MemberId } from '../../core/common/ids.ts';
import type { NodeApi } from '../contract/contract.ts';
import type { Replica } from '../replica/replica.ts';
import { Adoption } from './adoption.ts';
import type { CopyGuard } from './copy-guard.ts';
import { decodeLogCopy, encodeLogCopy } from './log-copy.ts';
import type { StoredCopies } from './stored-copies.ts';

export type CopyCalls = Pick<NodeApi, 'logCopy' | 'leaveFork' | 'dropOtherSide' | 'adoptCopy'>;

/** The calls with which pages move a copy from one node to another. */
export function createCopyCalls(
  node: { readonly core: Replica; close(): Promise<void> },
  guard: CopyGuard,
  stored: StoredCopies,
): CopyCalls {
  return {
    logCopy: () => (guard.isAbandoned ? null : encodeLogCopy(node.core)),
    leaveFork: () => guard.abandon('rejected'),
    dropOtherSide: () => stored.forEachParted(guard.own, guard.own.marks, (member) => stored.delete(member)),
    adoptCopy: async (bytes, newMember) => {
      assert(guard.isAbandoned, 'only a copy that was given up is replaced');
      const adoption = new Adoption(guard, stored, decodeLogCopy(bytes));
      await node.close();
      await adoption.replace(node.core.raft.id, newMember as MemberId | null);
    },
  };
}
