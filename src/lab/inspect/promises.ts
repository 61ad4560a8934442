import { css, html, nothing } from 'lit';
import { customElement } from 'lit/decorators.js';
import {
  TRACE_INVARIANTS,
  type EventReference,
  type TraceVerdict,
} from '../../instruments/check/traces/trace-invariants.ts';
import { countOf, runOf } from '../../instruments/trace/events/event.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { runsOf } from '../consistency/report.ts';
import { RevealEvent } from '../common/reveal.ts';
import { timeOfDay } from '../common/time-labels.ts';
import type { LiveNodesView } from '../model/view.ts';
import type { ShownCluster } from '../playback/cluster-at.ts';
import { ClusterView } from './cluster-view.ts';
import { titleOf } from './tests/words.ts';
import * as text from '../texts/inspect.ts';
import * as views from '../texts/views.ts';

const MARKS = { holds: 'ok', violated: 'failed', unknown: 'unknown' } as const;
const TONES = { holds: 'good', violated: 'bad', unknown: 'calm' } as const;

type Verdict = TraceVerdict['verdict'];

/** Shows Raft's invariants, and whether they hold in all nodes' events up to the moment that the stage shows. */
@customElement('tabraft-promises')
export class Promises extends ClusterView {
  static override readonly styles = [
    controls,
    css`
      li {
        display: grid;
        grid-template-columns: 6.2rem minmax(0, 1fr);
        gap: 0 var(--gap-3);
        padding-block: 0.25rem;
      }
      li + li {
        border-block-start: 1px solid var(--line);
      }
      /* Reserves a line, because a note appears briefly whenever the tab becomes visible. */
      .notes {
        min-block-size: 1lh;
        font-weight: 600;
      }
      .count {
        display: inline-block;
        min-inline-size: 12ch;
      }
      .events {
        margin: 0;
        font: 0.8125rem/1.4 var(--mono);
      }
    `,
  ];

  protected override renderCluster({ at, picture: { live } }: ShownCluster): unknown {
    const { unchecked = [] } = live;
    const notes = [
      at === null ? '' : text.verdictsArePast,
      unchecked.length === 0 ? '' : text.lacksEvents(unchecked),
      live.isObserved === true && live.marks !== undefined ? text.staysViolated : '',
    ];
    return html`
      <section aria-labelledby="heading">
        <header>
          <h2 id="heading">${views.promises}</h2>
          <span class="small soft">${text.basis}</span>
        </header>
        <p class="notes small">${notes.join(' ').trim()}</p>
        <ul>
          ${simulatorRow(live, at)} ${live.verdicts.map((verdict) => promiseRow(verdict, at !== null))}
          ${live.history === undefined ? this.#checkerRow(at) : historyRow(live.history, at)}
        </ul>
      </section>
    `;
  }

  /** The checker's verdict on the kept test results: a violation if there is one, or else the newest verdict. */
  #checkerRow(at: number | null): unknown {
    const checked = runsOf(this.view?.test ?? null).filter(({ report }) => report?.verdict !== null);
    const ended = checked.filter(
      ({ historyBegin, report }) => at === null || historyBegin + (report?.durationMs ?? 0) <= at,
    );
    const test = ended.find(({ report }) => report?.verdict === 'not linearizable') ?? ended.at(-1);
    if (test === undefined && checked.length > 0)
      return row('unknown', text.linearizability, text.oneOrder, text.testIsLater, nothing);
    const judged = test?.report?.verdict ?? null;
    const verdict =
      judged === 'linearizable' ? 'holds' : judged === null || judged === 'unknown' ? 'unknown' : 'violated';
    const detail = judged === null ? text.runTest : text.ofTest(titleOf(test?.name ?? ''));
    return row(verdict, text.linearizability, text.oneOrder, detail, nothing);
  }
}

/** The simulator's first violation, unless another row reports it. */
function simulatorRow(
  { firstViolation: first, verdicts, history }: LiveNodesView,
  at: number | null,
): unknown {
  if (first === undefined || first.at > (at ?? Infinity)) return nothing;
  const isListed =
    (first.invariant === 'linearizability' && history?.verdict === 'not linearizable') ||
    verdicts.some(
      ({ invariant, verdict }) =>
        verdict === 'violated' && TRACE_INVARIANTS[invariant].name === first.invariant,
    );
  return isListed
    ? nothing
    : row('violated', first.invariant, text.bySimulator, '', html`<p>${first.detail}</p>`);
}

/** The checker's verdict on the user's calls in a simulation. */
function historyRow(history: NonNullable<LiveNodesView['history']> | null, at: number | null): unknown {
  if (history?.verdict === 'not linearizable' && history.at <= (at ?? Infinity))
    return row('violated', text.linearizability, text.oneOrder, '', html`<p>${history.detail}</p>`);
  const verdict = history === null || history.verdict === 'unknown' ? 'unknown' : 'holds';
  return row(
    verdict,
    text.linearizability,
    text.oneOrder,
    history === null ? text.nothingYet : text.ofCalls,
    nothing,
  );
}

function promiseRow({ invariant, verdict, checked, violations }: TraceVerdict, isPast: boolean): unknown {
  const { name, section, about } = TRACE_INVARIANTS[invariant];
  const count = checked === 0 ? text.nothingYet : text.checked(checked);
  // The count describes the present, and only this tab's own checks.
  const detail = isPast || (checked === 0 && verdict === 'violated') ? '' : count;
  const broken = violations.map(
    ({ text: violation, events }) =>
      html`<p>${violation}</p>
        ${events.map((event) => eventButton(event))}`,
  );
  return row(verdict, name, `${about} (${section})`, detail, broken);
}

function row(verdict: Verdict, name: string, about: string, detail: string, broken: unknown): unknown {
  return html`<li>
    <span class="mark ${TONES[verdict]}">${icon(MARKS[verdict])}${verdict}</span>
    <div>
      <strong>${name}</strong> <span class="small soft number count">${detail}</span>
      <div class="small soft">${about}</div>
      ${broken}
    </div>
  </li>`;
}

function eventButton(event: EventReference): unknown {
  const reveal = ({ currentTarget }: Event): void => {
    currentTarget?.dispatchEvent(new RevealEvent({ node: event.node, seq: event.seq }));
  };
  return html`<wa-button class="events" appearance="plain" size="s" @click=${reveal}
    >${placeOf(event)}<span class="hidden-text">${text.showInTimeline}</span></wa-button
  >`;
}

function placeOf({ name, node, seq, time }: EventReference): string {
  return text.event(timeOfDay(time), name ?? node, `${runOf(seq)}:${countOf(seq)}`);
}
