import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { algorithmsIn } from '../../model/algorithms.ts';
import { pathTo } from '../../site/address-bar.ts';
import type { TestRunOptions } from '../../model/api.ts';
import { ActionEvent, type Action } from '../../common/action.ts';
import type { PageCommand } from '../../model/commands.ts';
import { controls } from '../../common/look/controls.ts';
import { icon } from '../../common/look/icons.ts';
import { TabMemory } from '../../common/tab-memory.ts';
import * as actions from '../../texts/actions.ts';
import { TESTS, RULE_PREFIX } from '../../../harness/engine/catalog.ts';
import { runsOf, type TestChoice } from '../../consistency/report.ts';
import * as views from '../../texts/views.ts';
import { stateOf, type PageView, type TestView } from '../../model/view.ts';
import * as text from '../../texts/tests.ts';
import './scripts.ts';
import './code-block.ts';
import { commandOf, playwrightTestOf } from './scripts.ts';
import './test-result.ts';
import { testTable, testTableStyles, TONES } from './test-table.ts';
import { faultName, shownVerdict, titleOf } from './words.ts';

/** The commands that heal faults obstructing the running test, except those that the test injected. */
export function healingOf({ rules, test }: Pick<PageView, 'rules' | 'test'>): PageCommand[] {
  const commands: PageCommand[] = [];
  for (const { id } of rules) if (!id.startsWith(RULE_PREFIX)) commands.push({ kind: 'clear-rule', id });
  for (const { kind, member } of test?.obstacles ?? []) {
    if (member === null) continue;
    if (kind === 'pause') commands.push({ kind: 'resume', name: member });
    if (kind === 'crash') commands.push({ kind: 'restart', name: member });
  }
  return commands;
}

/** `heal`: heal all faults, and run the test. */
type NextStep = 'run' | 'again' | 'heal' | 'open-tab' | 'cancel';

/** Chooses the action of the panel's main button. */
export function nextStepOf({ test, rules, nodes, status, isScripted }: PageView): NextStep {
  if (test?.report === null) return 'cancel';
  // Don't offer healing if the faults belong to a lesson or another tab's test, or the last test passed despite them.
  const mayStay =
    isScripted === true || (test?.report.passed === true && test.report.obstacles !== undefined);
  const hasFault = rules.length > 0 || nodes.some(({ state }) => state === 'paused' || state === 'stopped');
  if (hasFault && !mayStay) return 'heal';
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  const needed = TESTS.find(({ name }) => name === test?.name)?.voters ?? 0;
  if (voters.length < needed || voters.some(({ name }) => stateOf(nodes, name) === 'gone')) return 'open-tab';
  return test === null ? 'run' : 'again';
}

const MARKS: Readonly<Record<string, 'ok' | 'unknown' | 'failed'>> = {
  passed: 'ok',
  inconclusive: 'unknown',
  failed: 'failed',
};

const FIRST_TEST: TestChoice = { name: 'read-after-write', algorithm: 'raft' };
const FIRST_OF_MODULE: TestChoice = { name: 'simulation', algorithm: 'custom' };

const NEXT_LABELS: Record<NextStep, string> = {
  run: text.runTest,
  again: text.runOnceMore,
  heal: text.healAndRun,
  'open-tab': actions.openTab,
  cancel: text.cancel,
};

