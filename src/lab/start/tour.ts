import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { hasLeader } from '../../harness/cluster/algorithms.ts';
import type { Algorithm } from '../model/api.ts';
import { ActionEvent, type Action } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { icon, type IconName } from '../common/look/icons.ts';
import { GoToEvent } from '../common/go-to.ts';
import type { PageView } from '../model/view.ts';
import { shownEnd, VERDICT_TONES, type EvidenceVerdict } from './check.ts';
import { NO_PROGRESS, STEPS, type TourProgress, type TourStep } from './progress.ts';
import { startStyles } from './styles.ts';
import * as text from '../texts/start.ts';

/** The steps that have their own button. The user completes the others in the form or on the stage. */
const BUTTONS: Readonly<Partial<Record<TourStep, { label: string; action: Action }>>> = {
  tabs: { label: text.openTab, action: { kind: 'open-tab' } },
  reload: { label: text.reload, action: { kind: 'reload' } },
};

const MARKS: Readonly<Record<EvidenceVerdict['end'], IconName>> = {
  passed: 'ok',
  inconclusive: 'unknown',
  failed: 'failed',
};

/** The five steps of the tour. The first incomplete step shows its instructions. */
@customElement('tabraft-tour')
export class Tour extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  @property({ attribute: false }) progress: TourProgress = NO_PROGRESS;

  static override readonly styles = [
    controls,
    startStyles,
    css`
      li {
        --size: 1.375rem;
        position: relative;
        display: grid;
        grid-template-columns: var(--size) minmax(0, 1fr);
        gap: var(--gap-3);
        padding-block: 0.4375rem;
      }
      /* A line leads from each step to the next. */
      li:not(:last-child)::before {
        content: '';
        position: absolute;
        inset-block: calc(var(--size) + 0.625rem) -0.25rem;
        inset-inline-start: calc(var(--size) / 2 - 0.5px);
        border-inline-start: 1px solid var(--line);
      }
      .disc {
        display: grid;
        place-items: center;
        block-size: var(--size);
        border: 1px solid var(--line-strong);
        border-radius: 50%;
        font-size: 0.75rem;
        font-weight: 600;
        line-height: 1;
        color: var(--ink-soft);
        transition:
          background-color 250ms,
          border-color 250ms;
      }
      .disc .icon {
        stroke-width: 2.4;
      }
      .disc[data-tone] {
        border-color: var(--tone);
        background: var(--tone);
        color: var(--surface);
      }
      [data-tone='current'] {
        --tone: var(--accent);
      }
      [data-tone='good'] {
        --tone: var(--good);
      }
      [data-tone='doubt'] {
        --tone: var(--doubt);
      }
      [data-tone='bad'] {
        --tone: var(--bad);
      }
      .title {
        line-height: var(--size);
        color: var(--ink-soft);
      }
      [aria-current] .title {
        font-weight: 600;
        color: var(--ink);
      }
      wa-button {
        margin-block-start: var(--gap-2);
      }
      .finished {
        padding-block-start: var(--gap-3);
        border-block-start: 1px solid var(--line);
      }
    `,
  ];

  override render(): unknown {
    const { done } = this.progress;
    const current = STEPS.find((step) => !done.includes(step));
    return html`<section aria-labelledby="heading">
      <header>
        <h2 id="heading">${text.tour}</h2>
        <span class="small soft number" role="status">${text.doneOf(done.length, STEPS.length)}</span>
      </header>
      <ol>
        ${STEPS.map((step) => this.#step(step, step === current))}
      </ol>
      ${current === undefined ? this.#finished() : nothing}
    </section>`;
  }

  #step(step: TourStep, isCurrent: boolean): unknown {
    const isDone = this.progress.done.includes(step);
    return html`<li aria-current=${isCurrent ? 'step' : nothing}>
      ${isDone ? this.#tick(step) : numberOf(step, isCurrent)}
      <div>
        <p class="title">${text.titles[step]}<span class="hidden-text">${isDone ? text.done : ''}</span></p>
        ${this.#body(step, isCurrent)}
      </div>
    </li>`;
  }

  /** Renders a completed step's icon. For the test step, the icon shows the verdict. */
  #tick(step: TourStep): unknown {
    const { verdict } = this.progress;
    const end = step === 'check' && verdict !== null ? shownEnd(verdict, this.view) : 'passed';
    return html`<span class="disc" data-tone=${VERDICT_TONES[end]}>${icon(MARKS[end])}</span>`;
  }

  #body(step: TourStep, isCurrent: boolean): unknown {
    if (step === 'check')
      return html`<tabraft-check
        .algorithm=${this.algorithm}
        .view=${this.view}
        .verdict=${this.progress.verdict}
        .isCurrent=${isCurrent}
      ></tabraft-check>`;
    if (!isCurrent) return nothing;
    const button = BUTTONS[step];
    const hints = hasLeader(this.algorithm) ? text.hints : { ...text.hints, ...text.leaderlessHints };
    return html`<p class="hint">${hints[step]}</p>
      ${
        button === undefined
          ? nothing
          : html`<wa-button
              variant="brand"
              size="s"
              @click=${() => this.dispatchEvent(new ActionEvent(button.action))}
              >${button.label}</wa-button
            >`
      }`;
  }

  #finished(): unknown {
    return html`<p class="finished hint">
      ${text.finished}
      <button class="text-button" @click=${() => this.dispatchEvent(new GoToEvent('lessons'))}>
        ${text.learn}${icon('open-link')}
      </button>
    </p>`;
  }
}

function numberOf(step: TourStep, isCurrent: boolean): unknown {
  return html`<span class="disc" data-tone=${isCurrent ? 'current' : nothing} aria-hidden="true"
    >${STEPS.indexOf(step) + 1}</span
  >`;
}
