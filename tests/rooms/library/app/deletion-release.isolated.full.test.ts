import { describe, expect, it } from 'vitest';
import { LEFT_BEHIND, LOST_WRITE, STILL_VISIBLE, STRANDED } from '../../../support/deletions/ledger.ts';
import { SharedComputer } from '../../../support/deletions/shared-computer.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab } from '../../../support/release-tabs.ts';

/** Only about one seed in a thousand opens a hidden room without its link, as the first one does. */
const SEEDS = [1148, ...Array.from({ length: 500 }, (_, at) => at + 1)];
const BUGS = {
  '0.9.0': [
    `${LOST_WRITE} to an earlier deletion.`,
    `${LOST_WRITE} to the deletion of another room.`,
    `${LEFT_BEHIND} a damaged replica.`,
  ],
  '1.0.0': [
    `${STILL_VISIBLE} finds its room listed.`,
    `${STILL_VISIBLE} opens its room without the link.`,
    `${STILL_VISIBLE} acts as the former guest.`,
    `${STILL_VISIBLE} sees its data in a view.`,
    `${STRANDED}.`,
  ],
};

describe.runIf(hasReleases())('the deletion seeds', () => {
  it.each(['0.9.0', '1.0.0'] as const)(
    'find the bugs of release %s',
    { timeout: 600_000 },
    async (version) => {
      const code = await loadRelease(version);
      const missing = new Set(BUGS[version]);
      for (const seed of SEEDS) {
        if (missing.size === 0) break;
        const computer = new SharedComputer(
          seed,
          (tabs, browser) => new ReleaseTab(code, tabs, browser),
          false,
        );
        await computer.run().catch((error: unknown) => {
          const { message, cause = [] } = error as { message: string; cause?: string[] };
          for (const found of [message, ...cause]) missing.delete(found);
        });
      }
      expect([...missing]).toEqual([]);
    },
  );
});
