import { createDoor, digest } from './door.ts';
import type { GuestNetwork } from './network.ts';

export const browserGuestNetwork: GuestNetwork = {
  digest,
  createDoor,
  listen: () => ({ close: () => undefined }),
  search: () => {
    throw new Error('not implemented');
  },
};
