import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../common/controls.ts';
import { formatCount } from '../common/texts/format.ts';
import { icon, type IconName } from '../common/icons.ts';
import type { OfflineView, PageView, SignalingView } from '../view.ts';
import * as text from './texts/footer.ts';

const SIGNALING: Readonly<Record<SignalingView['state'], { icon: IconName; tone: string }>> = {
  connecting: { icon: 'running', tone: 'soft' },
  connected: { icon: 'ok', tone: 'good' },
  lost: { icon: 'failed', tone: 'bad' },
  refused: { icon: 'failed', tone: 'bad' },
  full: { icon: 'failed', tone: 'bad' },
};

const OFFLINE: Readonly<Record<OfflineView['state'], { icon: IconName; tone: string; text: string }>> = {
  preparing: { icon: 'running', tone: 'soft', text: text.preparing },
  ready: { icon: 'ok', tone: 'good', text: text.ready },
  impossible: { icon: 'failed', tone: 'soft', text: text.impossible },
};

@customElement('tabraft-footer')
export class Footer extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;

  static override readonly styles = [
    controls,
    css`
      footer {
        display: flex;
        flex-wrap: wrap;
        gap: var(--gap-1) var(--gap-5);
        padding: var(--gap-4) 0;
        border-block-start: 1px solid var(--line);
        overflow-wrap: anywhere;
      }
      .counter + .counter::before {
        content: '· ';
      }
      .version {
        margin-inline-start: auto;
      }
    `,
  ];

  override render(): unknown {
    return html`<footer class="small soft">
      ${this.view === null ? null : this.#renderState(this.view)}
      <span class="version">${text.release}</span>
    </footer>`;
  }

  #renderState({ signaling, offline, status }: PageView): unknown {
    const look = SIGNALING[signaling.state];
    const copy = OFFLINE[offline.state];
    const counters = Object.entries(status.counters).filter(([, count]) => count > 0);
    return html`
      <span>
        ${text.signaling}
        <span class="mark ${look.tone}">${icon(look.icon)}${signaling.state}</span>
        <span class="mono">${signaling.url}</span>
        ${signaling.state === 'connected' ? null : signaling.detail}
      </span>
      <span>
        ${text.offlineUse}
        <span class="mark ${copy.tone}">${icon(copy.icon)}${copy.text}</span>
        ${offline.detail}
      </span>
      <span>
        ${
          counters.length === 0
            ? text.nothingLost
            : counters.map(
                ([what, count]) =>
                  html`<span class="counter"
                    >${what.replaceAll('-', ' ')} <span class="mono">${formatCount(count)}</span></span
                  > `,
              )
        }
      </span>
    `;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-footer': Footer;
  }
}
