import { ClusterError } from '../../cluster/cluster-error.ts';
import { TEXT } from '../../cluster/data/codec.ts';
import { SharedData } from '../../cluster/data/shared-data.ts';
import type { Shared } from '../../cluster/types.ts';
import type { PageConfig } from '../../config/schema.ts';
import { NO_NODE, type LabMember } from '../lab-handle.ts';

export interface SharedPorts {
  readonly config: PageConfig;
  /** Null: no node runs. */
  started(): LabMember | null;
  clusterId(): string;
  onChange(listener: () => void): () => void;
}

/**
 * `window.tabraft.cluster`: keys and locks as an app has them. A watch goes on when the node was crashed and is started
 * again. It ends when the tab leaves the cluster.
 */
export function createShared(ports: SharedPorts): Shared {
  const { limits, timing } = ports.config;
  const shared = new SharedData<string>({
    ...{ codec: TEXT, keyBytes: limits.keyBytes, requestTimeoutMs: timing.requestTimeoutMs },
    run: () => {
      const run = ports.started();
      if (run === null) throw new ClusterError('not-running', 'failed', NO_NODE);
      return run;
    },
    errorOf: ({ code, outcome, reason }) => new ClusterError(code, outcome, reason),
  });
  let clusterId = ports.clusterId();
  ports.onChange(() => {
    if (ports.clusterId() !== clusterId) shared.close();
    clusterId = ports.clusterId();
    const run = ports.started();
    if (run !== null) shared.follow(run);
  });
  return shared;
}
