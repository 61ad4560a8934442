import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../../common/look/controls.ts';
import { icon } from '../../common/look/icons.ts';
import type { Fatal } from '../../site/start-error.ts';
import * as text from '../../texts/shell.ts';

@customElement('tabraft-fatal-error')
export class FatalError extends LitElement {
  @property({ attribute: false }) fatal: Fatal | null = null;

  static override readonly styles = [
    controls,
    css`
      wa-callout {
        max-inline-size: 46rem;
        margin: 6vh auto;
        padding: var(--gap-5);
        border-block-start: 4px solid var(--bad);
      }
      wa-callout::part(icon) {
        align-items: start;
        font-size: 1.375rem;
        padding-block-start: 0.2em;
      }
      .text {
        display: grid;
        gap: var(--gap-4);
      }
      h2 {
        font-size: 1.375rem;
      }
      ul {
        display: grid;
        gap: var(--gap-2);
      }
      li {
        padding: var(--gap-2) var(--gap-3);
        border-radius: var(--radius-small);
        background: var(--surface);
        border: 1px solid var(--line);
        overflow-wrap: anywhere;
      }
    `,
  ];

  override render(): unknown {
    const { fatal } = this;
    if (fatal === null) return null;
    return html`
      <wa-callout variant="danger" role="alert" aria-labelledby="heading">
        ${icon('error', 'icon')}
        <div class="text">
          <h2 id="heading">${fatal.title}</h2>
          <ul>
            ${fatal.problems.map((problem) => html`<li class="mono">${problem}</li>`)}
          </ul>
          <p>${fatal.advice ?? adviceFor()} ${text.noHarm}</p>
          <div class="row">
            <wa-button variant="brand" @click=${() => location.reload()}>${text.reload}</wa-button>
            ${
              hasAddressDetails()
                ? html`<wa-button appearance="outlined" @click=${() => location.assign(location.pathname)}
                    >${text.openWithoutLink}</wa-button
                  >`
                : null
            }
          </div>
        </div>
      </wa-callout>
    `;
  }
}

function hasAddressDetails(): boolean {
  return location.hash !== '' || location.search !== '';
}

function adviceFor(): string {
  return hasAddressDetails() ? text.correctLink : text.correct;
}
