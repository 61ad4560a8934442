import { APP_DEFAULTS, SIGNALING_RECONNECT_MS } from '../config/node-config.ts';
import type { NodeNotice } from '../node/contract.ts';
import { findMissingNeed } from './browser/needs.ts';
import { ClusterError } from './cluster-error.ts';
import { AppCluster, type AppSetup } from './app-cluster.ts';
import { workerStarter } from './browser/find-worker.ts';
import { checkIceServers, IceServers } from './mesh/ice-servers.ts';
import { parseOptions, type OpeningCall, type ParsedOptions } from './options.ts';
import type { Platform } from './platform.ts';
import { testHook } from './test-hook.ts';
import type { Cluster } from './types.ts';
import { browserPlatform } from './browser/platform.ts';

/** Each call opens one more cluster: a page may have several, of one app or of many. */
export async function open<V>(options: unknown, call: OpeningCall): Promise<Cluster<V>> {
  const hook = testHook();
  const [parsed, platform] = await prepare<V>(options, call);
  const iceServers = openIceServers(hook?.simulated ? { ...parsed, iceServers: [] } : parsed);
  await iceServers.renew();
  const { signalingUrl, relay, voting, storage = APP_DEFAULTS.storage.kind } = parsed;
  const setup: AppSetup<V> = {
    ...parsed,
    ...(call === 'createCluster' && { secret: platform.createSecret(), bootstrap: true }),
    platform,
    config: { ...APP_DEFAULTS, voting, storage: { kind: storage } },
    network: { signalingUrl, iceServers, relay, reconnectMs: SIGNALING_RECONNECT_MS, channel: 'auto' },
    onNotice: tell,
  };
  return AppCluster.open(hook?.adjust(setup, options) ?? setup);
}

/** Throws if no cluster can be opened, or if the options are invalid. */
export async function prepare<V>(
  options: unknown,
  call: Parameters<typeof parseOptions>[2],
): Promise<[ParsedOptions<V>, Platform]> {
  const simulated = testHook()?.simulated;
  if (simulated) return [parseOptions<V>(options, simulated.baseUrl, call), simulated.platform];
  const missing = await findMissingNeed();
  if (missing !== null) throw new ClusterError('not-running', 'failed', missing.reason);
  const parsed = parseOptions<V>(options, document.baseURI, call);
  return [parsed, browserPlatform(workerStarter(parsed.worker))];
}

/** Notices for developers go to the console. Messages for users are in the cluster's status. */
function tell({ level, text }: NodeNotice): void {
  // eslint-disable-next-line no-console
  if (level !== 'info') console.warn(`tabraft: ${text}`);
}

function openIceServers({
  iceServers: source,
  log,
}: Pick<ParsedOptions<unknown>, 'iceServers' | 'log'>): IceServers {
  // The reason may quote credentials, so a logger does not get it.
  const onFailure = (reason: string): void =>
    log
      ? log('warn', 'The function iceServers gave no new servers.', { type: 'notice' })
      : tell({ level: 'warning', text: `The function iceServers gave no new servers: ${reason}` });
  if (typeof source === 'function') return new IceServers([], source, onFailure);
  checkIceServers(source ?? []);
  return new IceServers(source, null, onFailure);
}
