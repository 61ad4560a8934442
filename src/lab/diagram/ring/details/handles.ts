import { html, nothing, svg } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { icon } from '../../../common/icons.ts';
import type { DrawnLink } from '../links.ts';
import type { Sight } from './sight.ts';
import { linkText, paths, withPath } from '../../texts/ring/link.ts';

const SCISSORS = svg`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d="M5.6 5.6 14 12.6M5.6 10.4 14 3.4M3.9 2a2.1 2.1 0 1 1 0 4.2 2.1 2.1 0 0 1 0-4.2zM3.9 9.8a2.1 2.1 0 1 1 0 4.2 2.1 2.1 0 0 1 0-4.2z" /></svg>`;

/** The two diagonals of four members cross in the middle. */
const ON_DIAGONAL = 0.66;
/** In a large ring, the middle of a link to the next member but one is too close to the member between them. */
const PAST_NEIGHBOUR = 0.72;

/** A button on each link, by which a person breaks and heals it. */
export function handles(
  links: readonly DrawnLink[],
  { figures, choice, picture: { rules } }: Sight,
): unknown {
  const { hub, chosen } = choice;
  const names = figures.flatMap(({ name, place }) => (place.isSmall ? [] : name));
  const shown = links.filter(
    ({ ends, a, b }) => !a.isSmall && !b.isSmall && (hub === null || ends.includes(hub)),
  );
  return repeat(
    shown,
    ({ ends }) => String(ends),
    ({ ends, a, b, state, path }) => {
      const part = partOfWay(ends, names, hub);
      const label = path === null ? linkText(rules, ...ends) : withPath(linkText(rules, ...ends), path);
      return html`<button
        class="link ${state}"
        data-name=${String(ends)}
        style="--x: ${a.x + (b.x - a.x) * part}; --y: ${a.y + (b.y - a.y) * part}"
        aria-pressed=${String(chosen) === String(ends) ? 'true' : 'false'}
        aria-label=${label}
        title=${label}
        @click=${() => choice.choose(ends)}
      >
        ${state === 'cut' ? icon('failed') : state === 'disturbed' ? icon('slow') : SCISSORS}
        ${path === null ? nothing : html`<span class="path">${paths[path]}</span>`}
      </button>`;
    },
  );
}

/** Where the handle is, from 0 at the first end to 1 at the other. */
function partOfWay([one, other]: DrawnLink['ends'], names: readonly string[], hub: string | null): number {
  const apart = names.indexOf(other) - names.indexOf(one);
  if (Math.min(apart, names.length - apart) !== 2) return 0.5;
  if (hub !== null) return one === hub ? PAST_NEIGHBOUR : 1 - PAST_NEIGHBOUR;
  return names.length === 4 ? ON_DIAGONAL : 0.5;
}
