import { html, css } from 'lit';
import type { ModuleState } from '../../../../instruments/trace/events/event.ts';
import { stateText } from '../../../../instruments/trace/events/describe.ts';
import { stateHueOf } from '../../../common/names.ts';
import { isAway } from '../../../model/view.ts';
import { isLarge, type Figure } from '../../layout/places.ts';
import type { CardFacts } from '../card.ts';

/** The state that the member's module reports. Null if it has none, or its node is away. */
export function moduleStateOf({ live, state }: Figure): ModuleState | null {
  const fields = live?.detail.custom?.state ?? {};
  return isAway(state) || Object.keys(fields).length === 0 ? null : fields;
}

/** The first field takes the place of the role, and its value gives the card a colour. The others follow as they fit. */
export function stateFacts(figure: Figure, state: ModuleState): Pick<CardFacts, 'body' | 'headline'> {
  const fields = Object.entries(state).map(
    ([name, value]) => html`<span class="field"><bdi>${name}</bdi> <bdi>${value}</bdi></span>`,
  );
  const first = figure.state === 'running' ? fields.shift() : null;
  const body = html`<span class="term">${fields.shift()}</span
    ><span class="fields" title=${stateText(state)}>${fields}</span>`;
  return {
    headline: first === null ? undefined : { content: first, hue: stateHueOf(Object.values(state)[0] ?? '') },
    body: isLarge(figure.place) ? body : null,
  };
}

export const moduleStateStyles = css`
  .card.tinted {
    border-color: light-dark(oklch(0.6 0.1 var(--state-hue)), oklch(0.66 0.09 var(--state-hue)));
    background: light-dark(oklch(0.95 0.035 var(--state-hue)), oklch(0.29 0.045 var(--state-hue)));
  }
  .tinted .role,
  .tinted .role > span {
    min-inline-size: 0;
  }
  .face .field {
    display: flex;
    align-items: baseline;
    gap: 0.35em;
    max-inline-size: 100%;
  }
  .field bdi {
    overflow: hidden;
    color: var(--ink);
    font-weight: 650;
    text-overflow: ellipsis;
  }
  /* The name yields its space to the value. */
  .field bdi:first-child {
    flex-shrink: 1000;
    color: var(--ink-soft);
    font-weight: 400;
  }
  .role .field bdi:first-child {
    font-size: 0.76em;
  }
  .compact .field bdi:first-child {
    display: none;
  }
  /* Whole lines only: further fields are cut off. */
  .fields {
    grid-column: 1 / -1;
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.8em;
    max-block-size: 2lh;
    overflow: hidden;
    font-size: 0.82em;
    line-height: 1.15;
  }
`;
