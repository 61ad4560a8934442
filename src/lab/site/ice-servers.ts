import { IceServers } from '../../tab/index.ts';
import type { PageConfig } from '../../shared/config/schema.ts';
import { loadConfig } from './load-config.ts';

/** Provides the ICE servers. If they have credentials, rereads config.json to pick up any that the host has renewed. */
export function createIceServers(
  { iceServers }: Pick<PageConfig, 'iceServers'>,
  onFailure: (reason: string) => void,
): IceServers {
  const mayExpire = iceServers.some(({ credential }) => credential !== undefined);
  const ask = async (): Promise<RTCIceServer[]> => (await loadConfig()).iceServers;
  return new IceServers(iceServers.length === 0 ? null : iceServers, mayExpire ? ask : null, onFailure);
}
