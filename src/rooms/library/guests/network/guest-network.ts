import type { Web } from '../../../../tab/net/web.ts';
import { createGuestKeys, digest } from './guest-keys.ts';
import { listen } from './listen.ts';
import type { GuestNetwork, GuestSide } from './network.ts';
import { search } from './search.ts';

export function guestSideOf(web: Web): GuestSide {
  return {
    digest: (text) => digest(web.crypto, text),
    search: (...given) => search(web, ...given),
  };
}

export function guestNetworkOf(web: Web): GuestNetwork {
  return {
    ...guestSideOf(web),
    createGuestKeys: () => createGuestKeys(web.crypto),
    listen: (...given) => listen(web, ...given),
  };
}
