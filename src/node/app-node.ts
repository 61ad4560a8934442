import type { NodeConfig } from '../config/node-config.ts';
import { createRest } from '../runtime/rest/rest.ts';
import { readBackup, writeBackup } from './operations/backup.ts';
import type { NodeStatus } from './contract/contract.ts';
import { NetworkedReplica } from './network/networked-replica.ts';
import { statusKeyOf, type NodeKind } from './worker-main.ts';

export type AppKind = NodeKind<NetworkedReplica<unknown>, NodeStatus, NodeConfig>;

/** An app's node has no faults, traces or registers. Only its page can stop or read it. */
export const APP_NODE: AppKind = {
  start: (parts) => NetworkedReplica.start({ ...parts, createRest }),
  statusKey: (status) => [statusKeyOf(status), status.resent, status.hasGuestKeys],
  backups: {
    write: ({ operations }, { app, roomId, capture, withInvitations }, { inShortTasks }) =>
      writeBackup({ ...operations.takeCapture(capture), roomId }, app, inShortTasks, withInvitations),
    read: readBackup,
  },
};
