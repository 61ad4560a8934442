import { expect } from 'vitest';
import { withActions, type ActionMap, type ActionsOptions } from '../../src/rooms/library/actions/index.ts';
import { openGuest, type GuestOptions } from '../../src/rooms/library/guest.ts';
import { IceServers } from '../../src/rooms/library/platform.ts';
import { MessageStream } from '../../src/rooms/library/guests/protocol/message-stream.ts';
import { parseGuestLink } from '../../src/rooms/library/api/guest-link.ts';
import { GUEST_PROTOCOL, type MemberMessage } from '../../src/rooms/library/guests/protocol/messages.ts';
import type { SimTab } from '../../src/rooms/simulated-browser/tab.ts';
import type { SimTabs } from './sim-tabs.ts';

/** Opens a guest with JSON values, by default on a new device. It does not wait for a member. */
export async function visit(
  tabs: SimTabs,
  invitation: string,
  tab: SimTab = tabs.openTab(),
  more: Partial<GuestOptions<unknown>> = {},
) {
  const options = { app: 'test', signaling: '/signaling', invitation, ...more, codec: 'json' } as const;
  return { tab, guest: await tab.inPage(() => openGuest<unknown>(options)) };
}

/** Opens a guest with actions, and waits until it is served. */
export async function visitWith<A extends ActionMap<unknown>>(
  tabs: SimTabs,
  invitation: string,
  options: ActionsOptions<A>,
  tab?: SimTab,
) {
  const opened = await visit(tabs, invitation, tab);
  await opened.guest.ready();
  return { ...opened, ...withActions(opened.guest, options) };
}

export const FORBIDDEN = { code: 'forbidden', outcome: 'failed' };

/** A guest that sends whatever a test likes. `hello` overrides fields of its greeting. Null: it does not greet. */
export async function rawGuest(tabs: SimTabs, link: string, hello: object | null = {}) {
  const tab = tabs.openTab();
  const { address, token } = parseGuestLink(link);
  const iceServers = new IceServers([], null, () => undefined);
  const options = {
    app: 'test',
    signalingUrl: 'wss://app.test/signaling',
    reconnectMs: [1, 1],
    iceServers,
  } as const;
  const search = tab.guestNetwork.search(address, options, () => undefined);
  await tabs.until(() => search.members.length > 0);
  const received: MemberMessage[] = [];
  const wire = search.dial(search.members[0] ?? expect.unreachable());
  const stream = new MessageStream(wire, tab.page, {
    onMessage: (message) => received.push(message as MemberMessage),
    onEnd: () => undefined,
  });
  const ids = { secret: tabs.time.createId(), tab: tabs.time.createId() };
  if (hello !== null) {
    stream.send({ type: 'hello', version: GUEST_PROTOCOL, token, connection: 1, ...ids, ...hello });
    await tabs.until(() => received.length > 0 || stream.isClosed);
  }
  return { stream, wire, received };
}
