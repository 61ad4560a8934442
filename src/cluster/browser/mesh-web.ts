import Peer from '#simple-peer';
import type { MeshWeb } from '../mesh/paths/mesh-web.ts';
import { queryNetworkPermission } from '../net/network-permission.ts';
import { browserWeb } from './web.ts';

export function browserMeshWeb(): MeshWeb {
  return { ...browserWeb, createPeer: (options) => new Peer(options), queryNetworkPermission };
}
