import { withActions, type ActionMap, type ActionsOptions } from '../../src/actions/index.ts';
import { openGuest, type GuestOptions } from '../../src/cluster/guest.ts';
import type { SimTab } from '../../src/sim/tabs/platform/tab.ts';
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
