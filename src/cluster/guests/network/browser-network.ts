import { createDoor, digest } from './door.ts';
import { listen } from './listen.ts';
import type { GuestNetwork } from './network.ts';
import { search } from './search.ts';

export const browserGuestNetwork: GuestNetwork = { digest, createDoor, listen, search };
