import type { Instance, Options } from 'simple-peer';
import type { Web } from '../../net/web.ts';

/** What the mesh needs beyond a guest. These are apart, so that a guest's bundle lacks simple-peer. */
export interface MeshWeb extends Web {
  createPeer(options: Options): Instance;
  /** Null: this browser lets every page connect in the local network. */
  queryNetworkPermission(): Promise<PermissionStatus | null>;
}
