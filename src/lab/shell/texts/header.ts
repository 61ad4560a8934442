import { plural } from '../../common/texts/format.ts';

export const views = 'Views';
export const shown = ', shown';
export const present = 'Present';

/** How many of the tabs that the cluster wants are open. */
export function openTabs(open: number, wanted: number): string {
  return `${open} of ${plural(wanted, 'tab')}`;
}

export const kind = 'Kind of cluster';
export const real = 'Real tabs';
export const simulated = 'Simulated';
