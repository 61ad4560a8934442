import { html, type TemplateResult } from 'lit';
import { ActionEvent } from '../common/action.ts';
import { icon } from '../common/look/icons.ts';
import { watch } from '../texts/learn.ts';

/** Plays the opening story. */
export function openingLink(): TemplateResult {
  const play = ({ currentTarget }: Event): void => {
    currentTarget?.dispatchEvent(new ActionEvent({ kind: 'story', name: 'opening' }));
  };
  return html`<button class="text-button" @click=${play}>${icon('watch')}${watch}</button>`;
}
