import { expose } from 'comlink';
import type { NodeConfig } from '../config/node-config.ts';
import type { NodeStatus } from './contract.ts';
import { gistOf, NodeHost } from './worker-main.ts';
import { Node } from './networked-replica.ts';

// An app's worker. Its node has no faults, traces or registers. Only its page can stop or read it.

const host = new NodeHost<Node, NodeStatus, NodeConfig>(
  { start: (parts) => Node.start(parts), gist: gistOf },
  false,
);

expose(host.api);
