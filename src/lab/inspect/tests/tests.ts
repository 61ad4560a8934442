import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { Algorithm, TestRunOptions } from '../../api.ts';
import { TESTS } from '../../consistency/tests/catalog.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/controls.ts';
import './test-result.ts';
import type { TestView } from '../../view.ts';
import { TabMemory } from '../../common/tab-memory.ts';
import * as algorithms from '../../common/texts/algorithms.ts';
import * as text from '../texts/tests.ts';
import * as views from '../../shell/texts/views.ts';

const ALGORITHMS: readonly (readonly [Algorithm, string])[] = [
  ['raft', algorithms.raft],
  ['abd', algorithms.abd],
];

/** Consistency tests on the running cluster: choose one, watch it, read what the checker says. */
@customElement('tabraft-tests')
export class TestsPanel extends LitElement {
  @property({ attribute: false }) test: TestView | null = null;
  @state() private name: string = TESTS[0].name;
  @state() private algorithm: Algorithm = 'raft';
  @state() private seed = '';
  @state() private seconds = '30';

  readonly #memory = new TabMemory(this, 'test', () => {
    const { name, algorithm, seed, seconds } = this;
    return { name, algorithm, seed, seconds };
  });

  constructor() {
    super();
    Object.assign(this, this.#memory.before);
  }

  static override readonly styles = [
    controls,
    css`
      form {
        display: grid;
        grid-template-columns: repeat(auto-fit, minmax(min(100%, 9rem), 1fr));
        gap: var(--gap-3);
        align-items: end;
      }
      .wide {
        grid-column: span 2;
      }
      .about,
      form .row {
        grid-column: 1 / -1;
      }
      @media (max-width: 30rem) {
        .wide {
          grid-column: auto;
        }
      }
      .run {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-3);
        border-block-start: 1px solid var(--line);
        padding-block-start: var(--gap-4);
      }
      wa-progress-bar {
        --track-height: 0.5rem;
        margin-block-end: var(--gap-2);
      }
      ol {
        max-block-size: 12rem;
        list-style: decimal inside;
        padding: var(--gap-2) var(--gap-3);
        overflow-wrap: anywhere;
      }
      summary {
        padding-block: var(--gap-1);
      }
    `,
  ];

  override render(): unknown {
    return html`
      <section aria-labelledby="heading">
        <header>
          <h2 id="heading">${views.tests}</h2>
          <span class="small soft">${text.about}</span>
        </header>
        ${this.#renderForm()} ${this.test === null ? nothing : this.#renderRun(this.test)}
      </section>
    `;
  }

  #renderForm(): unknown {
    const chosen = this.#chosen;
    const isRunning = this.#isRunning;
    const isLong = this.name === 'nemesis';
    return html`<form @submit=${this.#run}>
      <label class="field wide">
        <span class="label">${text.test}</span>
        <select
          aria-label=${text.test}
          @change=${({ target }: Event) => (this.name = (target as HTMLSelectElement).value)}
        >
          ${TESTS.map(({ name }) => html`<option ?selected=${name === this.name}>${name}</option>`)}
        </select>
      </label>
      <label class="field">
        <span class="label">${text.algorithm}</span>
        <select
          aria-label=${text.algorithmOfTest}
          @change=${({ target }: Event) => (this.algorithm = (target as HTMLSelectElement).value as Algorithm)}
        >
          ${ALGORITHMS.map(
            ([value, label]) =>
              html`<option
                value=${value}
                ?selected=${value === this.#algorithm}
                ?disabled=${!chosen.algorithms.some((known) => known === value)}
              >
                ${label}
              </option>`,
          )}
        </select>
      </label>
      <wa-input
        label=${text.seed}
        inputmode="numeric"
        pattern="[0-9]{1,15}"
        title=${text.seedFormat}
        placeholder=${text.anySeed}
        .value=${this.seed}
        @input=${({ target }: Event) => (this.seed = (target as WaInput).value ?? '')}
      ></wa-input>
      <wa-input
        label=${text.seconds}
        type="number"
        min="1"
        max="3600"
        step="1"
        ?hidden=${!isLong}
        ?required=${isLong}
        ?disabled=${!isLong}
        .value=${this.seconds}
        @input=${({ target }: Event) => (this.seconds = (target as WaInput).value ?? '')}
      ></wa-input>
      <p class="about small soft">${text.testNeeds(chosen.name, chosen.about, chosen.voters)}</p>
      <div class="row">
        <wa-button type="submit" variant="brand" ?disabled=${isRunning}>${text.run}</wa-button>
        <wa-button
          appearance="outlined"
          ?disabled=${!isRunning || this.test?.isCancelling === true}
          @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'cancel-test' }))}
          >${text.cancel}</wa-button
        >
      </div>
    </form>`;
  }

  #renderRun(test: TestView): unknown {
    const { progress, report, steps } = test;
    const now = test.isCancelling ? text.cancelling : progress.text;
    return html`<div class="run">
      ${
        report === null
          ? html`<div>
              <wa-progress-bar
                label=${text.progressOf(test.name)}
                value=${Math.round(100 * progress.fraction)}
              ></wa-progress-bar>
              <p class="small soft" role="status" aria-label=${text.progress}>
                ${text.state(test.name, test.seed, now)}
              </p>
            </div>`
          : html`<tabraft-test-result .test=${test}></tabraft-test-result>`
      }
      <details ?open=${report === null}>
        <summary class="small soft">${text.countedSteps(steps.length)}</summary>
        <ol class="scroller small" tabindex="0" aria-label=${text.steps}>
          ${steps.map((step) => html`<li>${step}</li>`)}
        </ol>
      </details>
    </div>`;
  }

  get #chosen(): (typeof TESTS)[number] {
    return TESTS.find(({ name }) => name === this.name) ?? TESTS[0];
  }

  /** The chosen algorithm, if the test supports it. */
  get #algorithm(): Algorithm {
    const { algorithms } = this.#chosen;
    return algorithms.find((known) => known === this.algorithm) ?? algorithms[0];
  }

  get #isRunning(): boolean {
    return this.test?.report === null;
  }

  readonly #run = (event: Event): void => {
    event.preventDefault();
    const options: TestRunOptions = {
      algorithm: this.#algorithm,
      ...(this.seed === '' ? {} : { seed: Number(this.seed) }),
      ...(this.name === 'nemesis' ? { durationMs: 1000 * Number(this.seconds) } : {}),
    };
    this.dispatchEvent(new ActionEvent({ kind: 'run-test', name: this.name, options }));
  };
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-tests': TestsPanel;
  }
}
