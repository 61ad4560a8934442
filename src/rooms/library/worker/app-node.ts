import { sleep } from '../../../shared/base/clock.ts';
import type { Payload } from '../../../core/raft/log-entry.ts';
import { encodeEnvelope } from '../../../core/session/envelope.ts';
import type { RoomApi, RoomConfig, RoomStatus } from '../contract/room-contract.ts';
import { readBackup, writeBackup } from './backups/backup.ts';
import { memberLock } from '../../../node/platform/claim.ts';
import type { RoomWorkerPlatform } from './platform/platform.ts';
import { deleteCorruptCopies, type Removal } from './copies/corrupt-copies.ts';
import { RoomNode } from './room-node.ts';
import { statusKeyOf, WorkerMain, type NodeKind } from '../../../node/worker-main.ts';

/** How often a stand-in checks whether a tab is waiting to take over the member that the stand-in runs. */
const WANTED_PERIOD_MS = 50;

export type AppKind = NodeKind<RoomNode, RoomStatus, RoomConfig, RoomWorkerPlatform>;

/**
 * The kind of node that apps run. It has no fault injection, tracing or quorum registers, and only its own page can
 * stop or read it.
 */
export const APP_NODE: AppKind = {
  start: (parts) => RoomNode.start(parts),
  statusKey: (status) => [
    statusKeyOf(status),
    status.voting,
    status.copies,
    status.forkedSiblings,
    status.newerSibling,
    status.ancestors,
    status.hasLostWrite,
    status.resent,
    status.hasGuestKeys,
  ],
  firstPayloads,
  readBackup,
};

/** The calls that an app's worker offers to its page. */
export function createRoomWorker(platform: RoomWorkerPlatform, kind: AppKind = APP_NODE): RoomApi {
  const host = new WorkerMain(platform, kind, false);
  const isWanted = async (): Promise<boolean> => {
    const { pending } = await platform.queryLocks();
    const { identity } = host;
    return identity !== null && pending.includes(memberLock(identity.clusterId, identity.memberId));
  };
  /** Null until the room has confirmed the node's removal. */
  let removal: Removal | null = null;
  return {
    ...host.api,
    wipe: async (former) => {
      await host.api.wipe(former);
      if (removal !== null && host.identity !== null)
        await deleteCorruptCopies(platform, host.identity, removal);
    },
    logCopy: () => host.node.copyCalls.logCopy(),
    fingerprint: () => host.node.copyCalls.fingerprint(),
    successorState: (...given) => host.node.copyCalls.successorState(...given),
    ancestorsIn: (state) => host.node.copyCalls.ancestorsIn(state),
    digestAt: (revision) => host.node.copyCalls.digestAt(revision),
    storedMembers: (clusterId) => host.node.copyCalls.storedMembers(clusterId),
    discardOwn: (terms) => host.node.copyCalls.discardOwn(terms),
    discardFetched: (...given) => host.node.copyCalls.discardFetched(...given),
    discardClosed: (...given) => host.node.copyCalls.discardClosed(...given),
    closedState: (member) => host.node.copyCalls.closedState(member),
    leaveFork: () => host.node.copyCalls.leaveFork(),
    dropOtherSide: (target) => host.node.copyCalls.dropOtherSide(target),
    adoptCopy: (...given) => host.node.copyCalls.adoptCopy(...given),
    backup: ({ app, roomId, capture, withInvitations }) => {
      const captured = host.node.operations.takeCapture(capture);
      return writeBackup({ ...captured, roomId }, app, platform.inShortTasks, withInvitations);
    },
    handOver: async (...given) => {
      const result = await host.node.handOver(...given);
      if (result === 'removed')
        removal = { status: host.node.status(), checkedCopies: host.node.checkedCopies };
      return result;
    },
    untilWanted: async () => {
      while (!(await isWanted())) await sleep(platform.clock, WANTED_PERIOD_MS);
    },
  };
}

/** Returns the entry that records a new room's voting policy, or none for the default policy. */
function firstPayloads({ voting, servers }: RoomConfig): Payload[] {
  if (voting.quorum === 'fixed' && voting.voters === servers.length) return [];
  return [{ kind: 'command', command: encodeEnvelope({ kind: 'voting', policy: voting }), timeMs: 0 }];
}
