import Peer from '#simple-peer';
import type { MeshWeb } from '../webrtc/mesh-web.ts';
import { queryNetworkPermission } from '../webrtc/network-permission.ts';
import { browserWeb } from './web.ts';

export function browserMeshWeb(): MeshWeb {
  return { ...browserWeb, createPeer: (options) => new Peer(options), queryNetworkPermission };
}