/** Consistency tests of the running cluster: a verdict, its run, and a table of all tests. */
@customElement('tabraft-tests')
export class TestsPanel extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @state() private seed = '';
  @state() private seconds = '30';
  /** The result that the user has opened. It is shown until the next test starts. */
  @state() private opened: TestView | null = null;

  readonly #memory = new TabMemory(this, 'test', () => ({ seed: this.seed, seconds: this.seconds }));

  constructor() {
    super();
    Object.assign(this, this.#memory.before);
  }

  static override readonly styles = [
    controls,
    testTableStyles,
    css`
      .apart {
        justify-content: space-between;
      }
      .verdict {
        flex: 1 1 16rem;
        overflow-wrap: anywhere;
        scroll-margin-block: 8rem;
      }
      h2 {
        font-size: 1.375rem;
      }
      form {
        display: grid;
        grid-template-columns: repeat(2, minmax(0, 10rem));
        gap: var(--gap-3);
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
        padding-block: var(--gap-2);
        font-size: 0.875rem;
        font-weight: 650;
      }
      details > :not(summary) {
        margin-block-end: var(--gap-3);
      }
    `,
  ];

  override render(): unknown {
    const { view } = this;
    if (view === null) return nothing;
    // Starting a test copies the earlier runs, so `opened` is then no longer among them.
    const test = runsOf(view.test).find((run) => run === this.opened) ?? view.test;
    const { kind, sentences } = shownVerdict(test);
    const mark = MARKS[kind];
    const openTabs = Math.max(1, view.nodes.filter((node) => node.state !== 'gone').length);
    const module = view.live.nodes
      .map(({ detail }) => detail.custom)
      .find((one) => typeof one?.workload === 'string');
    return html`
      <section aria-label=${views.tests}>
        <header>
          <div class="verdict" role="status" aria-label=${text.result}>
            <h2 class="mark ${TONES[kind] ?? ''}">
              ${mark === undefined ? nothing : icon(mark)}${text.headlines[kind]}
            </h2>
            <p class="soft">${sentences.join(' ')}</p>
          </div>
          ${this.#renderButton({ ...view, test })}
        </header>
        ${test === null ? nothing : this.#renderRun(view, test)}
        ${testTable({ test: view.test, shown: test, openTabs, algorithms: algorithmsIn(view), module, open: (run) => this.#open(run), run: (choices) => this.#run(choices) })}
        <p class="small soft">${text.appLogic}</p>
        <div>
          ${this.#renderOptions()} ${scripts(test, openTabs, view.algorithmFile)}
          ${test === null || test.name === 'simulation' ? nothing : steps(test)}
        </div>
      </section>
    `;
  }

  /** Renders a single button for both Run and Cancel, so that it keeps focus when a test starts or ends. */
  #renderButton(view: PageView): unknown {
    const next = nextStepOf(view);
    return html`<wa-button
      size="s"
      appearance="outlined"
      ?disabled=${next === 'cancel' && view.test?.isCancelling === true}
      @click=${() => this.#take(next, view.test)}
      >${NEXT_LABELS[next]}</wa-button
    >`;
  }

  #take(next: NextStep, test: TestView | null): void {
    if (next === 'cancel' || next === 'open-tab') {
      this.#ask(next === 'cancel' ? { kind: 'cancel-test' } : { kind: 'open-tab' });
      return;
    }
    if (next === 'heal') this.#ask({ kind: 'clear-all-rules' });
    if (test === null) this.#run([this.view?.algorithmFile === undefined ? FIRST_TEST : FIRST_OF_MODULE]);
    else if (test.faults.length === 0) this.#run([test]);
    // Repeat the faults and duration that the tour or a script chose for this run.
    else this.#run([test], { faults: [...test.faults], durationMs: test.durationMs });
  }

  #renderRun(view: PageView, test: TestView): unknown {
    if (test.report !== null && test.name === 'simulation') return sweepResult(test, view.algorithmFile);
    if (test.report !== null) return html`<tabraft-test-result .test=${test}></tabraft-test-result>`;
    const { progress, obstacles } = test;
    const healing = healingOf(view);
    return html`<div>
      <wa-progress-bar
        label=${text.progressOf(titleOf(test.name))}
        value=${Math.round(100 * progress.fraction)}
      ></wa-progress-bar>
      <p class="small soft" role="status" aria-label=${text.progress}>
        ${test.isCancelling ? text.cancelling : progress.text}
      </p>
      <div class="row">
        <p class="doubt" role="status">
          ${obstacles.length === 0 ? nothing : text.mayBeInTheWay(obstacles.map(faultName))}
        </p>
        <wa-button
          size="s"
          variant="brand"
          ?hidden=${healing.length === 0}
          @click=${() => this.#ask(...healing)}
          >${actions.heal}</wa-button
        >
      </div>
    </div>`;
  }

  #renderOptions(): unknown {
    return html`<details>
      <summary class="soft">${text.options}</summary>
      <form @submit=${(event: Event) => event.preventDefault()}>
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
          label=${text.secondsLabel}
          type="number"
          min="1"
          max="3600"
          step="1"
          required
          .value=${this.seconds}
          @input=${({ target }: Event) => (this.seconds = (target as WaInput).value ?? '')}
        ></wa-input>
      </form>
      <p class="small soft">${text.aboutOptions}</p>
    </details>`;
  }

  #run(choices: readonly TestChoice[], more: TestRunOptions = {}): void {
    const form = this.renderRoot.querySelector('form');
    if (form?.checkValidity() === false) {
      form.closest('details')?.setAttribute('open', '');
      form.reportValidity();
      return;
    }
    const runs = choices.map(({ name, algorithm }) => ({
      name,
      options: {
        algorithm,
        ...(this.seed !== '' && { seed: Number(this.seed) }),
        ...(name === 'nemesis' && { durationMs: 1000 * Number(this.seconds) }),
        ...more,
      },
    }));
    this.#ask({ kind: 'run-tests', runs });
    this.#open(null);
  }

  #open(run: TestView | null): void {
    this.opened = run;
    this.renderRoot.querySelector('.verdict')?.scrollIntoView({ block: 'nearest' });
  }

  #ask(...asked: Action[]): void {
    for (const action of asked) this.dispatchEvent(new ActionEvent(action));
  }
}

function scripts(test: TestView | null, openTabs: number, file?: string): unknown {
  const url = location.origin + pathTo(null);
  return html`<details>
    <summary class="soft">${text.elsewhere}</summary>
    <tabraft-code-block
      .heading=${text.command}
      .code=${commandOf(test, openTabs, file)}
    ></tabraft-code-block>
    <tabraft-code-block .heading=${text.playwright} .code=${playwrightTestOf(url)}></tabraft-code-block>
  </details>`;
}

function sweepResult(test: TestView, file?: string): unknown {
  if (test.report?.cancelled === true) return nothing;
  const report = test.steps.join('\n');
  const link = test.report?.link;
  return html`${link === undefined ? nothing : html`<p><a href=${pathTo(null) + link} target="_blank">${text.stepThrough}</a></p>`}
  ${test.report?.passed === true ? nothing : html`<tabraft-code-block .heading=${text.repeat} .code=${commandOf(test, 1, file)}></tabraft-code-block>`}
  ${report === '' ? nothing : html`<tabraft-code-block wide .heading=${text.sweep} .code=${report}></tabraft-code-block>`}`;
}

function steps(test: TestView): unknown {
  return html`<details>
    <summary class="soft">${text.countedSteps(test.steps.length)}</summary>
    ${test.report === null ? nothing : html`<p class="small">${text.facts(test.report)}</p>`}
    <ol class="scroller small" tabindex="0" aria-label=${text.steps}>
      ${test.steps.map((step) => html`<li>${step}</li>`)}
    </ol>
  </details>`;
}
