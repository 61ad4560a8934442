import { html, nothing } from 'lit';
import { icon } from '../../../common/icons.ts';
import type { Picture } from '../../../view.ts';
import { FLIGHT_KINDS } from '../flights.ts';
import * as text from '../../texts/ring/below.ts';
import { flights, hint } from '../../texts/ring/ring.ts';

/** The name of a member, or the two ends of a link. */
export type Chosen = string | readonly [string, string];

/**
 * The hint, and the legend or what can be done to the chosen member or link. `hasHub`: only the links of one member
 * have handles.
 */
export function below(view: Picture, chosen: Chosen | null, hasHub: boolean, onClose: () => void): unknown {
  const { marks } = view.live;
  return html`
    <p class="hint small ${marks === undefined ? 'soft' : 'bad'}" aria-live="polite">
      ${marks === undefined ? (hasHub ? text.hintOfMany : hint) : html`${icon('warning')} ${text.marked(marks)}`}
    </p>
    ${legend()} ${panel(view, chosen, onClose)}
  `;
}

function legend(): unknown {
  return html`<div class="legend small soft">
    <p>
      <span>${sample('write committed')}${text.committed}</span>
      <span>${sample('write pending')}${text.pending}</span>
      <span><i class="box internal committed thin"></i>${text.internal}</span>
      <span class="wide">${text.term}</span>
    </p>
    <p class="wide">
      ${FLIGHT_KINDS.map((kind) => html`<span class="flight-${kind}">${flights[kind]}</span>`)}
    </p>
  </div>`;
}

function sample(look: string): unknown {
  return html`<i class="box ${look}" aria-hidden="true"><b>2</b>${text.write}</i>`;
}

function panel(view: Picture, chosen: Chosen | null, onClose: () => void): unknown {
  if (typeof chosen === 'object' && chosen !== null)
    return html`<tabraft-link-panel
      class="panel"
      .ends=${chosen}
      .rules=${view.rules}
      @close=${onClose}
    ></tabraft-link-panel>`;
  // People can act only on the current state, so that shows even during playback.
  const member = view.status.members.find(({ name }) => name === chosen);
  if (member === undefined) return nothing;
  return html`<tabraft-member-panel
    class="panel"
    .member=${member}
    .view=${view}
    @close=${onClose}
  ></tabraft-member-panel>`;
}
