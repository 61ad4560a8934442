import { browserMeshWeb, Mesh, type MeshHandlers, deriveKeys, WITHOUT_NODE } from '../../../tab/index.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import { createId } from '../../../shared/base/base64url.ts';
import { createIceServers } from '../../site/ice-servers.ts';
import { CLASS } from './link.ts';

/** The prefix of a teacher's page id. A random id has it with a probability of one in sixteen million. */
const TEACHER = '-tr-';

/** How the pages of a class reach each other. */
export interface ClassNetwork {
  readonly config: Pick<PageConfig, 'iceServers' | 'signaling'>;
  readonly signalingUrl: string;
}

/** Connects a page to its class, without joining a cluster. Followers connect only to the teacher. */
export async function enterRoom(
  secret: string,
  role: 'teacher' | 'follower',
  { config, signalingUrl }: ClassNetwork,
  handlers: Pick<MeshHandlers, 'onChange' | 'onConnected' | 'onMessage'> & Partial<MeshHandlers>,
): Promise<Mesh> {
  const id = createId();
  // If refreshing the ICE servers fails, the previous ones stay in use.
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
