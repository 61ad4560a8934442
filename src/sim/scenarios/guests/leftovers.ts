import { RECEIPTS_PREFIX } from '../../../library/addon.ts';
import { GUESTS } from '../../../core/kv/reserved.ts';
import type { Referee } from '../../workload/referee.ts';

/**
 * Checks that an idle cluster has deleted the names and receipts of ended invitations, which would otherwise
 * accumulate.
 */
export function checkLeftovers(referee: Referee): void {
  const { values } = referee.oracle.latest;
  const has = (path: string | undefined): boolean => values.has(`${GUESTS}invitations/${path}`);
  for (const [key, value] of values) {
    if (key.startsWith(`${GUESTS}names/`)) referee.check(has(value), 'swept', `${key} was not deleted`);
    if (!key.startsWith(`${RECEIPTS_PREFIX}guest-`)) continue;
    const [guest, invitation] = key.slice(RECEIPTS_PREFIX.length).split('.');
    referee.check(has(invitation) && !has(`${invitation}/${guest}`), 'swept', `${key} was not deleted`);
  }
}
