import { expect, it } from 'vitest';
import { untilResting } from '../../../../support/resting-room.ts';
import { inTabs, votersIn } from '../../../../support/sim-tabs.ts';
import { DSL, fillRows } from '../../../../support/slow-room.ts';

it.each([1, 2, 3, 4])(
  'learners are promoted after a long download, before the room becomes idle (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        const [creator] = await tabs.gather('a');
        await fillRows(creator.cluster, 12);
        creator.tab.browser.uplink.limit = DSL;
        const all = [creator, await tabs.open(), await tabs.open()];
        await tabs.sleep(20_000);
        await untilResting(tabs, all);
        expect(votersIn(creator)).toBe('ABC');
      },
      // With a slow disk, the transfer has ended well before the learner's last acknowledgement.
      { seed, networkMs: [5, 12], diskMs: [300, 500] },
    )(),
);
