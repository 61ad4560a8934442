import { browserMeshWeb, Mesh, type MeshHandlers, deriveKeys, WITHOUT_NODE } from '../../../cluster/lab.ts';
import type { PageConfig } from '../../../config/schema.ts';
import { createId } from '../../../base/base64url.ts';
import { createIceServers } from '../../site/ice-servers.ts';
import { CLASS } from './link.ts';

/** The page ids of teachers begin with this. Only one random id in sixteen million does. */
const TEACHER = '-tr-';

/** How the pages of a class reach each other. */
export interface ClassNetwork {
  readonly config: Pick<PageConfig, 'iceServers' | 'signaling'>;
  readonly signalingUrl: string;
}

/**
 * Connects a page to its class. The teacher is connected to everybody, and all others only to the teacher. None of them
 * is a member of a cluster by this.
 */
export async function enterRoom(
  secret: string,
  role: 'teacher' | 'follower',
  { config, signalingUrl }: ClassNetwork,
  handlers: Pick<MeshHandlers, 'onChange' | 'onConnected' | 'onMessage'> & Partial<MeshHandlers>,
): Promise<Mesh> {
  const id = createId();
  // If there are no new ones, the former ones stay.
  const servers = createIceServers(config, () => undefined);
  return new Mesh(
    browserMeshWeb(),
    {
      keys: await deriveKeys(secret, CLASS),
      page: role === 'teacher' ? `${TEACHER}${id.slice(TEACHER.length)}` : id,
      isWanted: (page) => page.startsWith(TEACHER) !== (role === 'teacher'),
      memberId: id,
      iceServers: servers.list,
      renewer: servers,
      signalingUrl,
      reconnectMs: config.signaling.reconnectMs,
    },
    WITHOUT_NODE,
    { onSignaling: () => handlers.onChange(), onRejected: () => undefined, ...handlers },
  );
}
