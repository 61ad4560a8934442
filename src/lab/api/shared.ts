import { ClusterError, TEXT, SharedData } from '../../cluster/extend.ts';
import type { Shared } from '../../cluster/index.ts';
import type { PageConfig } from '../../config/schema.ts';
import { NO_NODE, type LabHandle } from '../lab-handle.ts';

export interface SharedDeps {
  readonly config: PageConfig;
  /** Null: no node runs. */
  started(): LabHandle | null;
  clusterId(): string;
  onChange(listener: () => void): () => void;
}

/**
 * `window.tabraft.cluster`: keys and locks as an app has them. A watch goes on when the node was crashed and is started
 * again. It ends when the tab leaves the cluster.
 */
export function createShared(deps: SharedDeps): Shared {
  const { limits, timing } = deps.config;
  const shared = new SharedData<string>({
    ...{ codec: TEXT, keyBytes: limits.keyBytes, requestTimeoutMs: timing.requestTimeoutMs },
    createChannel: () => new MessageChannel(),
    run: () => {
      const run = deps.started();
      if (run === null) throw new ClusterError('not-running', 'failed', NO_NODE);
      return run;
    },
    errorOf: ({ code, outcome, reason }) => new ClusterError(code, outcome, reason),
  });
  let clusterId = deps.clusterId();
  deps.onChange(() => {
    if (deps.clusterId() !== clusterId) shared.close();
    clusterId = deps.clusterId();
    const run = deps.started();
    if (run !== null) shared.follow(run);
  });
  return shared;
}
