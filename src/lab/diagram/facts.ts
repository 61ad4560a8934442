import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import type { Status } from '../model/api.ts';
import { controls } from '../common/look/controls.ts';
import { formatCount } from '../texts/format.ts';
import * as text from '../texts/diagram.ts';

/** Shows the term, leader and log indexes of this tab's node. */
@customElement('tabraft-facts')
export class Facts extends LitElement {
  @property({ attribute: false }) status: Status | null = null;

  static override readonly styles = [
    controls,
    css`
      dl {
        display: grid;
        grid-template-columns: 3fr 3fr 5fr 5fr;
        gap: var(--gap-3);
      }
      dt {
        font-size: 0.8125rem;
        color: var(--ink-soft);
      }
      dd {
        font: 600 1rem/1.3 var(--mono);
        font-variant-numeric: tabular-nums;
        overflow: hidden;
        text-overflow: ellipsis;
      }
    `,
  ];

  override render(): unknown {
    const { status } = this;
    if (status === null) return null;
    return html`
      <dl>
        ${fact(text.term, formatCount(status.term))} ${fact(text.leader, status.leader ?? text.noLeader)}
        ${fact(text.committed, formatCount(status.commitIndex))}
        ${fact(text.applied, formatCount(status.appliedIndex))}
      </dl>
    `;
  }
}

function fact(label: string, value: string): unknown {
  return html`<div>
    <dt>${label}</dt>
    <dd>${value}</dd>
  </div>`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-facts': Facts;
  }
}
