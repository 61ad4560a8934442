import {
  GUEST_PROTOCOL,
  parseGuestLink,
  type GuestNetworkOptions,
  type HostSearch,
} from '../../cluster/extend.ts';
import type { SimTab } from '../tabs/platform/tab.ts';

/** What a guest that does without the library needs to reach a member. */
export interface RawGuest {
  readonly id: string;
  readonly search: HostSearch;
  readonly hello: { readonly type: 'hello'; readonly tab: string } & Record<string, unknown>;
}

export async function createRawGuest(
  { page, guestNetwork }: SimTab,
  app: string,
  link: string,
  /** A guest may keep both for another invitation. */
  { secret, tab } = { secret: page.time.createId(), tab: page.time.createId() },
): Promise<RawGuest> {
  const { address, token } = parseGuestLink(link);
  const options = { app, signalingUrl: 'wss://app.test/signaling' } as GuestNetworkOptions;
  return {
    id: `guest-${await guestNetwork.digest(secret)}`,
    search: guestNetwork.search(address, options, () => undefined),
    hello: { type: 'hello', version: GUEST_PROTOCOL, token, secret, tab },
  };
}
