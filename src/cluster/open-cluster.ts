import { NODE_DEFAULTS, SIGNALING_RECONNECT_MS, type NodeConfig } from '../config/node-config.ts';
import { messageOf } from '../core/error-text.ts';
import type { NodeNotice, NodeStatus } from '../node/contract.ts';
import { findMissingNeed } from './browser/needs.ts';
import { ClusterCatalog } from './browser/catalog.ts';
import { ClusterError } from './cluster-error.ts';
import { AppCluster, type AppMember } from './app-cluster.ts';
import { startWorker } from './browser/find-worker.ts';
import { checkIceServers, IceServers, type AskForIceServers } from './mesh/ice-servers.ts';
import { NodeHandle } from './supervisor/node-handle.ts';
import { Supervisor } from './supervisor/supervisor.ts';
import { deriveKeys } from './mesh/secret.ts';
import { parseOptions, type ClusterOptions, type ParsedOptions } from './options.ts';
import { freeSlot, tabMemory } from './supervisor/tab-memory.ts';
import type { Cluster } from './types.ts';

/** Each call opens one more cluster: a page may have several, of one app or of many. */
export async function open<V>(options: ClusterOptions<V>): Promise<Cluster<V>> {
  const missing = await findMissingNeed();
  if (missing !== null) throw new ClusterError('not-running', 'failed', missing.reason);
  const parsed = parseOptions<V>(options, document.baseURI);
  const iceServers = openIceServers(parsed.iceServers);
  await iceServers.renew();
  const catalog = new ClusterCatalog(parsed.app);
  try {
    if (parsed.secret === null)
      return await catalog.withOwnCluster((secret, bootstrap) =>
        join(parsed, iceServers, catalog, secret, bootstrap),
      );
    // An invitation that is new here may be to a cluster that is long gone. It is remembered once it has been joined.
    await catalog.rememberKnown(parsed.secret);
    return await join(parsed, iceServers, catalog, parsed.secret, false);
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    throw new ClusterError('not-running', 'failed', `The cluster cannot be opened: ${messageOf(error)}`, {
      cause: error,
    });
  }
}

/** Resolves once this tab's node runs, whether or not another tab can be reached. */
async function join<V>(
  options: ParsedOptions<V>,
  iceServers: IceServers,
  catalog: ClusterCatalog,
  secret: string,
  bootstrap: boolean,
): Promise<Cluster<V>> {
  const { app, signalingUrl, worker, codec } = options;
  const keys = await deriveKeys(secret, app);
  const slot = freeSlot(keys.clusterId);
  let cluster: AppCluster<V> | null = null;
  const supervisor = new Supervisor<AppMember>(
    {
      ...{ app, catalog, memory: tabMemory(), memoryKey: slot.key },
      createRun: ({ onJoined, onObsolete, onStopped, ...run }) =>
        new NodeHandle<NodeStatus, NodeConfig>(
          {
            ...run,
            config: NODE_DEFAULTS,
            network: { signalingUrl, iceServers, reconnectMs: SIGNALING_RECONNECT_MS, channel: 'auto' },
            nodeWorker: startWorker(worker),
          },
          { onChange: () => cluster?.onChange(), onNotice: tell, onJoined, onObsolete, onStopped },
        ),
      onNamed: () => undefined,
      onChange: () => cluster?.onChange(),
      onNotice: tell,
    },
    keys,
    bootstrap,
  );
  // Back from the back/forward cache, connections are closed and the lock may be somebody else's.
  const onPageShow = (event: PageTransitionEvent): void => {
    if (event.persisted)
      supervisor.restart(false).catch((error: unknown) => tell({ level: 'error', text: messageOf(error) }));
  };
  const onVisible = (): void => {
    if (document.visibilityState === 'visible') supervisor.onSeen();
  };
  const release = (): void => {
    removeEventListener('pageshow', onPageShow);
    document.removeEventListener('visibilitychange', onVisible);
    slot.release();
  };
  try {
    await supervisor.start();
    const reason = supervisor.run?.stoppedReason ?? null;
    // A member that was removed earlier is being replaced.
    if (reason !== null && !supervisor.isChanging) throw new ClusterError('not-running', 'failed', reason);
    // The node's first report may still be on its way, and without it the status would name no members.
    if (supervisor.run?.status === null) await supervisor.run.refresh();
  } catch (error) {
    release();
    await supervisor.close();
    throw error;
  }
  addEventListener('pageshow', onPageShow);
  document.addEventListener('visibilitychange', onVisible);
  cluster = new AppCluster(supervisor, codec, release);
  return cluster;
}

/** What a developer should know goes to the console. What users should know is in the cluster's status. */
function tell({ level, text }: NodeNotice): void {
  // eslint-disable-next-line no-console
  if (level !== 'info') console.warn(`tabraft: ${text}`);
}

function openIceServers(source: RTCIceServer[] | AskForIceServers): IceServers {
  const onFailure = (reason: string): void =>
    tell({ level: 'warning', text: `The function iceServers gave no new servers: ${reason}` });
  if (typeof source === 'function') return new IceServers([], source, onFailure);
  checkIceServers(source);
  return new IceServers(source, null, onFailure);
}
