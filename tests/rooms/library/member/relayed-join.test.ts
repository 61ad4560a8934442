import { expect, it } from 'vitest';
import { inTabs } from '../../../support/sim-tabs.ts';

const ROUND_TRIP_MS = 1000;

// The seed decides which page dials.
it.each([1, 2, 3, 4])('a newcomer writes over the relay within eleven round trips, with seed %i', (seed) =>
  inTabs(
    async (tabs) => {
      await tabs.gather('a');
      await tabs.sleep(8 * ROUND_TRIP_MS);
      const tab = tabs.openTab();
      tab.browser.iceDelayMs = 60_000;
      const openedAt = tabs.time.now;
      await (await tabs.open(tab)).cluster.put('key', 'value', { timeoutMs: 60_000 });
      expect(Math.round((tabs.time.now - openedAt) / ROUND_TRIP_MS)).toBeLessThanOrEqual(11);
    },
    { seed, networkMs: [ROUND_TRIP_MS / 2, ROUND_TRIP_MS / 2] },
  )(),
);
