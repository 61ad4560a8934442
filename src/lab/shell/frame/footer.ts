import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { version } from '../../../../package.json';
import { controls } from '../../common/look/controls.ts';
import { formatCount } from '../../texts/format.ts';
import type { OfflineView, PageView } from '../../model/view.ts';
import * as text from '../../texts/shell.ts';

const OFFLINE: Readonly<Record<OfflineView['state'], string>> = {
  preparing: text.preparing,
  ready: text.ready,
  impossible: text.impossible,
};

/** The panel's footer: signaling status, offline availability, loss counters and the version. */
@customElement('tabraft-footer')
export class Footer extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  /** Whether to show the signaling URL and the loss counters. */
  @property({ attribute: false }) showsDiagnostics = false;

  static override readonly styles = [
    controls,
    css`
      footer {
        display: flex;
        flex-wrap: wrap;
        gap: 0 var(--gap-3);
        padding-block: var(--gap-3);
        font-size: 0.75rem;
        line-height: 1.6;
        overflow-wrap: anywhere;
      }
      .server {
        flex-basis: 100%;
      }
      .counter + .counter::before {
        content: '· ';
      }
    `,
  ];

  override render(): unknown {
    return html`<footer class="soft">
      ${this.view === null ? null : this.#renderState(this.view)}
      <span class="version">${text.release.replace('{version}', version)}</span>
    </footer>`;
  }

  #renderState({ signaling, offline, status }: PageView): unknown {
    const { showsDiagnostics } = this;
    return html`
      <span class="server">
        ${text.signaling} ${signaling.state} ${showsDiagnostics ? `· ${signaling.url}` : null}
        ${signaling.state === 'connected' ? null : signaling.detail}
      </span>
      <span>${text.offlineUse} ${OFFLINE[offline.state]} ${offline.detail}</span>
      ${showsDiagnostics ? html`<span>${lossCounters(status)}</span>` : null}
    `;
  }
}

function lossCounters(status: PageView['status']): unknown {
  const counters = Object.entries(status.counters).filter(([, count]) => count > 0);
  if (counters.length === 0) return text.nothingLost;
  return counters.map(
    ([what, count]) =>
      html`<span class="counter"
        >${what.replaceAll('-', ' ')} <span class="number">${formatCount(count)}</span></span
      > `,
  );
}
