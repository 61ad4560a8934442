import { LitElement, css, html, type PropertyValues } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { controls } from '../../common/look/controls.ts';
import * as text from '../../texts/tests.ts';

/** Code with a button that copies it. With the attribute `wide`, its lines scroll instead of wrapping. */
@customElement('tabraft-code-block')
export class CodeBlock extends LitElement {
  @property() heading = '';
  @property() code = '';
  @state() private outcome = '';

  static override readonly styles = [
    controls,
    css`
      :host {
        display: block;
        min-inline-size: 0;
      }
      .text-button {
        min-block-size: 2rem;
      }
      pre {
        margin: var(--gap-1) 0 0;
        padding: var(--gap-3);
        font: 0.8125rem/1.5 var(--mono);
        white-space: pre-wrap;
      }
      :host([wide]) pre {
        max-block-size: 28rem;
        white-space: pre;
      }
    `,
  ];

  override willUpdate(changed: PropertyValues): void {
    if (changed.has('code')) this.outcome = '';
  }

  override render(): unknown {
    return html`<div class="row">
        <h3>${this.heading}</h3>
        <button class="text-button" aria-label=${text.copyOf(this.heading)} @click=${this.#copy}>
          ${text.copy}
        </button>
        <span class="small soft" role="status">${this.outcome}</span>
      </div>
      <pre
        class="scroller"
        translate="no"
        tabindex="0"
        role="region"
        aria-label=${this.heading}
        .textContent=${this.code}
      ></pre>`;
  }

  readonly #copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(this.code);
      this.outcome = text.copied;
    } catch {
      this.outcome = text.notCopied;
    }
  };
}
