import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import type { FaultRule } from '../../model/api.ts';
import type { Preset } from '../../../instruments/proxy/presets.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/look/controls.ts';
import { capitalized } from '../../texts/format.ts';
import type { PageView } from '../../model/view.ts';
import { offerOf, type PresetOffer } from './preset-offer.ts';
import { pictureStyles, presetPicture } from './preset-picture.ts';
import * as text from '../../texts/faults.ts';

/** Shows each preset as a picture. Clicking a preset applies it, and clicking again heals it. */
@customElement('tabraft-presets')
export class Presets extends LitElement {
  @property({ attribute: false }) presets: readonly Preset[] = [];
  @property({ attribute: false }) rules: FaultRule[] = [];
  @property({ attribute: false }) nodes: PageView['nodes'] = [];
  /** The members that the user has ticked. */
  @property({ attribute: false }) chosen: readonly string[] = [];

  static override readonly styles = [
    controls,
    pictureStyles,
    css`
      :host {
        display: grid;
        grid-template-columns: repeat(3, minmax(0, 1fr));
        gap: var(--gap-2);
      }
      button {
        display: flex;
        flex-direction: column;
        gap: 0.125rem;
        padding: var(--gap-2);
        border: 1px solid var(--line);
        border-radius: var(--radius);
        background: var(--surface);
        color: inherit;
        font: 0.8125rem/1.25 var(--font);
        align-items: center;
        overflow-wrap: anywhere;
        cursor: pointer;
        touch-action: manipulation;
      }
      button:hover {
        border-color: var(--line-strong);
      }
      button[aria-pressed='true'] {
        padding: calc(var(--gap-2) - 1px);
        border: 2px solid var(--bad);
      }
      button:disabled {
        cursor: not-allowed;
        opacity: 0.5;
      }
      strong {
        font-weight: 650;
      }
    `,
  ];

  override render(): unknown {
    const members = this.nodes.map(({ name }) => name);
    return this.presets.map((preset) => {
      const offer = offerOf(preset, this, this.chosen);
      const need = this.chosen.length === 0 ? text.needsMembers : text.needsOtherChoice;
      return html`<button
        title=${preset.about}
        aria-pressed=${offer.kind === 'heal'}
        ?disabled=${offer.kind === 'impossible'}
        @click=${() => this.#take(preset, offer)}
      >
        ${presetPicture(preset, offer, members)}
        <strong>${capitalized(preset.name)}</strong>
        <span class="soft">${offer.kind === 'impossible' ? need : text.hints[preset.name]}</span>
      </button>`;
    });
  }

  #take({ name }: Preset, offer: PresetOffer): void {
    if (offer.kind === 'set')
      this.dispatchEvent(new ActionEvent({ kind: 'preset', preset: name, names: offer.names }));
    if (offer.kind === 'heal')
      for (const { id } of offer.rules) this.dispatchEvent(new ActionEvent({ kind: 'clear-rule', id }));
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-presets': Presets;
  }
}
