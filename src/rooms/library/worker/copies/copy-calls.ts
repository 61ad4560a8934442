import { assert } from '../../../../core/common/assert.ts';
import type { MemberId } from '../../../../core/common/ids.ts';
import { parseAncestors } from '../../contract/ancestors.ts';
import type { DiscardResult } from '../../contract/discard-terms.ts';
import type { CopyCalls } from '../../contract/room-contract.ts';
import { ANCESTORS_KEY } from '../../contract/room-keys.ts';
import type { RoomWorkerPlatform } from '../platform/platform.ts';
import { takeBootstrapState } from '../../../../node/replica/bootstrap-state.ts';
import type { Replica } from '../../../../node/replica/replica.ts';
import { Adoption } from './adoption.ts';
import type { CopyGuard } from './copy-guard.ts';
import { Discarder } from './discarder.ts';
import { Fingerprinter } from './fingerprinter.ts';
import { decodeLogCopy, encodeLogCopy } from './log-copy.ts';
import { bootstrapOf, stateOfBootstrap, type ReplicaState } from './replica-state.ts';
import type { StoredCopies } from './stored-copies.ts';
import { successorStateOf } from './successor-state.ts';

/** Implements the worker's calls for recovery. `CopyCalls` documents them. */
export function createCopyCalls(
  node: { readonly core: Replica; close(): Promise<void> },
  guard: CopyGuard,
  stored: StoredCopies,
  platform: RoomWorkerPlatform,
): CopyCalls {
  const { core } = node;
  const fingerprinter = new Fingerprinter(platform);
  const discarder = new Discarder(platform, fingerprinter);
  const applied = (): ReplicaState => {
    const { raft, machine, values } = core;
    const index = raft.appliedIndex;
    return { machine, values, index, term: raft.log.termAt(index) ?? raft.log.lastTerm };
  };
  const whole = (): ReplicaState => {
    const state = takeBootstrapState(core);
    return state === null ? applied() : stateOfBootstrap(state);
  };
  return {
    // An abandoned copy is about to be replaced itself, so no other node may adopt it.
    logCopy: () => (guard.isAbandoned ? null : encodeLogCopy(core)),
    fingerprint: () => fingerprinter.take(applied()),
    successorState: (state, secret) =>
      successorStateOf(state, { secret, id: platform.createId() }, fingerprinter),
    ancestorsIn: (state) =>
      Promise.resolve(parseAncestors(stateOfBootstrap(state).values.get(ANCESTORS_KEY))),
    digestAt: (revision) => fingerprinter.digestAt(core.values, revision),
    storedMembers: (clusterId) => stored.of(clusterId).list(),
    discardOwn: async (terms) => {
      const state = whole();
      // A write can be acknowledged before its log entry arrives. The fingerprint and the rollback then lack that
      // write, so the replica must not be reported as safely discarded.
      const lacksWrite = core.applied.acknowledgedIndex > state.index;
      const result = await discarder.discard(state, terms);
      if (result !== 'discarded' || !lacksWrite) return result;
      return terms.ownWrites === 'keep' ? 'diverged' : 'unknown';
    },
    discardFetched: (state, terms) => discarder.discard(stateOfBootstrap(state), terms),
    discardClosed: (member, terms) =>
      stored.of(terms.clusterId).ifClosed(member as MemberId, async () => {
        const copy = await stored.of(terms.clusterId).readIfIntact(member as MemberId);
        if (copy === 'deleted') return 'discarded';
        return copy === 'unreadable' ? 'unknown' : discarder.discard(copy.state, terms);
      }),
    closedState: (member) =>
      stored.ifClosed(member as MemberId, async () => {
        const copy = await stored.readIfIntact(member as MemberId);
        return typeof copy === 'string' ? null : bootstrapOf(copy.state, copy.timeMs);
      }),
    leaveFork: () => guard.abandon('rejected'),
    dropOtherSide: async (target) => {
      const terms = { ...target, survivor: await fingerprinter.take(applied()), ownWrites: 'save' } as const;
      const results: DiscardResult[] = [];
      await stored.forEachDiverged(guard.own, async (member, { state }) => {
        results.push(await discarder.discard(state, terms, () => stored.delete(member)));
      });
      return results;
    },
    adoptCopy: async (bytes, newMember, target) => {
      assert(guard.isAbandoned, 'only a copy that was given up is replaced');
      // Create `Adoption` while the node is open, because it reads the peer links. Then close the node, so that its
      // storage can be replaced.
      const adoption = new Adoption(guard, stored, decodeLogCopy(bytes));
      await node.close();
      const survivor = await fingerprinter.take(adoption.adopted.state);
      const terms = { ...target, survivor, ownWrites: guard.wasRejectedByUser ? 'drop' : 'save' } as const;
      const results = [
        await discarder.discard(whole(), terms, () =>
          adoption.replaceOwn(core.raft.id, newMember as MemberId | null),
        ),
      ];
      // Also discard this browser's closed replicas from the rejected side, because they would bring the fork back.
      if (guard.wasRejectedByUser)
        await stored.forEachDiverged(adoption.adopted.history, async (member, { state, history }) => {
          results.push(await discarder.discard(state, terms, () => adoption.replace(member, history)));
        });
      return results;
    },
  };
}
