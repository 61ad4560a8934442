import { beforeAll, describe, expect, it } from 'vitest';
import { LEFT_BEHIND, LOST_WRITE } from '../../../support/deletions/ledger.ts';
import { SharedComputer } from '../../../support/deletions/shared-computer.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../support/release-tabs.ts';

const MAX_SEEDS = 500;
const BUGS = [
  `${LOST_WRITE} to an earlier deletion.`,
  `${LOST_WRITE} to the deletion of another room.`,
  `${LEFT_BEHIND} a damaged replica.`,
];

describe.runIf(hasReleases())('the deletion seeds', () => {
  let code: ReleaseCode;
  beforeAll(async () => {
    code = await loadRelease('0.9.0');
  }, 120_000);

  it('find the three deletion bugs of release 0.9.0', { timeout: 600_000 }, async () => {
    const missing = new Set(BUGS);
    for (let seed = 1; seed <= MAX_SEEDS && missing.size > 0; seed += 1) {
      const computer = new SharedComputer(seed, (tabs, browser) => new ReleaseTab(code, tabs, browser));
      await computer.run().catch((error: unknown) => missing.delete((error as Error).message));
    }
    expect([...missing]).toEqual([]);
  });
});
