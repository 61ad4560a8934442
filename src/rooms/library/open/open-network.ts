import { SIGNALING_RECONNECT_MS } from '../../../shared/config/node-config.ts';
import type { NodeNotice } from '../../../node/contract/contract.ts';
import { checkIceServers, IceServers } from '../../../tab/webrtc/ice-servers.ts';
import type { ParsedOptions } from '../api/options.ts';
import type { PageNetworkOptions } from '../../../tab/supervisor/connections.ts';

/** Returns the page's network options, and starts fetching the STUN and TURN servers in the background. */
export function openNetwork<V>(parsed: ParsedOptions<V>, isSimulated: boolean): PageNetworkOptions {
  const { signalingUrl, relay } = parsed;
  const iceServers = openIceServers(isSimulated ? { ...parsed, iceServers: [] } : parsed);
  void iceServers.renew();
  return { signalingUrl, iceServers, relay, reconnectMs: SIGNALING_RECONNECT_MS, channel: 'auto' };
}

/** Prints a warning or error for developers to the console. Messages for users belong in the cluster's status. */
export function tell({ level, text }: NodeNotice): void {
  // oxlint-disable-next-line no-console
  if (level !== 'info') console.warn(`tabraft: ${text}`);
}

/** Sends a warning to the app's logger, or to the console if there is no logger. */
export function warn({ log }: Pick<ParsedOptions<unknown>, 'log'>, text: string): void {
  if (log) log('warn', text, { type: 'notice' });
  else tell({ level: 'warning', text });
}

function openIceServers({
  iceServers: source,
  log,
}: Pick<ParsedOptions<unknown>, 'iceServers' | 'log'>): IceServers {
  // Omit the reason when writing to the app's logger, because it may contain credentials.
  const onFailure = (reason: string): void =>
    log
      ? log('warn', 'The iceServers function returned no new servers.', { type: 'notice' })
      : tell({ level: 'warning', text: `The iceServers function returned no new servers: ${reason}` });
  if (typeof source === 'function') return new IceServers([], source, onFailure);
  checkIceServers(source ?? []);
  return new IceServers(source, null, onFailure);
}
