import { html, type TemplateResult } from 'lit';
import type { LinkCounters } from '../../model/api.ts';
import { formatCount } from '../../model/texts/format.ts';

export const noLinks = 'There are no links yet: open another tab.';
export const links = 'Links between members';
export const fromTo = 'from ↓ to →';

export const surplus = 'Deliveries can exceed sends, because a duplicated message arrives twice.';
export const countedApart =
  'The sender and receiver also report their counts at different times, and a node’s counts reset when ' +
  'it restarts or goes offline.';

/** `rules`: the ids of the rules that cause this `state`. */
export function link(from: string, to: string, state: string, rules: readonly string[]): string {
  return `${from} to ${to}: ${state}${rules.length === 0 ? '' : ` by ${rules.join(', ')}`}`;
}

/** Describes a link's state and message counts. `counters` is undefined if no tab has reported them. */
export function details(
  from: string,
  to: string,
  state: string,
  rules: readonly string[],
  counters: LinkCounters | undefined,
): TemplateResult {
  const counts = Object.entries(counters ?? {})
    .filter((entry): entry is [string, number] => typeof entry[1] === 'number')
    .filter(([what, count]) => count > 0 || what === 'sent' || what === 'delivered')
    .map(([what, count]) => `${formatCount(count)} ${what}`)
    .join(', ');
  const by = rules.length === 0 ? '' : ` (${rules.join(', ')})`;
  // Use one text node. Otherwise a longer number would cause a layout shift of the text after it.
  return html`<strong>${from} to ${to}</strong>${`: ${state}${by}. ${counts}.`}`;
}
