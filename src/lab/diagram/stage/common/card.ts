import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { isAway, isInPreVote } from '../../../model/view.ts';
import { icon, type IconName } from '../../../common/look/icons.ts';
import { hueOf } from '../../../common/names.ts';
import type { Figure } from '../../layout/figures.ts';
import { positionOf, type Place } from '../../layout/places.ts';
import { preVote, roles } from '../../../texts/model.ts';
import { thisTab } from '../../../texts/diagram.ts';
import * as text from '../../../texts/diagram.ts';

/** The content below a card's role, supplied by the lazily loaded parts. */
export interface CardFacts {
  readonly body: unknown;
  /** What a screen reader says after the member's name and role. */
  readonly spoken: string;
  /** Whether the current story or lesson sentence mentions the member. */
  readonly isNamed: boolean;
}

interface CardLook {
  /** False if the stage shows an algorithm without a leader, in which members have no roles. */
  readonly hasRoles: boolean;
  readonly isSelf: boolean;
  readonly isChosen: boolean;
  readonly facts: CardFacts | undefined;
  /** Null if the card is not interactive. */
  readonly onChoose: (() => void) | null;
}

export function cardOf(figure: Figure, { hasRoles, isSelf, isChosen, facts, onChoose }: CardLook): unknown {
  const { name, place, state, role, isMarked } = figure;
  const sign = iconFor(figure, hasRoles);
  const looks = [
    place.card,
    isAway(state) ? 'away' : state,
    role === 'leader' && hasRoles ? 'leads' : '',
    isMarked ? 'marked' : '',
    facts?.isNamed === true ? 'named' : '',
  ];
  return html`<button
    class="card ${looks.join(' ')}"
    data-name=${name}
    style="${boxOf(place)}; --hue: ${hueOf(name)}"
    aria-expanded=${onChoose === null ? nothing : isChosen ? 'true' : 'false'}
    ?disabled=${onChoose === null}
    @click=${onChoose ?? nothing}
  >
    <span class="hidden-text"
      >${name}: ${wordFor(figure, hasRoles)} ${facts?.spoken} ${isSelf ? thisTab : ''}</span
    >
    <span class="face" aria-hidden="true">
      <span class="badge">${name.slice(0, 2)}</span>
      ${keyed(sign, html`<b class="role">${sign && icon(sign)}<span>${shortWordFor(figure, hasRoles)}</span></b>`)}
      ${facts?.body} ${isSelf ? html`<span class="self">${thisTab}</span>` : nothing}
    </span>
  </button>`;
}

/** The style of a card, or of an empty place. */
export function boxOf(place: Place): string {
  return `${positionOf(place)}; --width: ${place.width}; --height: ${place.height}`;
}

/** Returns null for ordinary roles, such as follower, which have no icon. */
function iconFor({ role, state, live }: Figure, hasRoles: boolean): IconName | null {
  // A paused leader keeps the leader icon, because it still considers itself the leader.
  if (state === 'paused') return role === 'leader' && hasRoles ? role : 'paused';
  if (!hasRoles || (role !== 'leader' && role !== 'candidate')) return null;
  return isInPreVote(live) ? 'unknown' : role;
}

export function wordFor({ role, state, live, isUnobserved }: Figure, hasRoles: boolean): string {
  if (isUnobserved === true) return text.unobserved;
  if (state === 'gone') return text.notHeard;
  if (state === 'asleep') return text.asleepRole;
  if (state === 'paused') return !hasRoles || isInPreVote(live) ? text.isPaused : text.paused(role);
  if (!hasRoles && state === 'running') return role === 'learner' ? text.noReplica : text.replica;
  return isInPreVote(live) ? preVote : roles[role];
}

/** A short status label that fits on a card. */
export function shortWordFor(figure: Figure, hasRoles: boolean): string {
  if (figure.state === 'stopped') return text.crashed;
  return figure.state === 'paused' ? text.isPaused : wordFor(figure, hasRoles);
}
