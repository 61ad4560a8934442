import { expose } from 'comlink';
import type { NodeConfig } from '../config/node-config.ts';
import type { NodeStatus } from './contract.ts';
import { gistOf, WorkerMain } from './worker-main.ts';
import { NetworkedReplica } from './networked-replica.ts';
import { BROWSER_WORKER } from './browser-platform.ts';

// An app's worker. Its node has no faults, traces or registers. Only its page can stop or read it.

const host = new WorkerMain<NetworkedReplica, NodeStatus, NodeConfig>(
  BROWSER_WORKER,
  { start: (parts) => NetworkedReplica.start(parts), gist: gistOf },
  false,
);

expose(host.api);
