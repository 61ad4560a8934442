import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { live } from 'lit/directives/live.js';
import type { Setup } from '../../sim/steered/script.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { label } from '../common/look/label.ts';
import * as views from '../texts/views.ts';
import { FIRST_SETUP } from '../simulated/player.ts';
import { SAFETY_RULES, type SafetyRule } from '../simulated/safety-rules.ts';
import { steer } from './steer.ts';
import * as text from '../texts/play.ts';

/** Raft's safety rules. Each has a story of what goes wrong without it, and a switch for free play. */
@customElement('tabraft-rule-switches')
export class RuleSwitches extends LitElement {
  /** The setup of the present run. */
  @property({ attribute: false }) setup: Setup = FIRST_SETUP;

  static override readonly styles = [
    controls,
    css`
      li {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-2);
        padding-block: var(--gap-2);
        border-block-start: 1px solid var(--line);
      }
      .row {
        column-gap: var(--gap-4);
      }
      .check {
        position: relative;
      }
    `,
  ];

  override render(): unknown {
    return html`<section aria-labelledby="heading">
      <header><h2 id="heading">${views.whyRules}</h2></header>
      <p>${text.aboutStories}</p>
      <ul>
        ${SAFETY_RULES.map((rule) => this.#rule(rule))}
      </ul>
    </section>`;
  }

  #rule({ mutant, rule, without, source, also }: SafetyRule): unknown {
    const isOff = this.setup.mutant === mutant;
    const tell = (): boolean => this.dispatchEvent(new ActionEvent({ kind: 'story', name: mutant }));
    const toggle = ({ target }: Event): void => {
      const isOn = (target as HTMLInputElement).checked;
      steer(this, { do: 'start', setup: { ...FIRST_SETUP, mutant: isOn ? null : mutant } });
    };
    return html`<li>
      <div>
        <strong>${rule}</strong>
        <p class="small soft">${without} ${source} ${also}</p>
      </div>
      <div class="row">
        <wa-button variant="brand" size="s" @click=${tell}
          >${label(text.story, `${text.story}: ${rule}`)}</wa-button
        >
        <label class="check"
          ><input
            type="checkbox"
            role="switch"
            .checked=${live(!isOff)}
            @change=${toggle}
          />${label(text.inForce, `${text.inForce}: ${rule}`)}</label
        >
        <strong class="small bad" ?hidden=${!isOff}>${text.isOff}</strong>
      </div>
      ${isOff ? recipeOf(this.setup) : nothing}
    </li>`;
  }
}

/** Says how to provoke a violation, if free play has a rule disabled. */
export function recipeOf({ kind, mutant }: Setup): unknown {
  const off = SAFETY_RULES.find((rule) => rule.mutant === mutant);
  if (off === undefined || kind !== 'free') return nothing;
  return html`<p class="recipe small">
    <strong>${text.howTo}</strong> ${off.recipe} <span class="soft">${text.where}</span>
  </p>`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-rule-switches': RuleSwitches;
  }
}
