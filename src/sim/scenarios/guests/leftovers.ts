import { RECEIPTS_PREFIX } from '../../../cluster/addon.ts';
import { GUESTS } from '../../../core/kv/reserved.ts';
import type { Referee } from '../../workload/referee.ts';

/** The cluster is idle. So it has deleted the names and the receipts whose invitation has ended, which would fill its state. */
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
