import type { Instance, Options } from 'simple-peer';
import type { Web } from '../net/web.ts';

/** The browser APIs that only the mesh needs. They are separate to keep simple-peer out of the guest bundle. */
export interface MeshWeb extends Web {
  createPeer(options: Options): Instance;
  /** Queries the permission to connect within the local network. Resolves with null if this page needs none. */
  queryNetworkPermission(): Promise<PermissionStatus | null>;
}
