import type { ParseLoss } from '../../../tab/api/parse-loss.ts';
import type { Advice, Problem } from './advice.ts';
import { remedyFor, type RemedyPlatform } from './remedy.ts';

const STEPS: Partial<Record<Advice, string>> = {
  reload: 'Reload it.',
  'follow-message': 'Close all tabs of this site, and open it again.',
};

/**
 * Describes an edit that was refused because the schema drops or replaces the stored property `name`. A page cannot
 * tell a newer deploy's data from an older one's, so the advice escalates if a reload has not helped.
 */
export function problemOfRefusedEdit(
  platform: RemedyPlatform,
  app: string,
  { kind, name }: ParseLoss,
): Problem {
  const advice =
    remedyFor(platform, `property/${app}/${name}`, { highest: 1, isOutdated: true })?.advice ?? 'reload';
  const step = STEPS[advice];
  const fix =
    kind === 'dropped'
      ? `the site’s owner must change the app’s schema, so that it keeps "${name}".`
      : `the site’s owner must migrate the data, or change the app’s schema so that it accepts the stored "${name}".`;
  const remedy =
    step === undefined ? `A reload has not helped, so ${fix}` : `${step} If that does not help, ${fix}`;
  return {
    message: `This page cannot change data that another version of the app has saved. ${remedy}`,
    advice,
  };
}
