import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../common/controls.ts';
import * as views from '../shell/texts/views.ts';
import { SAFETY_RULES, setupWithout } from './safety-rules.ts';
import { steerButton } from './steer.ts';
import * as text from './texts/rule-switches.ts';

/** Raft's safety rules. Each has a button that shows what goes wrong without it. */
@customElement('tabraft-rule-switches')
export class RuleSwitches extends LitElement {
  /** The mutant of the present run. */
  @property({ attribute: false }) mutant: string | null = null;

  static override readonly styles = [
    controls,
    css`
      li {
        display: grid;
        grid-template-columns: minmax(0, 1fr) auto;
        align-items: center;
        gap: var(--gap-2);
        padding-block: var(--gap-2);
        border-block-start: 1px solid var(--line);
      }
    `,
  ];

  override render(): unknown {
    return html`<section aria-labelledby="heading">
      <header><h2 id="heading">${views.whyRules}</h2></header>
      <p>${text.about}</p>
      <ul>
        ${SAFETY_RULES.map(
          (rule) =>
            html`<li>
              <div>
                <strong>${rule.rule}</strong>
                <strong class="bad" ?hidden=${rule.mutant !== this.mutant}>${text.isOff}</strong>
                <p class="small soft">${rule.without} ${rule.source}</p>
              </div>
              ${steerButton(text.switchOff, { do: 'break', setup: setupWithout(rule) }, `${text.switchOff}: ${rule.rule}`)}
            </li>`,
        )}
      </ul>
    </section>`;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-rule-switches': RuleSwitches;
  }
}
