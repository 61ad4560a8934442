import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../common/controls.ts';
import { icon, type IconName } from '../common/icons.ts';
import { statusText } from './texts/status.ts';
import { preVote } from '../common/texts/roles.ts';
import { isInPreVote, type PageView } from '../view.ts';
import * as text from './texts/own-node.ts';

/** The name of this tab's member, and how its node is. */
@customElement('tabraft-own-node')
export class OwnNode extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr);
        align-items: center;
        gap: var(--gap-3);
      }
      .plate {
        display: grid;
        place-items: center;
        min-inline-size: 2.75rem;
        block-size: 2.75rem;
        padding: 0 0.4rem;
        border-radius: 0.5rem;
        background: var(--accent);
        color: var(--on-accent);
        font: 750 1.6rem/1 var(--mono);
      }
      .plate.long {
        font-size: 1rem;
      }
      .role {
        visibility: var(--role, inherit);
        display: flex;
        align-items: center;
        gap: 0.4rem;
        font-weight: 650;
        line-height: 1.3;
      }
      .role .icon {
        color: var(--accent);
      }
    `,
  ];

  override render(): unknown {
    const { view } = this;
    if (view === null) return null;
    return html`
      ${plate(view.status.name)}
      <div>
        <div class="role">
          ${icon(roleIcon(view))}${asksFirst(view) ? preVote : text.role(view.status.role, isPaused(view))}
        </div>
        <p class="small soft" role="status" aria-label=${text.state} aria-atomic="true">
          ${view.simulated?.seatText ?? statusText(view)}
        </p>
      </div>
    `;
  }
}

function plate(name: string | null): unknown {
  return html`<div class="plate ${(name ?? '').length > 2 ? 'long' : ''}">
    <span class="hidden-text">${text.thisNodeIs}</span>
    <span>${name ?? html`<span aria-label=${text.noName}>·</span>`}</span>
  </div>`;
}

function asksFirst(view: PageView): boolean {
  const { status, live } = view;
  const own = live.nodes.find(({ memberId }) => memberId === status.memberId);
  return status.role === 'candidate' && !isPaused(view) && isInPreVote(own);
}

function isPaused({ paused, status }: PageView): boolean {
  return paused && status.role !== 'stopped';
}

function roleIcon(view: PageView): IconName {
  return isPaused(view) ? 'paused' : asksFirst(view) ? 'unknown' : view.status.role;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-own-node': OwnNode;
  }
}
