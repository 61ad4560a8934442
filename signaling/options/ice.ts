import { type Config, isTurnServer } from '../../src/shared/config/schema.ts';
import type { Ice } from '../protocol/messages.ts';
import { createTurnCredentials } from './turn.ts';

/** The STUN and TURN servers that a signaling server hands to its pages. */
export interface IceSettings {
  readonly iceServers: Config['iceServers'];
  readonly turnSecret: string | null;
}

/** Gives fresh credentials to each TURN server that has none of its own. */
export function withCredentials({ iceServers, turnSecret }: IceSettings): Ice['servers'] {
  return iceServers.map((server) => {
    const isComplete = server.username !== undefined && server.credential !== undefined;
    if (turnSecret === null || isComplete || !isTurnServer(server)) return server;
    return { ...server, ...createTurnCredentials(turnSecret) };
  });
}

/** The field `ice` of a message. It is absent if the server has no ICE servers and no STUN port. */
export function iceField(settings: IceSettings, stunPort: number | null): { ice?: Ice } {
  const servers = withCredentials(settings);
  if (stunPort !== null) return { ice: { servers, stunPort } };
  return servers.length === 0 ? {} : { ice: { servers } };
}
