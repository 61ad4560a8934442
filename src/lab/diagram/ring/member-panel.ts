import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import type { MemberStatus } from '../../api.ts';
import { ActionEvent, isolationRules, type Action } from '../../common/action.ts';
import { controls } from '../../common/controls.ts';
import { hueOf } from '../../common/names.ts';
import { nodeButtons } from '../../common/node-faults.ts';
import { stateOf, type Picture } from '../../view.ts';
import * as actions from '../../common/texts/actions.ts';
import * as text from '../texts/ring/member-panel.ts';

/** The actions for the member that is chosen in the ring. */
@customElement('tabraft-member-panel')
export class MemberPanel extends LitElement {
  @property({ attribute: false }) member: MemberStatus | null = null;
  @property({ attribute: false }) view: Picture | null = null;

  static override readonly styles = [
    controls,
    css`
      .row {
        justify-content: center;
      }
      .row + .row {
        margin-block-start: var(--gap-2);
      }
    `,
  ];

  override render(): unknown {
    const { member, view } = this;
    if (member === null || view === null) return nothing;
    const { name, kind } = member;
    const node = { name, state: stateOf(view.nodes, name) };
    const isIsolated = isolationRules(view.rules, name).length > 0;
    return html`
      <div role="group" aria-label=${text.actOn(name)}>
        <div class="row">
          <strong class="badge" style="--hue: ${hueOf(name)}">${name}</strong>${nodeButtons(node, this.#ask)}
        </div>
        <div class="row">
          <wa-button
            appearance="outlined"
            size="s"
            @click=${() => this.#ask({ kind: isIsolated ? 'heal' : 'isolate', name })}
            >${isIsolated ? actions.heal : actions.isolate}</wa-button
          >
          ${
            kind === 'learner'
              ? html`<wa-button
                  appearance="outlined"
                  size="s"
                  @click=${() => this.#ask({ kind: 'promote', name })}
                  >${actions.makeVoter}</wa-button
                >`
              : html`<wa-button
                  appearance="outlined"
                  size="s"
                  ?disabled=${name === view.status.leader}
                  @click=${() => this.#ask({ kind: 'lead', name })}
                  >${actions.makeLeader}</wa-button
                >`
          }
          <wa-button
            variant="danger"
            appearance="outlined"
            size="s"
            ?disabled=${view.status.members.length === 1}
            @click=${() => this.#ask({ kind: 'remove', name })}
            >${actions.remove}</wa-button
          >
          <wa-button appearance="plain" size="s" @click=${() => this.dispatchEvent(new Event('close'))}
            >${actions.done}</wa-button
          >
        </div>
      </div>
    `;
  }

  readonly #ask = (action: Action): void => {
    this.dispatchEvent(new ActionEvent(action));
  };
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-member-panel': MemberPanel;
  }
}
