import { LitElement, css, html, nothing, type PropertyValues } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { keyed } from 'lit/directives/keyed.js';
import { controls } from '../common/look/controls.ts';
import { hueOf } from '../common/names.ts';
import * as views from '../texts/views.ts';
import type { Grade, SimulatedView } from '../model/simulation.ts';
import './steer.ts';
import { steer, steerButton, valueOf, KEY, movesAt, nextValue } from './steer.ts';
import * as text from '../texts/play.ts';
import type { ClientCall, PageView } from '../model/view.ts';
import { challengeNamedBy, CHALLENGES } from '../simulated/challenges.ts';

const SHOWN_CALLS = 3;

/** Shows a challenge's goal, the controls needed to solve it, and its grade. */
@customElement('tabraft-challenges')
export class Challenges extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;

  static override readonly styles = [
    controls,
    css`
      section,
      .part {
        gap: var(--gap-3);
      }
      .part {
        display: flex;
        flex-direction: column;
      }
      /* Keeps the verdict in view when a solution's link opens on a phone. */
      .solved {
        position: sticky;
        inset-block-end: 0;
        background: var(--surface);
      }
      .node {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr);
        align-items: center;
        gap: var(--gap-1);
        max-inline-size: 28rem;
      }
      /* A node takes one line on a phone, where the diagram leaves little room. */
      .node .row {
        gap: var(--gap-1);
      }
      .node .badge {
        min-inline-size: 1.4rem;
        padding: 0;
      }
      .node wa-button {
        flex: 1 1 auto;
      }
      .node wa-button::part(base) {
        padding-inline: 0.2rem;
      }
      .goal {
        font-weight: 600;
      }
      summary {
        inline-size: fit-content;
        min-block-size: 1.5rem;
        cursor: pointer;
      }
      .conditions li {
        padding-block: 0.125rem;
      }
      /* The diagram already shows the calls. This list is for screen readers. */
      .part:has(> .calls) {
        position: relative;
      }
    `,
  ];

  /** Scrolls to the verdict when the challenge is solved. On a phone, the verdict and link are off screen. */
  override updated(changed: PropertyValues<this>): void {
    if (!isSolved(this.view) || !changed.has('view') || isSolved(changed.get('view'))) return;
    // Wait a frame, because the height of the diagram above may still change.
    requestAnimationFrame(() =>
      this.renderRoot.querySelector('[role="status"]')?.scrollIntoView({ block: 'nearest' }),
    );
  }

  override render(): unknown {
    const { view } = this;
    if (view?.simulated === undefined) return nothing;
    const { grade, setup } = view.simulated;
    const start = (event: Event): void => {
      const chosen = CHALLENGES.find(({ name }) => name === valueOf(event));
      if (chosen !== undefined) steer(this, { do: 'start', setup: chosen.setup });
    };
    return html`<section aria-labelledby="heading">
      <header><h2 id="heading">${views.challenges}</h2></header>
      <p class="small soft">${text.about}</p>
      <select aria-label=${text.choose} @change=${start}>
        <option disabled .selected=${grade === null}>${text.none}</option>
        ${CHALLENGES.map(
          ({ name }, at) =>
            html`<option value=${name} .selected=${name === grade?.name}>
              ${text.numbered(at + 1, text.challenges[name].title)}
            </option>`,
        )}
      </select>
      ${grade === null ? nothing : keyed(grade.name, challengeIn(view, view.simulated, grade))}
      ${grade === null && challengeNamedBy(setup) !== undefined ? html`<p class="bad">${text.notGraded}</p>` : nothing}
    </section>`;
  }
}

function isSolved(view: PageView | null | undefined): boolean {
  return view?.simulated?.grade?.isSolved === true;
}

function challengeIn(
  view: PageView,
  { setup, isPaused, isOver, link }: SimulatedView,
  grade: Grade,
): unknown {
  const { goal, hint } = text.challenges[grade.name];
  const calls = view.live.calls?.slice(-SHOWN_CALLS) ?? [];
  return html`<div class="part">
    <p class="goal">${goal}</p>
    <details class="small">
      <summary>${text.hint}</summary>
      <p>${hint}</p>
    </details>
    ${view.status.members.map(({ name }) => nodeRow(view, name, isOver))}
    <div class="row">
      ${steerButton(isPaused ? text.run : text.pause, { do: isPaused ? 'play' : 'pause' }, undefined, isOver)}
      ${steerButton(text.nextOf('commit'), { do: 'next', until: 'commit' }, undefined, isOver)}
      ${steerButton(text.again, { do: 'start', setup })}
    </div>
    <div class="calls hidden-text" role="log">
      ${calls.length === 0 ? html`<p class="soft">${text.noCalls}</p>` : calls.map((call) => html`<p>${describeCall(call)}</p>`)}
    </div>
    <ul class="conditions small">
      ${grade.conditions.map(
        ({ id, isMet }) =>
          html`<li>
            <strong class=${isMet ? 'good' : 'doubt'}>${isMet ? text.met : text.missing}</strong>
            ${text.conditions[id]}
          </li>`,
      )}
    </ul>
    <p class="goal good solved" role="status">${grade.isSolved ? text.solved : ''}</p>
    ${grade.isSolved ? html`<tabraft-share-link .link=${link}></tabraft-share-link>` : nothing}
  </div>`;
}

/** Renders a node's buttons. Each keeps its position and focus when its action changes, as from Crash to Restart. */
function nodeRow(view: PageView, name: string, isOver: boolean): unknown {
  const buttons = movesAt(view, name).map(([move, act]) => {
    const shown = move === 'write' ? text.write(KEY, nextValue(view)) : text.moves[move];
    return steerButton(shown, { do: 'act', act }, text.moveAt(shown, name), isOver);
  });
  return html`<div class="node">
    <span class="badge" style="--hue: ${hueOf(name)}" aria-hidden="true">${name}</span>
    <div class="row">${buttons}</div>
  </div>`;
}

function describeCall({ kind, key, value, at, answer }: ClientCall): string {
  const outcome = answer?.outcome ?? 'waiting';
  if (kind === 'write') return text.call(text.write(key, value), at ?? '', text.outcomes[outcome]);
  return text.call(
    text.moves.read,
    at ?? '',
    outcome === 'ok' ? text.found(key, value) : text.outcomes[outcome],
  );
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-challenges': Challenges;
  }
}
