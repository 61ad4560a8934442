import type { Web } from '../../net/web.ts';
import { createGuestKeys, digest } from './guest-keys.ts';
import { listen } from './listen.ts';
import type { GuestNetwork } from './network.ts';
import { search } from './search.ts';

export function guestNetworkOf(web: Web): GuestNetwork {
  return {
    digest: (text) => digest(web.crypto, text),
    createGuestKeys: () => createGuestKeys(web.crypto),
    listen: (...given) => listen(web, ...given),
    search: (...given) => search(web, ...given),
  };
}
