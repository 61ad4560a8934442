import {
  GUEST_PROTOCOL,
  IceServers,
  parseGuestLink,
  type MemberSearch,
} from '../../../../src/rooms/library/platform.ts';
import { SIGNALING_RECONNECT_MS } from '../../../../src/shared/config/node-config.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';

/** What a guest needs to reach a member without using the library. */
export interface RawGuest {
  readonly id: string;
  readonly search: MemberSearch;
  readonly hello: { readonly type: 'hello'; readonly tab: string } & Record<string, unknown>;
}

export async function createRawGuest(
  { page, guestNetwork }: SimTab,
  app: string,
  link: string,
  /** Pass these to reuse a guest's identity and tab id with another invitation. */
  { secret, tab } = { secret: page.time.createId(), tab: page.time.createId() },
): Promise<RawGuest> {
  const { address, token } = parseGuestLink(link);
  const iceServers = new IceServers([], null, () => undefined);
  const options = {
    app,
    signalingUrl: 'wss://app.test/signaling',
    reconnectMs: SIGNALING_RECONNECT_MS,
    iceServers,
  };
  return {
    id: `guest-${await guestNetwork.digest(secret)}`,
    search: guestNetwork.search(address, options, () => undefined),
    hello: { type: 'hello', version: GUEST_PROTOCOL, token, secret, tab, connection: 1 },
  };
}
