import { html, nothing, css } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { hasLeader, hasLog, isBuiltIn } from '../../../../harness/cluster/algorithms.ts';
import { stateText } from '../../../../instruments/trace/events/describe.ts';
import { endOf, keyRoomBeside, shortKey, shortValue } from '../../../common/entry-label.ts';
import type { NodeDetail } from '../../../node/contract.ts';
import { isAway, type LiveNode } from '../../../model/view.ts';
import type { CardFacts } from '../card.ts';
import { isLarge, type Figure } from '../../layout/places.ts';
import { copyClaimOf, boxAt, type CopyClaim } from '../../findings/columns.ts';
import { spokenLog } from './logs.ts';
import { moduleStateOf, stateFacts } from './module-state.ts';
import { STORES } from './stores.ts';
import type { RowScene, StageScene } from '../scene.ts';
import { vote } from '../../../texts/diagram.ts';
import * as text from '../../../texts/stage.ts';

/**
 * Election timers are hidden until this percentage has elapsed. Heartbeats normally reset them sooner, so a healthy
 * cluster shows no moving timers.
 */
const QUIET_TIMER = 25;
/** How many characters a key and its value share on a card. */
const CHARACTERS = { full: 14, snug: 12 };

/** The member's term, its own value of the last key written, and its election timer. */
export function factsOf(scene: StageScene, figure: Figure): CardFacts {
  const { live, place, name } = figure;
  const isNamed = scene.named.members.includes(name);
  const store = hasLog(scene.algorithm) ? null : STORES[scene.algorithm];
  const ofLog = copyClaimOf(figure, scene.picture.live);
  const claim = store && live ? { ...ofLog, copy: store.copy(scene, live), isConfirmed: true } : ofLog;
  const source = sourceOf(figure, claim, live && (store?.restored ?? restoredEntries)(live));
  const term = live && (store ? store.label(scene, live) : termOf(scene, figure, live));
  const body = isLarge(place)
    ? html`${term ?? html`<span></span>`} ${valueOf(scene, figure, claim)}
      ${source && html`<span class="source ${source.tone}">${source.said}</span>`}`
    : nothing;
  const isSpoken = place.card !== 'dot' || figure.isMarked;
  const sentences = [live && spoken(scene, figure, live, claim), source && `${source.said}.`];
  const isMistaken = figure.name === scene.picture.live.mistakeBy;
  if (isMistaken) sentences.push(text.makesMistake);
  const label = isMistaken ? html`<b class="mistake">${text.mistake}</b>` : nothing;
  const state = isBuiltIn(scene.algorithm) ? null : moduleStateOf(figure);
  if (state !== null) sentences.unshift(`(${stateText(state)})`);
  return {
    body: html`${body}${label}${!hasLeader(scene.algorithm) || live === null || place.card === 'dot' ? nothing : timerOf(live)}`,
    spoken: isSpoken ? sentences.join(' ') : '',
    isNamed,
    ...(state && stateFacts(figure, state)),
  };
}

/** A note on where a card's value comes from. Null in the usual case, where it comes from the running node. */
function sourceOf(
  { state }: Figure,
  { knowledge, isConfirmed }: CopyClaim,
  restored: string | null,
): { said: string; tone: 'soft' | 'doubt' | 'good' } | null {
  if (knowledge === 'unknown') return isAway(state) ? { said: text.unseenDisk, tone: 'soft' } : null;
  if (knowledge === 'last-seen') return { said: text.lastSeen, tone: 'soft' };
  if (!isConfirmed) return { said: text.unconfirmed, tone: 'doubt' };
  return restored === null ? null : { said: restored, tone: 'good' };
}

function restoredEntries({ detail: { restored } }: LiveNode): string | null {
  return restored?.entries ? text.entriesRead(restored.entries) : null;
}

/** The term, with a candidate's vote count, or with the member's vote if votes are shown. */
export function termOf(scene: RowScene, { name }: Figure, { term, detail }: LiveNode): unknown {
  const { picture, named, shows, figures } = scene;
  if (detail.votedFor !== null && term === picture.live.marks?.term)
    return html`<mark class="term">${vote(term, detail.votedFor)}</mark>`;
  const voters = figures.filter(({ kind }) => kind === 'voter').length;
  const usual = shows.votes ? vote(term, detail.votedFor) : text.term(term);
  const said = detail.campaign ? text.tally(term, detail.campaign.granted.length, voters) : usual;
  const isNamed = named.terms.includes(term) && (named.members.length === 0 || named.members.includes(name));
  return html`<span class="term ${detail.campaign ? 'tally' : ''} ${isNamed ? 'named' : ''}">${said}</span>`;
}

