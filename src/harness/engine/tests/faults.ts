import { COMMON_FAULTS, type NemesisKind } from '../../../instruments/proxy/kinds.ts';
import { Inconclusive } from '../../cluster/script-driver.ts';
import type { TestRun } from '../test-run.ts';
import { reasonOf } from '../words.ts';

/**
 * A voter permanently loses its storage. Its tab rejoins as a new member, and the old member is removed. No other fault
 * may overlap with this one, because the cluster could not tolerate a second loss.
 */
const wipe: NemesisKind<TestRun> = {
  name: 'wipe',
  needs: ['wipe'],
  isAlone: true,
  async inject(run, victim) {
    await run.act('wipe', victim);
    const undo = async (): Promise<void> => {
      const removed = await run.removeMember(victim);
      if (removed.outcome !== 'ok')
        throw new Inconclusive(`${victim}, which was wiped, could not be removed: ${reasonOf(removed)}`);
    };
    return { what: `wipe of ${victim}`, undo };
  },
};

export const FAULT_KINDS: readonly NemesisKind<TestRun>[] = [...COMMON_FAULTS, wipe];
