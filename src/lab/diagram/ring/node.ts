import { html, nothing } from 'lit';
import { isAway } from '../../view.ts';
import { icon } from '../../common/icons.ts';
import { hueOf } from '../../common/names.ts';
import type { Figure } from './figures.ts';
import { roles } from '../../common/texts/roles.ts';
import * as text from '../texts/ring/node.ts';

/** Members above this have their words above them, in percent of the stage. */
const UPPER = 40;

/** A member at its place, with its election timer and its role. `report`: what else it says about itself. */
export function nodeAt(
  figure: Figure,
  report: unknown,
  isChosen: boolean,
  /** Null: nobody can act on it. */
  onChoose: (() => void) | null,
): unknown {
  const { name, place, state, role, isMarked } = figure;
  return html`<button
    class="node ${role} ${isAway(state) ? 'away' : ''} ${isMarked ? 'marked' : ''} ${
      place.isSmall ? 'small-node' : place.y < UPPER ? 'upper' : ''
    }"
    data-name=${name}
    style="--x: ${place.x}; --y: ${place.y}; --hue: ${hueOf(name)}; --elapsed: ${elapsedOf(figure)}"
    aria-pressed=${isChosen ? 'true' : 'false'}
    ?disabled=${onChoose === null}
    @click=${onChoose ?? nothing}
  >
    <span class="badge" aria-hidden="true">${name.slice(0, 2)}</span>
    <span class="words small"><span class="hidden-text">${name}: </span>${roleLine(figure)} ${report}</span>
    <span class="pip">${roleIcon(figure)}</span>
  </button>`;
}

export function roleLine(figure: Figure): unknown {
  return html`<span class="mark">${roleIcon(figure)}<span>${wordFor(figure)}</span></span>`;
}

function roleIcon({ role, state }: Figure): unknown {
  return icon(state === 'paused' ? state : role);
}

function wordFor({ role, state }: Figure): string {
  if (state === 'gone') return text.notHeard;
  if (state === 'asleep') return text.asleep;
  return state === 'paused' ? text.paused(role) : roles[role];
}

/** The elapsed part of the election timeout, in percent. */
function elapsedOf({ live }: Figure): number {
  const timer = live?.detail.timer ?? null;
  return timer === null ? 0 : Math.min(100, Math.round((100 * timer.elapsedMs) / timer.timeoutMs));
}
