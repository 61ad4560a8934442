import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { hasLog, isAlgorithm } from '../../harness/cluster/algorithms.ts';
import type { Algorithm, TestRunOptions, LogEntryView, TestReport } from '../model/api.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { cancel } from '../texts/actions.ts';
import { capitalized, sentence } from '../texts/format.ts';
import { GoToEvent } from '../common/go-to.ts';
import { isAway, type PageView, type TestView, type LiveNode } from '../model/view.ts';
import { startStyles } from './styles.ts';
import * as text from '../texts/start.ts';
import { changesOneKey, isKnownOp } from '../../core/kv/ops.ts';
import { scriptOf } from '../../shared/base/script-keys.ts';
import { countOf } from '../../harness/engine/report.ts';
import { RULE_PREFIX } from '../../harness/engine/catalog.ts';
import { cellAt } from '../model/cells.ts';
import { isOfLesson } from '../model/script-rules.ts';

/** Detects from the page view which tour steps have been completed. */

/** The size of the smallest cluster that stays available after losing a member. */
const TOUR_TABS = 3;

/** The summary of a consistency test that the tour stores. */
export interface EvidenceVerdict {
  /** The algorithm that was tested, or null if that is unknown. */
  readonly algorithm: Algorithm | null;
  readonly end: 'passed' | 'inconclusive' | 'failed';
  /** False if the test ended without a verdict from the linearizability checker. */
  readonly isJudged: boolean;
  readonly operations: number;
  readonly faults: number;
  /** Why the test did not pass. */
  readonly error: string | null;
}

export function hasThreeRunning({ nodes }: Pick<PageView, 'nodes'>): boolean {
  return nodes.filter(({ state }) => state === 'running').length >= TOUR_TABS;
}

/** Counts the members whose tabs are open. A crashed member still has its tab. */
export function openTabsIn({ nodes }: Pick<PageView, 'nodes'>): number {
  return nodes.filter(({ state }) => state === 'stopped' || !isAway(state)).length;
}

/** Whether a user's write was acknowledged or committed. The writes of lessons and tests do not count. */
export function hasUserWrite({ live }: Pick<PageView, 'live'>): boolean {
  const { calls = [], entries = [], nodes } = live;
  return (
    calls.some(({ kind, key, answer }) => kind === 'write' && answer?.outcome === 'ok' && isUserKey(key)) ||
    entries.some((entry) => setsUserKey(entry) && nodes.some((node) => hasCommitted(node, entry))) ||
    nodes.some(hasWrittenRegister)
  );
}

function isUserKey(key: string): boolean {
  return scriptOf(key) === null;
}

function setsUserKey({ kind, data }: LogEntryView): boolean {
  if (kind !== 'transaction' || !Array.isArray(data)) return false;
  const instructions = data as readonly { readonly op: string; readonly key: string }[];
  return instructions.some(({ op, key }) => isKnownOp(op) && changesOneKey({ op }) && isUserKey(key));
}

/** Another entry may have been committed at the same index, so the term must match (§5.3). */
function hasCommitted({ detail: { log } }: LiveNode, { index, term }: LogEntryView): boolean {
  return index <= log.commitIndex && cellAt(log, index).term === term;
}

function hasWrittenRegister({ detail }: LiveNode): boolean {
  const operation = detail.registers?.operation;
  return operation?.kind === 'write' && operation.outcome === 'ok' && isUserKey(operation.key);
}

/** The names of the members that are crashed or paused. */
function haltedIn({ nodes }: Pick<PageView, 'nodes'>): string[] {
  return nodes.filter(({ state }) => state === 'paused' || state === 'stopped').map(({ name }) => name);
}

/**
 * The members that a test or lesson has crashed or paused. `before` is the result for the previous view. A member stays
 * listed until it runs again, because its recovery may be reported after the test ends.
 */
export function haltedByScript(
  view: Pick<PageView, 'nodes' | 'isScripted'>,
  before: readonly string[],
): string[] {
  return haltedIn(view).filter((name) => view.isScripted === true || before.includes(name));
}

/** Whether a fault injected by the user is active. `byScript` is the result of `haltedByScript`. */
export function hasUserFault(view: Pick<PageView, 'nodes' | 'rules'>, byScript: readonly string[]): boolean {
  return (
    view.rules.some((rule) => !isOfLesson(rule) && !rule.id.startsWith(RULE_PREFIX)) ||
    haltedIn(view).some((name) => !byScript.includes(name))
  );
}

/** Whether this tab is running as the same member as before a reload. `formerId` is null if it was not reloaded. */
export function isBackAfterReload(
  { phase, status }: Pick<PageView, 'phase' | 'status'>,
  formerId: string | null,
): boolean {
  const isMember = status.members.some(({ id }) => id === status.memberId);
  const isRunning = phase === 'ready' || phase === 'alone' || phase === 'no-quorum';
  return isMember && isRunning && status.memberId === formerId;
}

/** Returns null if the test was cancelled or only took measurements. */
export function verdictOf(report: TestReport): EvidenceVerdict | null {
  const isJudged = report.verdict !== null;
  if (report.cancelled === true || (report.passed && !isJudged)) return null;
  const failure = report.inconclusive === true ? 'inconclusive' : 'failed';
  return {
    algorithm: isAlgorithm(report.algorithm) ? report.algorithm : null,
    end: report.passed ? 'passed' : failure,
    isJudged,
    operations: countOf(report),
    faults: Object.values(report.faults).reduce((sum, count) => sum + count, 0),
    error: report.error ?? null,
  };
}

/** The tour's test. It takes about three seconds longer than `durationMs`, for the last fault and the recovery. */
const SHORT_TEST: TestRunOptions = { durationMs: 7000, faults: ['isolate', 'crash'] };

