import { html, nothing, css } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { isAway, isInPreVote } from '../../model/view.ts';
import { icon, type IconName } from '../../common/look/icons.ts';
import { hueOf } from '../../common/names.ts';
import { positionOf, type Figure, type Place, type Point, type Size } from '../layout/places.ts';
import { preVote, roles } from '../../texts/model.ts';
import { thisTab } from '../../texts/diagram.ts';
import * as text from '../../texts/diagram.ts';

/** The content below a card's role, supplied by the lazily loaded parts. */
export interface CardFacts {
  readonly body: unknown;
  /** Replaces the role, and tints the card. */
  readonly headline?: { readonly content: unknown; readonly hue: number } | undefined;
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
    facts?.headline ? 'tinted' : '',
    facts?.isNamed === true ? 'named' : '',
  ];
  return html`<button
    class="card ${looks.join(' ')}"
    data-name=${name}
    style="${boxOf(place)}; --hue: ${hueOf(name)}; --state-hue: ${facts?.headline?.hue ?? 0}"
    aria-expanded=${onChoose === null ? nothing : isChosen ? 'true' : 'false'}
    ?disabled=${onChoose === null}
    @click=${onChoose ?? nothing}
  >
    <span class="hidden-text"
      >${name}: ${wordFor(figure, hasRoles)} ${facts?.spoken} ${isSelf ? thisTab : ''}</span
    >
    <span class="face" aria-hidden="true">
      <span class="badge">${name.slice(0, 2)}</span>
      ${keyed(sign, html`<b class="role">${sign && icon(sign)}<span>${facts?.headline?.content ?? shortWordFor(figure, hasRoles)}</span></b>`)}
      ${facts?.body} ${isSelf ? html`<span class="self">${thisTab}</span>` : nothing}
    </span>
  </button>`;
}

/** The style of a card, or of an empty place. */
export function boxOf(place: Place): string {
  return `${positionOf(place)}; --width: ${place.width}; --height: ${place.height}`;
}

/** The area of the tag "this tab" on a card's upper edge. */
export function selfTagOf({ x, y, width, height }: Place): Point & Size {
  return { x: x + width / 2 - 2.8, y: y - height / 2, width: 4.2, height: 1.4 };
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

/** The cards of the members, and the empty places between them. */
export const cardStyles = css`
  .card,
  .seat {
    z-index: 2;
    inline-size: calc(var(--width) * var(--em));
    block-size: calc(var(--height) * var(--em));
    border: 1px solid var(--line);
    border-radius: 0.85em;
    background: var(--surface);
    transition: 150ms;
    transition-property: box-shadow, border-color, background-color;
  }
  .card {
    --rim: 0 0 transparent;
    --halo: 0 0 transparent;
    box-shadow:
      var(--rim),
      var(--halo),
      0 0.3em 1em #10182818;
    text-align: start;
  }
  .card:enabled:hover,
  .card[aria-expanded='true'] {
    --halo: 0 0 0 0.4em color-mix(in oklab, var(--ink) 12%, transparent);
  }
  .leads {
    --rim: 0 0 0 1.5px var(--ink);
    border-color: var(--ink);
  }
  .paused {
    border-color: var(--doubt);
    background: color-mix(in oklab, var(--doubt) 7%, var(--surface));
  }
  .away,
  .seat {
    border: 1.5px dashed var(--line-strong);
    background: var(--ground);
    box-shadow: var(--halo, none);
    color: var(--ink-soft);
  }
  button.seat:hover {
    border-color: var(--ink);
    background: var(--surface);
  }
  .seat span {
    display: inline-flex;
    align-items: center;
    gap: 0.4em;
    color: var(--ink);
    font-weight: 600;
  }
  .face {
    --pad: 0.8em;
    display: grid;
    grid-template: 1.3em 1.1em 1fr / auto minmax(0, 1fr);
    align-items: center;
    column-gap: 0.6em;
    block-size: 100%;
    padding: var(--pad) var(--pad) 0.35em;
    white-space: nowrap;
  }
  .stage .badge {
    inline-size: var(--badge, 2.1em);
    min-inline-size: 0;
    block-size: var(--badge, 2.1em);
    padding: 0;
    border-radius: 28%;
    font: 700 1em/1 var(--font);
  }
  .face .badge {
    grid-row: span 2;
  }
  .stage :is(.away, .off) .badge {
    background: var(--ink-soft);
    color: var(--surface);
  }
  .role {
    display: flex;
    align-items: center;
    gap: 0.3em;
    font-weight: 650;
  }
  .self {
    position: absolute;
    inset: -0.95em 1em auto auto;
    padding: 0.1em 0.6em;
    border: 1px solid var(--line-strong);
    border-radius: 1em;
    background: var(--surface);
    color: var(--ink-soft);
    font-size: 0.76em;
  }
  .snug .face {
    --pad: 0.55em;
    --badge: 1.9em;
    column-gap: 0.45em;
  }
  :is(.compact, .letter, .dot) .face {
    --badge: 1.65em;
    display: flex;
    gap: 0.35em;
    padding: 0 0.3em;
  }
  .compact,
  .letter {
    border-radius: 0.65em;
  }
  .compact .role {
    font-size: 0.85em;
  }
  /* "Candidate" leaves no space for an icon. */
  .compact:not(.leads, .paused) .icon {
    display: none;
  }
  :is(.letter, .dot) .face {
    justify-content: center;
    padding: 0;
  }
  :is(.letter, .dot) :is(.role span, .self) {
    display: none;
  }
  .letter .role:has(.icon) {
    position: absolute;
    inset: -0.6em -0.6em auto auto;
    padding: 0.15em;
    border-radius: 50%;
    background: var(--ink);
    color: var(--surface);
    font-size: 0.85em;
  }
  .dot .face {
    --badge: 1.8em;
    gap: 0;
    font-size: calc(var(--width) * var(--em) / 1.8);
  }
`;
