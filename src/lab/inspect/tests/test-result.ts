import { LitElement, css, html, nothing, type PropertyValues } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { hasLog } from '../../../harness/cluster/algorithms.ts';
import type { TestFigure } from '../../model/api.ts';
import * as text from '../../texts/tests.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/look/controls.ts';
import { formatCount, formatMs } from '../../texts/format.ts';
import type { TestView } from '../../model/view.ts';
import './run-picture.ts';
import type { MomentEvent } from './run-picture.ts';

/** The results of a finished test: a chart of the run, measurements and the history. */
@customElement('tabraft-test-result')
export class TestResultCard extends LitElement {
  @property({ attribute: false }) test: TestView | null = null;
  @state() private momentMs: number | null = null;
  @state() private showsHistory = false;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-3);
      }
      .row {
        column-gap: var(--gap-4);
      }
      p {
        margin-inline-end: auto;
      }
      table {
        inline-size: 100%;
        border-collapse: collapse;
      }
      th,
      td {
        padding: var(--gap-1) min(var(--gap-3), 1vw);
        text-align: end;
        border-block-end: 1px solid var(--line);
        white-space: nowrap;
      }
      th {
        white-space: normal;
        font-weight: 500;
        color: var(--ink-soft);
      }
      th:first-child,
      td:first-child {
        text-align: start;
        white-space: normal;
      }
    `,
  ];

  override willUpdate(changed: PropertyValues): void {
    if (changed.has('test')) {
      this.momentMs = null;
      this.showsHistory = this.test?.check?.verdict === 'not linearizable';
    }
    if (this.showsHistory) void import('./history-picture.ts');
  }

  override render(): unknown {
    const { test } = this;
    if (test === null) return nothing;
    const figures = test.report?.figures ?? [];
    return html`
      <tabraft-run-picture
        ?hidden=${test.chart === null}
        .chart=${test.chart}
        .momentMs=${this.momentMs}
        @moment=${this.#onMoment}
      ></tabraft-run-picture>
      ${figures.length === 0 ? nothing : figuresTable(figures)}
      ${test.check === null ? nothing : this.#renderHistory(test)}
      ${test.isRestored === true && test.report?.verdict !== null ? html`<p class="small soft">${text.restored}</p>` : nothing}
    `;
  }

  #renderHistory(test: TestView): unknown {
    const { check, chart, historyBegin, algorithm } = test;
    return html`<div class="row">
        <p class="small soft" ?hidden=${chart === null}>${text.chartHint}</p>
        <button
          class="text-button"
          aria-expanded=${this.showsHistory}
          @click=${() => (this.showsHistory = !this.showsHistory)}
        >
          ${text.history}
        </button>
        <button
          class="text-button"
          @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'save-history', test }))}
        >
          ${text.save}
        </button>
      </div>
      ${
        this.showsHistory
          ? html`<tabraft-history-picture
              .check=${check}
              .begin=${historyBegin}
              .momentMs=${this.momentMs}
              .isTold=${hasLog(algorithm)}
            ></tabraft-history-picture>`
          : nothing
      }`;
  }

  readonly #onMoment = ({ detail }: MomentEvent): void => {
    this.momentMs = detail;
    this.showsHistory = true;
  };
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
