import { expose } from 'comlink';
import type { NodeConfig } from '../../src/config/node-config.ts';
import type { NodeStatus } from '../../src/node/contract/contract.ts';
import { statusKeyOf, WorkerMain } from '../../src/node/worker-main.ts';
import { NetworkedReplica } from '../../src/node/network/networked-replica.ts';
import { BROWSER_WORKER } from '../../src/node/platform/browser-platform.ts';

// An app's worker whose cluster is full with two members. It is an option of tests alone.

const host = new WorkerMain<NetworkedReplica, NodeStatus, NodeConfig>(
  { ...BROWSER_WORKER, limits: { ...BROWSER_WORKER.limits, maxMembers: 2 } },
  {
    start: (parts) => NetworkedReplica.start(parts),
    statusKey: statusKeyOf,
  },
  false,
);

expose(host.api);
