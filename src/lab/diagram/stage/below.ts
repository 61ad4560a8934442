import { html, nothing, css } from 'lit';
import { hasLog } from '../../../harness/cluster/algorithms.ts';
import { FLIGHT_KINDS, type Flight } from '../../playback/flights.ts';
import { openerOf } from './choice.ts';
import './message-panel.ts';
import type { StageScene } from './scene.ts';
import { logLegend } from './rows/logs.ts';
import * as text from '../../texts/stage.ts';
import { flights } from '../../texts/diagram.ts';

/** The area below the logs: the legend, the tools and the message panel. */
export function below(scene: StageScene): unknown {
  const { host } = scene;
  return html`${host.showsDetails ? html`<div class="tools">${legend(scene)}${messagesButton(scene)}</div>` : nothing}
  ${panel(scene)}`;
}

function messagesButton({ choice, figures, isHeld }: StageScene): unknown {
  if (figures.length < 2 || isHeld) return nothing;
  const messages = { kind: 'message', message: null } as const;
  const isOpen = choice.isChosen(messages);
  return html`<button
    class="tool"
    data-name=${openerOf(messages)}
    aria-pressed=${isOpen ? 'true' : 'false'}
    @click=${() => (isOpen ? choice.close() : choice.chooseMessage())}
  >
    ${text.messages}
  </button>`;
}

function legend({ algorithm }: StageScene): unknown {
  return html`<div class="legend soft">
    ${hasLog(algorithm) ? logLegend() : nothing}
    ${FLIGHT_KINDS[algorithm].map((kind) => html`<span class="flight-${kind}">${flights[kind]}</span>`)}
  </div>`;
}

/** Actions apply to the present, so the panel gets the current view even during playback. */
function panel({ choice, host }: StageScene): unknown {
  if (choice.chosen?.kind !== 'message') return nothing;
  return html`<tabraft-message-panel
    class="panel"
    .message=${choice.chosen.message}
    .flights=${choice.inFlight()}
    .view=${host.view}
    .moments=${host.moments}
    @choose=${({ detail }: CustomEvent<Flight>) => choice.chooseMessage(detail)}
    @close=${choice.close}
  ></tabraft-message-panel>`;
}

export const belowStyles = css`
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.4em;
  }
  /* The panel stays in the normal flow, so that it covers nothing. */
  .panel {
    padding: var(--gap-3);
    border: 1px solid var(--line);
    border-radius: 0.8em;
    background: var(--surface);
    font-size: 1rem;
  }
`;
