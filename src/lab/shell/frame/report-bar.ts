import type WaCallout from '@awesome.me/webawesome/dist/components/callout/callout.js';
import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../../common/look/controls.ts';
import { icon, type IconName } from '../../common/look/icons.ts';
import * as text from '../../texts/shell.ts';

/** The state of the last command: running, done, or failed with a reason. */
export interface BarReport {
  level: 'running' | 'done' | 'error';
  text: string;
}

const LOOKS: Readonly<Record<BarReport['level'], { icon: IconName; variant: WaCallout['variant'] }>> = {
  running: { icon: 'running', variant: 'neutral' },
  done: { icon: 'ok', variant: 'success' },
  error: { icon: 'error', variant: 'danger' },
};

/** Shows the last command's status above the banners, until dismissed or replaced. Success messages time out. */
@customElement('tabraft-report-bar')
export class ReportBar extends LitElement {
  @property({ attribute: false }) report: BarReport | null = null;

  static override readonly styles = [
    controls,
    css`
      wa-callout {
        margin: 0 auto var(--gap-3);
        pointer-events: auto;
        inline-size: fit-content;
        max-inline-size: min(44rem, 100%);
        padding: var(--gap-2) var(--gap-2) var(--gap-2) var(--gap-4);
        box-shadow: 0 6px 24px rgb(0 0 0 / 22%);
      }
      .bar {
        display: flex;
        align-items: center;
        gap: var(--gap-3);
      }
      /* Delays the indicator, so that it does not flash for a fast command. */
      .running {
        animation: appear 0s 400ms both;
      }
      @keyframes appear {
        from {
          visibility: hidden;
        }
      }
    `,
  ];

  override render(): unknown {
    const { report } = this;
    return html`<div role="status" aria-label=${text.lastCommand} aria-atomic="true">
      ${report === null ? null : this.#renderBar(report)}
    </div>`;
  }

  #renderBar({ level, text: said }: BarReport): unknown {
    const look = LOOKS[level];
    return html`<wa-callout class=${level} variant=${look.variant}>
      ${icon(look.icon, 'icon')}
      <div class="bar">
        <span>${said}</span>
        <wa-button appearance="plain" @click=${() => this.dispatchEvent(new CustomEvent('dismiss'))}
          >${text.dismiss}</wa-button
        >
      </div>
    </wa-callout>`;
  }
}
