import { html, nothing } from 'lit';
import { icon } from '../../../common/icons.ts';
import { FLIGHT_KINDS, type Flight } from '../flights.ts';
import { MESSAGES } from './choice.ts';
import './message-panel.ts';
import type { Sight } from './sight.ts';
import * as text from '../../texts/ring/below.ts';
import { flights, hint } from '../../texts/ring/ring.ts';

/** The hint and the tools, and the legend or the panel of what is chosen. `isHeld`: the diagram shows an earlier moment. */
export function below(sight: Sight, isHeld: boolean): unknown {
  const { choice, figures, algorithm } = sight;
  if (choice.host.isFixed) return legend(sight);
  const tool = (label: string, isOn: boolean, onClick: () => void, name?: string): unknown =>
    html`<button
      class="tool"
      data-name=${name ?? nothing}
      aria-pressed=${isOn ? 'true' : 'false'}
      @click=${onClick}
    >
      ${label}
    </button>`;
  const isOpen = choice.chosen === MESSAGES;
  const isAbd = algorithm === 'abd';
  return html`
    <div class="tools">
      ${hintOf(sight, isHeld)}
      ${isHeld ? html`<button class="tool" @click=${() => choice.showPresent()}>${text.showPresent}</button>` : nothing}
      ${figures.length < 2 || isHeld ? nothing : tool(text.messages, isOpen, () => (isOpen ? choice.close() : choice.chooseMessage()), MESSAGES)}
      ${
        figures.some(({ live }) => live?.detail.registers !== undefined)
          ? tool(text.showRegisters, isAbd, () => choice.showAlgorithm(isAbd ? 'raft' : 'abd'))
          : nothing
      }
    </div>
    ${panel(sight) ?? legend(sight)}
  `;
}

function hintOf({ picture, figures, choice }: Sight, isHeld: boolean): unknown {
  const { marks } = picture.live;
  const usual = figures.length < 2 ? text.hintOfOne : choice.hub === null ? hint : text.hintOfMany;
  return html`<p
    class="hint small ${marks === undefined ? 'soft' : 'bad'}"
    aria-live=${marks === undefined ? 'off' : 'polite'}
  >
    ${marks === undefined ? (isHeld ? text.isHeld : usual) : html`${icon('warning')} ${text.marked(marks)}`}
  </p>`;
}

function legend({ algorithm }: Sight): unknown {
  const sample = (look: string): unknown => html`<i class="box ${look}"></i>`;
  return html`<div class="legend soft">
    ${
      algorithm === 'abd'
        ? html`<span>${text.tag}</span>`
        : html`<span>${sample('committed')}${text.committed}</span>
            <span>${sample('stored')}${text.pending}</span>
            <span class="wide">${sample('volatile')}${text.volatile}</span>
            <span class="wide">${sample('internal committed')}${text.ownEntry}</span>
            <span class="wide">${text.term}</span>
            <span class="wide"><i class="sign commit"></i>${text.commitIndex}</span>
            <span><i class="sign match"></i>${text.match}</span>
            <span><i class="sign next"></i>${text.next}</span>`
    }
    ${FLIGHT_KINDS[algorithm].map((kind) => html`<span class="wide flight-${kind}">${flights[kind]}</span>`)}
  </div>`;
}

/** People can act only on the present, so the panels show that even during playback. Null: nothing is chosen. */
function panel({ choice }: Sight): unknown {
  const { chosen, close, host } = choice;
  const { view } = host;
  if (chosen === null || view === null) return null;
  if (typeof chosen === 'object')
    return html`<tabraft-link-panel
      class="panel"
      .ends=${chosen}
      .rules=${view.rules}
      @close=${close}
    ></tabraft-link-panel>`;
  if (chosen === MESSAGES)
    return html`<tabraft-message-panel
      class="panel"
      .message=${choice.message}
      .flights=${host.inFlight()}
      .view=${view}
      .moments=${host.moments}
      @choose=${({ detail }: CustomEvent<Flight>) => choice.chooseMessage(detail)}
      @close=${close}
    ></tabraft-message-panel>`;
  const member = view.status.members.find(({ name }) => name === chosen);
  return (
    member &&
    html`<tabraft-member-panel
      class="panel"
      .member=${member}
      .view=${view}
      @close=${close}
    ></tabraft-member-panel>`
  );
}
