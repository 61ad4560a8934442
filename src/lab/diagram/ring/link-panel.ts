import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import type { FaultRule } from '../../api.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/controls.ts';
import { linkText } from '../texts/ring/link.ts';
import * as actions from '../../common/texts/actions.ts';
import * as text from '../texts/ring/link-panel.ts';

/** What a person can do to both directions of a link. The links of the section Faults use the same rules for `drop`. */
const DEEDS = [
  { kind: 'drop', label: text.cut, rule: {} },
  { kind: 'delay', label: text.slow, rule: { delayMs: [300, 600] } },
  { kind: 'hold', label: text.hold, rule: {} },
] as const satisfies readonly { kind: FaultRule['kind']; label: string; rule: Partial<FaultRule> }[];

/** The actions for the link that is chosen in the ring. */
@customElement('tabraft-link-panel')
export class LinkPanel extends LitElement {
  /** The names of its two members. */
  @property({ attribute: false }) ends: readonly [string, string] = ['', ''];
  @property({ attribute: false }) rules: readonly FaultRule[] = [];

  static override readonly styles = [
    controls,
    css`
      .row {
        justify-content: center;
        margin-block-start: var(--gap-2);
      }
    `,
  ];

  override render(): unknown {
    const [one, other] = this.ends;
    const own = this.rules.filter(({ id }) => this.#ids().includes(id));
    return html`<div role="group" aria-label=${text.actOn(one, other)}>
      <p class="small">${linkText(this.rules, one, other)}.</p>
      <div class="row">
        ${DEEDS.map(
          ({ kind, label, rule }) =>
            html`<wa-button
              appearance="outlined"
              size="s"
              ?disabled=${own.some((set) => set.kind === kind)}
              @click=${() => this.#set(kind, rule)}
              >${label}</wa-button
            >`,
        )}
        <wa-button
          appearance="outlined"
          size="s"
          ?disabled=${own.length === 0}
          @click=${() => this.#heal(own)}
          >${actions.heal}</wa-button
        >
        <wa-button appearance="plain" size="s" @click=${() => this.dispatchEvent(new Event('close'))}
          >${actions.done}</wa-button
        >
      </div>
    </div>`;
  }

  #ids(): [string, string] {
    const [one, other] = this.ends;
    return [`link:${one}>${other}`, `link:${other}>${one}`];
  }

  /** A rule of the same link takes the place of the one before. */
  #set(kind: FaultRule['kind'], rest: Partial<FaultRule>): void {
    const [one, other] = this.ends;
    const [there, back] = this.#ids();
    for (const rule of [
      { id: there, kind, from: one, to: other, ...rest },
      { id: back, kind, from: other, to: one, ...rest },
    ])
      this.dispatchEvent(new ActionEvent({ kind: 'set-rule', rule }));
  }

  #heal(own: readonly FaultRule[]): void {
    for (const { id } of own) this.dispatchEvent(new ActionEvent({ kind: 'clear-rule', id }));
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-link-panel': LinkPanel;
  }
}
