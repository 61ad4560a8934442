import type { Advice, Problem } from './advice.ts';
import { remedyFor, type RemedyPlatform } from './remedy.ts';

const STEPS: Partial<Record<Advice, string>> = {
  reload: 'Reload it.',
  'follow-message': 'Close all tabs of this site, and open it again.',
};

/**
 * Describes an edit that was refused because the schema lacks the stored property `name`. A page cannot tell a newer
 * deploy's property from one that was removed on purpose, so the advice escalates if a reload has not helped.
 */
export function problemOfRefusedEdit(platform: RemedyPlatform, app: string, name: string): Problem {
  const advice =
    remedyFor(platform, `property/${app}/${name}`, { highest: 1, isOutdated: true })?.advice ?? 'reload';
  const step = STEPS[advice];
  const fix = `the site’s owner must change the app’s schema, so that it keeps "${name}".`;
  const remedy =
    step === undefined ? `A reload has not helped, so ${fix}` : `${step} If that does not help, ${fix}`;
  return {
    message: `This page cannot change data that another version of the app has saved. ${remedy}`,
    advice,
  };
}
