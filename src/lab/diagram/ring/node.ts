import { html, nothing } from 'lit';
import { isAway, isInPreVote } from '../../view.ts';
import { icon, type IconName } from '../../common/icons.ts';
import { hueOf } from '../../common/names.ts';
import type { Figure } from './figures.ts';
import { preVote, roles } from '../../common/texts/roles.ts';
import * as text from '../texts/ring/node.ts';

/** Beyond this percentage of the stage, a member has its role on its left. */
const RIGHT = 60;

interface NodeLook {
  /** ABD has no roles and no election timers. */
  readonly isAbd: boolean;
  readonly voters: number;
  readonly isNamed: boolean;
  readonly isChosen: boolean;
  /** What a screen reader says about its row. */
  readonly spoken: string;
  /** Null: nobody can act on it. */
  readonly onChoose: (() => void) | null;
}

/** A member at its place, with its election timer, its role and its tally. */
export function nodeAt(figure: Figure, look: NodeLook): unknown {
  const { name, place, state, role, isMarked } = figure;
  const { isAbd, voters, isNamed, isChosen, spoken, onChoose } = look;
  const tally = isAbd ? undefined : figure.live?.detail.campaign?.granted.length;
  const isUsual = state === 'running' && (isAbd || role === 'follower' || role === 'learner');
  return html`<button
    class="node ${isAway(state) ? 'away' : ''} ${isMarked ? 'marked' : ''} ${isNamed ? 'named' : ''} ${
      place.isSmall ? 'small-node' : ''
    }"
    data-name=${name}
    style="--x: ${place.x}; --y: ${place.y}; --hue: ${hueOf(name)}; --elapsed: ${isAbd ? 0 : elapsedOf(figure)}"
    aria-pressed=${isChosen ? 'true' : 'false'}
    ?disabled=${onChoose === null}
    @click=${onChoose ?? nothing}
  >
    <span class="badge" aria-hidden="true">${name.slice(0, 2)}</span>
    <span class="hidden-text">${name}: ${wordFor(figure, isAbd)} ${spoken}</span>
    ${
      isUsual || place.isSmall
        ? nothing
        : html`<span class="pip ${place.x > RIGHT ? 'left' : ''}" aria-hidden="true"
            >${icon(iconFor(figure))}${tally === undefined ? nothing : text.tally(tally, voters)}</span
          >`
    }
  </button>`;
}

function iconFor({ role, state, live }: Figure): IconName {
  return state === 'paused' ? state : isInPreVote(live) ? 'unknown' : role;
}

export function wordFor({ role, state, live }: Figure, isAbd: boolean): string {
  if (state === 'gone') return text.notHeard;
  if (state === 'asleep') return text.asleep;
  if (state === 'paused') return isAbd || isInPreVote(live) ? text.isPaused : text.paused(role);
  if (isAbd && state === 'running') return role === 'learner' ? text.noReplica : text.replica;
  return isInPreVote(live) ? preVote : roles[role];
}

/** The elapsed part of the election timeout, in percent. */
function elapsedOf({ live }: Figure): number {
  const timer = live?.detail.timer ?? null;
  return timer === null ? 0 : Math.min(100, Math.round((100 * timer.elapsedMs) / timer.timeoutMs));
}
