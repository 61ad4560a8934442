/** A guest that sends rising numbers while the member that serves it stalls. */

import { expect } from 'vitest';
import type { Guest } from '../../src/rooms/library/guest.ts';
import type { Cluster, LiveView } from '../../src/rooms/library/index.ts';
import type { SimTab } from '../../src/rooms/simulated-browser/tab.ts';
import type { SimTabs } from './sim-tabs.ts';

export const APP = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
const STEP_MS = 300;
const MAX_VISITS = 40;

export interface RoomOptions {
  readonly members?: number;
  readonly hostRole?: 'leader' | 'follower';
}

export async function openRoomWithGuest(
  tabs: SimTabs,
  { members = 3, hostRole = 'follower' }: RoomOptions = {},
) {
  const hostAt = hostRole === 'leader' ? 0 : 1;
  const opened: { tab: SimTab; cluster: Cluster<unknown> }[] = [];
  for (let at = 0; at < members; at += 1) {
    const tab = tabs.openTab();
    const link = opened[0] && { invitation: opened[0].cluster.invitation };
    const cluster: Cluster<unknown> = await tab.openCluster({ ...APP, ...link });
    await cluster.ready();
    opened.push({ tab, cluster });
  }
  await tabs.sleep(8000);
  const host = opened[hostAt] ?? expect.unreachable();
  const others = opened.filter((each) => each !== host);
  const watcher = others[0]?.cluster ?? expect.unreachable();
  const invitation = await watcher.invite({ presence: ['cursors'], channels: ['cursors', 'chat'] });
  const isServedByHost = async () => (await host.cluster.diagnose()).guests.servedTabs === 1;
  // Guests choose their member at random.
  for (let visit = 0; visit < MAX_VISITS; visit += 1) {
    const guestTab = tabs.openTab();
    const guest: Guest<unknown> = await guestTab.openGuest({ ...APP, invitation });
    await tabs.sleep(12_000);
    if (await isServedByHost()) return { host, others, watcher, guest, guestTab, isServedByHost };
    await guest.close();
  }
  throw new Error('No guest chose the host.');
}

export type Room = Awaited<ReturnType<typeof openRoomWithGuest>>;

/** Collects the values of the only entry, from its first appearance. `gone` stands for its absence. */
export function follow(view: LiveView<unknown>): unknown[] {
  const seen: unknown[] = [];
  view.subscribe(({ entries }) => {
    const value = entries[0]?.value ?? 'gone';
    if (value !== (seen.at(-1) ?? 'gone')) seen.push(value);
  });
  return seen;
}

/** `page` blocks only the main thread, so the member's node keeps its lease and its role. */
export type Stall = 'device' | 'page';

export async function stall(tabs: SimTabs, { page, browser }: SimTab, what: Stall, forMs: number) {
  if (what === 'device') browser.sleep();
  else page.freeze();
  await tabs.sleep(forMs);
  if (what === 'device') browser.wake();
  else page.thaw();
}

/** Returns what another member sees of the guest's numbers, which continue until shortly after the stall. */
export async function sendThroughStall(tabs: SimTabs, room: Room, what: Stall, stallMs: number) {
  const { host, watcher, guest } = room;
  const presence = follow(watcher.presence('cursors'));
  const channel: unknown[] = [];
  watcher.channel('cursors').subscribe(({ value }) => channel.push(value));
  const own = guest.presence('cursors');
  const { send } = guest.channel('cursors');
  await own.set(0);
  const stalled = tabs.sleep(1000).then(() => stall(tabs, host.tab, what, stallMs));
  const last = Math.ceil((stallMs + 5000) / STEP_MS);
  for (let step = 1; step <= last; step += 1) {
    await tabs.sleep(STEP_MS);
    void own.set(step);
    send(step);
  }
  await stalled;
  await tabs.sleep(20_000);
  return { presence, channel, last };
}

export function isRising(values: readonly unknown[]): boolean {
  return values.every((value, at) => typeof value === 'number' && value > Number(values[at - 1] ?? -1));
}
