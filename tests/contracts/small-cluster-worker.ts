import { expose } from 'comlink';
import type { NodeConfig } from '../../src/config/node-config.ts';
import type { NodeStatus } from '../../src/node/contract.ts';
import { gistOf, NodeHost } from '../../src/node/worker-main.ts';
import { Node } from '../../src/node/networked-replica.ts';

// An app's worker whose cluster is full with two members. It is an option of tests alone.

const host = new NodeHost<Node, NodeStatus, NodeConfig>(
  { start: (parts) => Node.start({ ...parts, limits: { maxMembers: 2 } }), gist: gistOf },
  false,
);

expose(host.api);
