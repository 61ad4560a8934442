import { LitElement, html } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { NodeAction } from '../model/api.ts';
import { controls } from './look/controls.ts';
import { offerButton } from './offer-button.ts';
import { NODE_ACTION_LABELS, nodeOffer } from './offers.ts';
import type { PageView } from '../model/view.ts';
import * as text from '../texts/common.ts';

const ACTIONS = Object.keys(NODE_ACTION_LABELS) as NodeAction[];

/** Controls for injecting faults into any tab's node. */
@customElement('tabraft-node-faults')
export class NodeFaults extends LitElement {
  @property({ attribute: false }) nodes: PageView['nodes'] = [];
  @state() private chosen = '';

  static override readonly styles = [controls];

  override render(): unknown {
    const node = this.nodes.find(({ name }) => name === this.chosen) ?? this.nodes[0];
    if (node === undefined) return null;
    return html`
      <div class="row">
        <label class="check" for="node">${text.node}</label>
        <select
          id="node"
          style="inline-size: auto"
          @change=${(event: Event) => (this.chosen = (event.currentTarget as HTMLSelectElement).value)}
        >
          ${this.nodes.map(
            ({ name, state: now }) =>
              html`<option value=${name} ?selected=${name === node.name}>
                ${name}${now === 'running' ? '' : ` (${now})`}
              </option>`,
          )}
        </select>
        ${ACTIONS.map((kind) => {
          const offer = nodeOffer(kind, node.name, node.state);
          return offerButton(this, offer, text.actOn(offer.label, node.name));
        })}
      </div>
    `;
  }
}
