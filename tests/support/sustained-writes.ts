import { expect } from 'vitest';
import { bytesPerMs } from '../../src/rooms/simulated-browser/device/uplink.ts';
import type { OpenTab, SimTabs } from './sim-tabs.ts';
import { DSL, noise } from './slow-room.ts';

export async function timed(tabs: SimTabs, call: Promise<unknown>): Promise<number> {
  const from = tabs.time.now;
  await call;
  return tabs.time.now - from;
}

/** Repeats a call for `forMs`, and returns the duration of each. */
export async function repeat(tabs: SimTabs, forMs: number, pauseMs: number, call: () => Promise<unknown>) {
  const durations: number[] = [];
  const until = tabs.time.now + forMs;
  while (tabs.time.now < until) {
    durations.push(await timed(tabs, call()));
    await tabs.sleep(pauseMs);
  }
  return durations;
}

/** Saves a document in a loop, and returns the bytes saved per millisecond. */
export async function keepSaving(
  tabs: SimTabs,
  { cluster }: OpenTab,
  bytes: number,
  forMs: number,
  loops = 1,
) {
  const value = noise('document', bytes);
  const saving = Array.from({ length: loops }, () =>
    repeat(tabs, forMs, 0, () => cluster.put('document', value)),
  );
  return ((await Promise.all(saving)).flat().length * bytes) / forMs;
}

/** The writer must get half of a slow uplink, while the others' small writes stay prompt. */
export async function expectPaced(
  tabs: SimTabs,
  writer: OpenTab,
  others: OpenTab[],
  bytes: number,
  forMs: number,
  loops = 1,
) {
  writer.tab.browser.uplink.limit = DSL;
  const [rate, ...durations] = await Promise.all([
    keepSaving(tabs, writer, bytes, forMs, loops),
    ...others.map(({ cluster }) => repeat(tabs, forMs, 1500, () => cluster.put('small', 'x'))),
  ]);
  const copies = others.filter(({ tab }) => tab.browser !== writer.tab.browser).length;
  expect(Math.max(...durations.flat())).toBeLessThan(2000);
  expect((copies * rate) / bytesPerMs(DSL.mbps)).toBeGreaterThan(0.5);
}
