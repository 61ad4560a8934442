import { LitElement, css, html } from 'lit';
import { customElement, state } from 'lit/decorators.js';
import { exportRange } from '../../../instruments/trace/merging/export.ts';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { parseTrace } from '../../../instruments/trace/events/lines.ts';
import { controls } from '../../common/look/controls.ts';
import '../../common/look/library.ts';
import { saveText } from '../../common/save.ts';
import './timeline.ts';
import type { ExportRangeEvent } from './timeline.ts';
import * as text from '../../texts/timeline.ts';

/** The page that `npm run monitor -- --format html` writes. It contains a merged trace and its report. */
@customElement('tabraft-trace-file')
export class TraceFile extends LitElement {
  @state() private problem: string | null = null;

  readonly #text = document.querySelector('#trace')?.textContent.trim() ?? '';
  readonly #report = JSON.parse(document.querySelector('#report')?.textContent ?? '""') as string;
  #events: readonly TraceEvent[] = [];

  static override readonly styles = [
    controls,
    css`
      main {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-4);
        padding: var(--gap-4);
      }
      h1 {
        margin: 0;
        font-size: 1.25rem;
      }
      pre {
        margin: 0;
        font: 0.8125rem/1.45 var(--mono);
        white-space: pre-wrap;
        overflow-wrap: anywhere;
      }
    `,
  ];

  override connectedCallback(): void {
    super.connectedCallback();
    const { events, problem } = parseTrace(this.#text);
    this.#events = [...events].sort((a, b) => a.time - b.time);
    this.problem = problem;
  }

  override render(): unknown {
    return html`<main>
      <h1>${text.title}</h1>
      ${this.problem === null ? null : html`<p class="bad" role="alert">${this.problem}</p>`}
      <tabraft-timeline
        .events=${this.#events}
        @tabraft-export-range=${({ detail: { span, format } }: ExportRangeEvent) =>
          saveText(exportRange(this.#text, span, format), `trace.${format}`)}
      ></tabraft-timeline>
      <section aria-labelledby="report-heading">
        <h2 id="report-heading">${text.report}</h2>
        <pre>${this.#report}</pre>
      </section>
    </main>`;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-trace-file': TraceFile;
  }
}
