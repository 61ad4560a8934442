import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { isBuiltIn } from '../../harness/cluster/algorithms.ts';
import type { Algorithm } from '../model/api.ts';
import { workloadIn } from '../model/algorithms.ts';
import { controls } from '../common/look/controls.ts';
import { openingLink } from '../learn/opening-link.ts';
import { welcome, whyConsensus } from '../texts/learn.ts';
import type { OperationRecord } from '../model/operation.ts';
import { hasLeader, type PageView } from '../model/view.ts';
import './client.ts';
import { NO_PROGRESS, type TourProgress } from './progress.ts';
import { aboutSwitch } from '../texts/start.ts';
import './tour.ts';

/** The Start view, loaded on demand: a welcome message, a client and the tour. */
@customElement('tabraft-start')
export class Start extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  /** The user's operations, newest first. */
  @property({ attribute: false }) records: readonly OperationRecord[] = [];
  /** The tour's progress, or undefined until it has loaded. */
  @property({ attribute: false }) progress: TourProgress | undefined;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-3);
      }
      section {
        gap: 0.375rem;
        justify-items: start;
        margin-block-end: var(--gap-2);
      }
      /* The tour writes and reads keys. */
      tabraft-tour[hidden] {
        display: none;
      }
      h2 {
        font-size: 1.25rem;
      }
      p {
        font-size: 0.875rem;
      }
      /* When the panel is below the stage, Put must be visible without scrolling. */
      @media (width < 40rem), (width < 64rem) and (orientation: portrait) {
        tabraft-client {
          order: -1;
        }
      }
    `,
  ];

  override render(): unknown {
    const workload = workloadIn(this.algorithm, this.view);
    return html`
      <section aria-labelledby="welcome">
        <h2 id="welcome">${welcome}</h2>
        <p class="soft">${whyConsensus}</p>
        ${openingLink()}
      </section>
      <tabraft-client
        .algorithm=${this.algorithm}
        .workload=${workload}
        .records=${this.records}
        .hasLeader=${this.view !== null && hasLeader(this.view)}
      ></tabraft-client>
      <p class="soft" ?hidden=${!isBuiltIn(this.algorithm)}>${aboutSwitch}</p>
      <tabraft-tour
        ?hidden=${workload !== null}
        .algorithm=${this.algorithm}
        .view=${this.view}
        .progress=${this.progress ?? NO_PROGRESS}
      ></tabraft-tour>
    `;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-start': Start;
  }
}
