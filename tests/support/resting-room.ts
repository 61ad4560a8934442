import { assert } from 'vitest';
import type { SimTab } from '../../src/rooms/simulated-browser/tab.ts';
import { Holder } from './lock-holder.ts';
import type { OpenTab, SimTabs } from './sim-tabs.ts';

export function replicaOf({ tab }: { readonly tab: SimTab }) {
  const replica = tab.worker?.replica;
  assert(replica);
  return replica;
}

export const isQuiescent = (each: { readonly tab: SimTab }): boolean => replicaOf(each).driver.isQuiescent;

/** Returns how long that took. */
export async function timeUntil(tabs: SimTabs, holds: () => boolean): Promise<number> {
  const start = tabs.time.now;
  await tabs.until(holds);
  return tabs.time.now - start;
}

export function untilResting(tabs: SimTabs, all: readonly OpenTab[]): Promise<number> {
  return timeUntil(tabs, () => all.every(isQuiescent));
}

/** Whether the tab rests at any moment of that time. */
export async function restsWithin(tabs: SimTabs, ms: number, one: OpenTab): Promise<boolean> {
  const end = tabs.time.now + ms;
  await tabs.until(() => isQuiescent(one) || tabs.time.now > end);
  return isQuiescent(one);
}

/** The page and its worker stop, and their connections stay open. */
export function hang({ tab }: OpenTab): void {
  tab.page.freeze();
  tab.worker?.thread.freeze();
}

export async function hold({ cluster }: OpenTab, name = 'job'): Promise<Holder> {
  const holder = new Holder(cluster.locks, {}, name);
  await holder.granted;
  return holder;
}