function valueOf(scene: StageScene, { live, place }: Figure, { copy, knowledge }: CopyClaim): unknown {
  if (live === null || (knowledge !== 'seen' && (copy?.value ?? null) === null))
    return html`<span class="value soft">${text.unknownValue}</span>`;
  if (copy === undefined)
    return html`<span class="value none">${hasNoData(scene, live.detail) ? text.noData : nothing}</span>`;
  const key = shortKey(copy.key);
  if (copy.value === null) return html`<span class="value none">${text.lacks(key)}</span>`;
  const keyRoom = keyRoomBeside(copy.value, place.card === 'full' ? CHARACTERS.full : CHARACTERS.snug);
  const shownKey = endOf(key, keyRoom);
  // Create new DOM nodes when the key changes, or the browser counts the value's move as a layout shift.
  return keyed(
    shownKey,
    html`<span class="value" style="--key-room: ${keyRoom}"
      ><bdi>${shownKey}</bdi> = <bdi>${shortValue(copy.value)}</bdi></span
    >`,
  );
}

/** Whether the page knows all entries that the member has applied or read from its disk, and none of them is a write. */
function hasNoData({ algorithm, labelOf }: StageScene, { log, restored }: NodeDetail): boolean {
  if (!hasLog(algorithm)) return false;
  for (let index = Math.max(log.appliedIndex, restored?.entries ?? 0); index > 0; index -= 1)
    if (boxAt(log, index, labelOf).label.kind !== 'internal') return false;
  return true;
}

function timerOf({ detail: { timer } }: LiveNode): unknown {
  const elapsed = timer === null ? 0 : Math.min(100, Math.round((100 * timer.elapsedMs) / timer.timeoutMs));
  return elapsed < QUIET_TIMER ? nothing : html`<i class="timer" style="scale: ${elapsed}% 1"></i>`;
}

/** The screen reader equivalent of a member's card and row. */
function spoken(scene: StageScene, figure: Figure, live: LiveNode, { copy }: CopyClaim): string {
  if (!hasLog(scene.algorithm)) return STORES[scene.algorithm].spoken(live);
  const { votedFor, campaign, voters, log } = live.detail;
  return [
    `${vote(live.term, votedFor)}.`,
    campaign === undefined ? '' : text.spokenVotes(campaign),
    votedFor !== null && live.term === scene.picture.live.marks?.term ? text.voteIsMarked : '',
    figure.isMarked ? text.involved : '',
    spokenLog(scene, figure, log),
    scene.shows.voters && voters !== undefined ? `${text.voters(voters)}.` : '',
    copy === undefined ? '' : text.spokenCopy(shortKey(copy.key), copy.value),
  ].join(' ');
}

export const cardFactsStyles = css`
  .term {
    justify-self: start;
    max-inline-size: 100%;
    overflow: hidden;
    color: var(--ink-soft);
    font-size: var(--stage-small, 0.82em);
    font-variant-numeric: tabular-nums;
    text-overflow: ellipsis;
  }
  .value {
    grid-column: 1 / -1;
    overflow: hidden;
    font: 600 1.1em/1.3 var(--mono);
    text-overflow: ellipsis;
  }
  /* Limits the key's width, so that wide characters cannot hide the value. */
  .value bdi:first-child {
    display: inline-block;
    max-inline-size: calc((var(--key-room) + 0.5) * 1ch);
    overflow: clip visible;
    text-overflow: ellipsis;
  }
  .snug {
    --stage-small: 0.82em;
  }
  /* The longest line of a card also uses its padding. */
  .snug .tally {
    max-inline-size: calc(100% + 0.6em);
    font-size: 0.76em;
  }
  .snug .value {
    font-size: 1em;
  }
  .card .value.none {
    color: var(--ink-soft);
    font: var(--stage-small, 0.9em) / 1.3 var(--font);
  }
  /* Positioned outside the grid's flow, to avoid a layout shift when it appears. */
  .source {
    position: absolute;
    inset: auto 0.2em 0.45em calc(var(--em) * 0.8);
    overflow: hidden;
    font-size: var(--stage-small, 0.82em);
    text-overflow: ellipsis;
  }
  .value:has(+ .source) {
    translate: 0 -0.45em;
  }
  .snug .source {
    inset: auto 0.1em 7% calc(var(--em) * 0.55);
    font-size: 0.78em;
  }
  /* The election timer. */
  .timer {
    position: absolute;
    inset: auto 0.7em 0;
    block-size: 0.22em;
    border-radius: 0.2em;
    background: var(--doubt);
    transform-origin: left;
  }
`;
