import { LitElement, css, html } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { repeat } from 'lit/directives/repeat.js';
import type { FaultRule, LinkCounters } from '../../api.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/controls.ts';
import './fault-form.ts';
import { faultSentence } from '../texts/fault-rule.ts';
import { icon } from '../../common/icons.ts';
import { label } from '../../common/label.ts';
import './link-matrix.ts';
import '../../common/node-faults.ts';
import './presets.ts';
import type { PageView } from '../../view.ts';
import * as actions from '../../common/texts/actions.ts';
import * as text from '../texts/faults.ts';
import * as views from '../../shell/texts/views.ts';

/** The rules that disturb messages, in all tabs, and a way to add one. */
@customElement('tabraft-faults')
export class FaultsPanel extends LitElement {
  @property({ attribute: false }) rules: FaultRule[] = [];
  @property({ attribute: false }) links: LinkCounters[] = [];
  @property({ attribute: false }) nodes: PageView['nodes'] = [];
  @property({ attribute: false }) isSimulated = false;
  @state() private edited: FaultRule | null = null;

  static override readonly styles = [
    controls,
    css`
      li {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr) auto;
        align-items: center;
        gap: var(--gap-3);
        padding-block: var(--gap-1);
      }
      li + li {
        border-block-start: 1px solid var(--line);
      }
      li > .icon {
        color: var(--doubt);
      }
      li div {
        overflow-wrap: anywhere;
      }
      .rules {
        max-block-size: 16rem;
        overflow: auto;
      }
    `,
  ];

  override render(): unknown {
    const { rules } = this;
    const names = this.nodes.map(({ name }) => name);
    return html`
      <section aria-labelledby="heading">
        <header>
          <h2 id="heading">${views.faults}</h2>
          <span class="small soft">${text.active(rules.length)}</span>
        </header>
        <tabraft-link-matrix
          .rules=${rules}
          .links=${this.links}
          .nodes=${this.nodes}
          .isSimulated=${this.isSimulated}
        ></tabraft-link-matrix>
        <tabraft-presets .names=${names}></tabraft-presets>
        ${
          rules.length === 0
            ? html`<p class="soft">${text.undisturbed}</p>`
            : html`<ul class="rules">
                ${repeat(
                  rules,
                  ({ id }) => id,
                  (rule) => this.#renderRule(rule),
                )}
              </ul>`
        }
        <tabraft-fault-form
          .names=${names}
          .usedIds=${rules.map(({ id }) => id)}
          .edited=${this.edited}
          @done=${() => (this.edited = null)}
        ></tabraft-fault-form>
        <tabraft-node-faults .nodes=${this.nodes}></tabraft-node-faults>
      </section>
    `;
  }

  #renderRule(rule: FaultRule): unknown {
    return html`<li>
      ${icon('warning')}
      <div>
        <span>${faultSentence(rule)}</span>
        <div class="small soft mono">${rule.id}</div>
      </div>
      <span class="row">
        <wa-button appearance="outlined" @click=${() => (this.edited = rule)}
          >${label(text.edit, text.editRule(rule.id))}</wa-button
        >
        <wa-button
          appearance="outlined"
          @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'clear-rule', id: rule.id }))}
          >${label(actions.heal, text.healRule(rule.id))}</wa-button
        >
      </span>
    </li>`;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-faults': FaultsPanel;
  }
}
