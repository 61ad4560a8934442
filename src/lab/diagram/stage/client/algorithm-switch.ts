import { html, nothing } from 'lit';
import { ALGORITHMS, algorithmsIn } from '../../../model/algorithms.ts';
import type { Algorithm } from '../../../model/api.ts';
import type { StageScene } from '../common/scene.ts';
import * as text from '../../../texts/stage.ts';

/** Chooses the algorithm of the stage and of the client. Within a lesson, it changes only the stage. */
export function algorithmSwitch({ host, choice, picture, algorithm }: StageScene): unknown {
  const hasRegisters = picture.live.nodes.some(({ detail }) => detail.registers !== undefined);
  if (host.algorithm === null || (picture.simulated !== undefined && !hasRegisters)) return nothing;
  const choose = (detail: Algorithm): void => {
    if (host.sentence !== '') choice.showAlgorithm(detail);
    else host.dispatchEvent(new CustomEvent('tabraft-algorithm', { detail, bubbles: true, composed: true }));
  };
  const button = (one: Algorithm): unknown =>
    html`<button
      aria-pressed=${one === algorithm ? 'true' : 'false'}
      title=${text.aboutAlgorithms[one]}
      @click=${() => choose(one)}
    >
      ${ALGORITHMS[one].name}
    </button>`;
  return html`<div class="algorithms" role="group" aria-label=${text.name}>
    ${algorithmsIn(picture).map(button)}
  </div>`;
}

declare global {
  interface HTMLElementEventMap {
    'tabraft-algorithm': CustomEvent<Algorithm>;
  }
}