export const VERDICT_TONES = { passed: 'good', inconclusive: 'doubt', failed: 'bad' } as const;

/** A pass is inconclusive if the tabs run a rule that is known to be wrong, because the test has only missed it. */
export function shownEnd({ end }: EvidenceVerdict, view: PageView | null): EvidenceVerdict['end'] {
  return end === 'passed' && (view?.exercise?.wrong.length ?? 0) > 0 ? 'inconclusive' : end;
}

/** The last step of the tour: it runs a short consistency test, and shows its progress and its verdict. */
@customElement('tabraft-check')
export class Check extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  @property({ attribute: false }) verdict: EvidenceVerdict | null = null;
  /** Whether this is the tour's current step. */
  @property({ attribute: false }) isCurrent = false;

  static override readonly styles = [
    controls,
    startStyles,
    css`
      .row {
        gap: var(--gap-2) var(--gap-4);
      }
      .row:has(*) {
        margin-block-start: var(--gap-2);
      }
      p {
        overflow-wrap: anywhere;
      }
      [role='status'] strong {
        display: block;
        margin-block-start: var(--gap-1);
        font-size: 1.125rem;
      }
      .now {
        overflow: hidden;
        text-overflow: ellipsis;
        white-space: nowrap;
      }
      .track {
        block-size: 0.375rem;
        margin-block: var(--gap-2);
        border-radius: 1rem;
        background: var(--line);
        overflow: hidden;
      }
      .track div {
        block-size: 100%;
        background: var(--accent);
        transition: inline-size 2s linear;
      }
    `,
  ];

  override render(): unknown {
    const { view, verdict } = this;
    if (view === null) return nothing;
    const running = view.test?.report === null ? view.test : null;
    const obstacle = running === null ? whyCannotStart(view) : null;
    const hint =
      running === null && verdict === null && this.isCurrent ? (obstacle ?? this.#about(view)) : null;
    const shown = running === null ? verdict : null;
    return html`
      ${hint === null ? nothing : html`<p class="hint">${hint}</p>`}
      ${running === null ? nothing : progressView(running)}
      <p class="hint" role="status" aria-label=${text.verdict}>
        ${shown === null ? nothing : verdictView(shown, view, this.algorithm)}
      </p>
      <div class="row">
        ${obstacle === null ? this.#button(view, running) : nothing}
        ${shown === null ? nothing : this.#detailsLink(view)}
      </div>
    `;
  }

  /** Renders a single button for both Run and Cancel, so that it keeps focus when the test starts or ends. */
  #button(view: PageView, running: TestView | null): unknown {
    const isLoud = this.isCurrent && running === null;
    const label = isBroken(view) ? text.healAndRun : this.verdict === null ? text.run : text.again;
    return html`<wa-button
      size="s"
      variant=${isLoud ? 'brand' : 'neutral'}
      appearance=${isLoud ? 'accent' : 'outlined'}
      @click=${() => (running === null ? this.#run(view) : this.#cancel())}
      >${running === null ? label : cancel}</wa-button
    >`;
  }

  /** Links to the Tests section. The label offers details only if this page ran the test and so has its history. */
  #detailsLink({ test }: PageView): unknown {
    return html`<button class="text-button" @click=${() => this.dispatchEvent(new GoToEvent('tests'))}>
      ${(test?.check ?? null) === null ? text.moreTests : text.details}
    </button>`;
  }

  /** Heals any faults and starts the test, which itself waits for the cluster to recover. */
  #run(view: PageView): void {
    if (isBroken(view)) this.dispatchEvent(new ActionEvent({ kind: 'clear-all-rules' }));
    const nemesis = { name: 'nemesis', options: { ...SHORT_TEST, algorithm: this.algorithm } };
    const scenarios = this.#scenarios(view).map((name) => ({ name, options: {} }));
    this.dispatchEvent(new ActionEvent({ kind: 'run-tests', runs: [...scenarios, nemesis] }));
  }

  /** Random faults rarely expose a student's wrong rule, so the scenarios that target it run first. */
  #scenarios({ exercise }: PageView): readonly string[] {
    return hasLog(this.algorithm) ? (exercise?.scenarios ?? []) : [];
  }

  #about(view: PageView): string {
    const scenarios = this.#scenarios(view);
    return scenarios.length === 0 ? text.about : `${text.aboutScenarios(scenarios)} ${text.about}`;
  }

  #cancel(): void {
    this.dispatchEvent(new ActionEvent({ kind: 'cancel-test' }));
  }
}

function isBroken(view: PageView): boolean {
  return view.rules.length > 0 || haltedIn(view).length > 0;
}

/** Returns the reason why the test cannot start now, or null if it can. */
function whyCannotStart(view: PageView): string | null {
  if (view.isScripted === true) return text.busy;
  return openTabsIn(view) < TOUR_TABS ? text.needsTabs : null;
}

function progressView({ progress }: TestView): unknown {
  const percent = Math.round(100 * progress.fraction);
  return html`<div class="track" role="progressbar" aria-label=${text.progress} aria-valuenow=${percent}>
      <div style="inline-size: ${Math.max(4, percent)}%"></div>
    </div>
    <p class="hint now number">${progress.text}</p>`;
}

function verdictView(verdict: EvidenceVerdict, view: PageView, selected: Algorithm): unknown {
  const { algorithm, operations, faults, error } = verdict;
  const end = shownEnd(verdict, view);
  const passed =
    end === verdict.end ? text.passed(operations, faults) : text.missed(view.exercise?.wrong ?? []);
  return html`<strong class=${VERDICT_TONES[end]}>${text.ends[end]}</strong>
    ${algorithm === null || algorithm === selected ? nothing : text.tested[algorithm]}
    ${error === null ? passed : sentence(capitalized(error))}`;
}
