import { LitElement, css, html, nothing, type PropertyValues } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import type { TestFigure, TestReport } from '../../api.ts';
import * as text from '../texts/test-result.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/controls.ts';
import { formatCount, formatMs } from '../../common/texts/format.ts';
import { icon } from '../../common/icons.ts';
import type { TestView } from '../../view.ts';

const VERDICTS = {
  linearizable: 'good',
  'not linearizable': 'bad',
  unknown: 'doubt',
} as const;

const ENDS = {
  passed: { tone: 'good', mark: 'ok', end: text.ends.passed },
  inconclusive: { tone: 'doubt', mark: 'unknown', end: text.ends.inconclusive },
  failed: { tone: 'bad', mark: 'failed', end: text.ends.failed },
} as const;

/** The result of a consistency test: whether it passed, its figures, the checker's verdict and its picture. */
@customElement('tabraft-test-result')
export class TestResultCard extends LitElement {
  @property({ attribute: false }) test: TestView | null = null;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-3);
      }
      p {
        overflow-wrap: anywhere;
      }
      table {
        inline-size: 100%;
        border-collapse: collapse;
      }
      th,
      td {
        padding: var(--gap-1) var(--gap-3);
        text-align: end;
        border-block-end: 1px solid var(--line);
        white-space: nowrap;
      }
      th {
        font-weight: 500;
        color: var(--ink-soft);
      }
      th:first-child,
      td:first-child {
        text-align: start;
      }
    `,
  ];

  override willUpdate(changed: PropertyValues): void {
    // Load the picture only if there is something to draw.
    if (changed.has('test') && (this.test?.check ?? null) !== null) void import('./history-picture.ts');
  }

  override render(): unknown {
    const { test } = this;
    const { report = null, check = null } = test ?? {};
    if (report === null) return nothing;
    return html`
      <p role="status" aria-label=${text.result}>
        ${report.cancelled === true ? html`<strong>${text.cancelled(report.name)}</strong>` : headline(report)}
      </p>
      <p class="small">${text.summary(report)} ${verdictOf(report)}</p>
      ${report.figures.length === 0 ? nothing : figuresTable(report.figures)}
      ${
        check === null || check.keys.length === 0
          ? nothing
          : html`<tabraft-history-picture
                .check=${check}
                .begin=${test?.historyBegin ?? 0}
                .isTold=${report.algorithm === 'raft'}
              ></tabraft-history-picture>
              <div class="row">
                <wa-button
                  appearance="outlined"
                  @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'save-history' }))}
                  >${text.save}</wa-button
                >
              </div>`
      }
    `;
  }
}

function headline(report: TestReport): unknown {
  const { name, passed, error, inconclusive = false } = report;
  const { tone, mark, end } = passed ? ENDS.passed : inconclusive ? ENDS.inconclusive : ENDS.failed;
  return html`<strong class="mark ${tone}">${icon(mark)}${end(name)}</strong>
    ${error === undefined ? nothing : html`<span>${error}</span>`}
    ${inconclusive ? html`<span>${text.runAgain}</span>` : nothing}`;
}

function verdictOf({ verdict }: TestReport): unknown {
  if (verdict === null) return nothing;
  return text.verdict(verdict, VERDICTS[verdict]);
}

function figuresTable(figures: readonly TestFigure[]): unknown {
  return html`<div class="scroller" tabindex="0" role="region" aria-label=${text.figures}>
    <table class="small number">
      <thead>
        <tr>
          ${text.columns.map((column) => html`<th scope="col">${column}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${figures.map(
          ({ what, count, perSecond, medianMs, p99Ms }) =>
            html`<tr>
              <td>${what}</td>
              <td>${formatCount(count)}</td>
              <td>${formatCount(Math.round(perSecond))}</td>
              <td>${formatMs(medianMs)}</td>
              <td>${formatMs(p99Ms)}</td>
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-test-result': TestResultCard;
  }
}
