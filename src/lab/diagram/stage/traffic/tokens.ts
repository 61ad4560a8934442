import { css } from 'lit';
import { userTypeOf } from '../../../../instruments/trace/events/describe.ts';
import { flightKind, type Flight, type FlightKind } from '../../../playback/flights.ts';
import { between, edgeOf, type Place, type Point, type Size } from '../../layout/places.ts';
import { nudged, type Area } from '../../layout/free-spot.ts';
import { exchangeOf, messageTypesOf } from '../../../model/module-events.ts';
import { boxAt } from '../../findings/columns.ts';
import type { FollowedWrite } from '../../findings/followed-write.ts';
import type { StageScene } from '../scene.ts';
import * as text from '../../../texts/narration.ts';
import { fitLabel } from '../../../common/entry-label.ts';

/**
 * The fraction of its link at which a dropped message turns into a cross. It stops short of the midpoint, where the
 * link's menu button would hide it.
 */
const DROPPED_AT = 0.28;
/** The client's position, above the ring. */
export const CLIENT = { x: 2.6, y: -1.9, width: 5.2, height: 1.9 };
/** How many of an append's last entries to search for a write to label it with. */
const MAX_SEARCHED = 16;
/** A pill's dimensions in em. The widths suit wide fonts. */
const PILL = { height: 1.8, padding: 1.5, character: 0.6, wideCharacter: 1 };

/** A message as drawn on the stage, with its position. */
export interface Token extends Point {
  readonly key: string;
  /** Message kinds have distinct shapes only while the legend is shown. Otherwise they are `plain`. */
  readonly look: FlightKind | 'plain' | 'write' | 'ok' | 'dropped' | 'held';
  /** If empty, the token is drawn as a small shape. */
  readonly label: string;
  /** The term that determines a write's tint. */
  readonly term: number;
  /** Null if the token is a step of the slow-motion write. */
  readonly flight: Flight | null;
}

export function keyOf({ from, to, sent, type, end }: Flight): string {
  return `${from} ${to} ${sent} ${type} ${end}`;
}

export function tokenOf(scene: StageScene, flight: Flight): Token[] {
  const { from, to, progress, end } = flight;
  const point = pointOn(placeOf(scene, from), placeOf(scene, to), progress, end !== 'arrives');
  if (point === null) return [];
  const write = writeIn(scene, flight);
  const shape = scene.host.showsDetails ? flightKind(flight.type) : 'plain';
  const kind = write === null ? shape : 'write';
  const look = end !== 'arrives' && progress >= DROPPED_AT ? end : kind;
  const label =
    write?.label ?? userLabelOf(scene, flight) ?? (scene.host.showsDetails ? '' : wordsOf(flight));
  return [{ ...point, key: keyOf(flight), look, label, term: write?.term ?? 0, flight }];
}

export function tokensOfWrite(scene: StageScene, followed: FollowedWrite, now: number): Token[] {
  const { label, term } = followed.write;
  const labels = { write: label, stored: text.stored, ok: text.ok };
  const endOf = (id: string | null): (Point & Size) | undefined =>
    id === null ? CLIENT : placeOf(scene, id);
  return followed.legsAt(now).flatMap(({ from, to, carries, end, progress }): Token[] => {
    // Skip messages to or from members drawn as dots, which are too close together for labels.
    if ([from, to].some((id) => id !== null && placeOf(scene, id)?.card === 'dot')) return [];
    const point = pointOn(endOf(from), endOf(to), eased(progress), end === 'dropped');
    if (point === null) return [];
    const look =
      end === 'dropped' && eased(progress) >= DROPPED_AT ? end : carries === 'stored' ? 'plain' : carries;
    return [
      { ...point, key: `${from} ${to} ${carries} ${end}`, look, label: labels[carries], term, flight: null },
    ];
  });
}

/** Whether this message is meaningful to a beginner, and so is shown even without details. */
export function isTelling({ type, facts }: Pick<Flight, 'type' | 'facts'>): boolean {
  if (type === 'appendRequest') return facts?.['entries'] !== 0;
  return flightKind(type) !== 'heartbeat' && type !== 'commitOffer';
}

function placeOf({ figures }: StageScene, id: string): Place | undefined {
  return figures.find((figure) => figure.id === id)?.place;
}

function pointOn(
  from: (Point & Size) | undefined,
  to: (Point & Size) | undefined,
  progress: number,
  isStopped: boolean,
): Point | null {
  if (from === undefined || to === undefined) return null;
  return between(edgeOf(from, to), edgeOf(to, from), isStopped ? Math.min(progress, DROPPED_AT) : progress);
}

function eased(progress: number): number {
  return (1 - Math.cos(Math.PI * progress)) / 2;
}

/** The newest write in an append, or null if this page knows of none. */
function writeIn(
  { figures, labelOf }: StageScene,
  { type, from, facts }: Flight,
): { label: string; term: number } | null {
  const sender = figures.find(({ id }) => id === from)?.live;
  // Give up if the sender has moved to another term, because the entries that it sent may have been overwritten.
  if (type !== 'appendRequest' || facts === undefined || sender?.term !== facts['term']) return null;
  const prevIndex = Number(facts['prevIndex']);
  const last = prevIndex + Number(facts['entries']);
  for (let index = last; index > Math.max(prevIndex, last - MAX_SEARCHED); index -= 1) {
    const { label, term } = boxAt(sender?.detail.log ?? null, index, labelOf);
    if (label.kind === 'write' && term !== null) return { label: label.text, term };
  }
  return null;
}

/** The type of a module's message. As in Raft, responses and messages that repeat constantly have no label. */
function userLabelOf({ host, picture }: StageScene, { type, facts }: Flight): string | null {
  const userType = userTypeOf(type, facts);
  if (userType === null || userType !== exchangeOf(type, facts)) return null;
  return messageTypesOf(picture.live.events).get(userType) === true ? '' : pillLabel(userType, host.room);
}

/** Moves each label off the `taken` areas and the labels before it. A message that finds no place loses its label. */
export function apart(tokens: readonly Token[], taken: readonly Area[], room: Size): Token[] {
  const areas = [...taken];
  return tokens.map((token) => {
    if (token.label === '') return token;
    const label = token.look === 'write' ? pillLabel(token.label, room) : token.label;
    const wide = label.match(/[^ -~]|[MWmw@]/g)?.length ?? 0;
    const width = PILL.padding + PILL.character * (label.length - wide) + PILL.wideCharacter * wide;
    const area = nudged({ x: token.x, y: token.y, width, height: PILL.height }, areas, room);
    if (area === undefined) return { ...token, label: '' };
    areas.push(area);
    return { ...token, x: area.x, y: area.y };
  });
}

function wordsOf({ type, facts }: Flight): string {
  if (type === 'heartbeat') return text.heartbeat;
  if (type === 'registerQuery') return text.query;
  if (type === 'registerStore') return text.store;
  if (type === 'voteRequest' || type === 'preVoteRequest') return text.asksForVote;
  if (type !== 'voteResponse' && type !== 'preVoteResponse') return '';
  if (facts === undefined) return '';
  return facts['granted'] === true ? text.grants : text.denies;
}

/** Fits the label of a write into its pill, which takes at most 40% of the stage's width (in em). */
export function pillLabel(label: string, { width }: { readonly width: number }): string {
  return fitLabel(label, Math.floor(0.55 * width));
}

export const tokenStyles = css`
  /* Movement within a layer does not trigger a layout of the stage. */
  .layer {
    position: absolute;
    inset: 0;
    contain: size layout;
    pointer-events: none;
  }
  .raised {
    z-index: 4;
  }
  .token {
    will-change: translate;
    pointer-events: none;
  }
  .choosable {
    cursor: pointer;
    pointer-events: auto;
  }
  .pill {
    z-index: 4;
    padding: 0.2em 0.7em;
    border: 1px solid var(--line-strong);
    border-radius: 1em;
    background: var(--surface);
    font-size: 0.84em;
    font-weight: 600;
    white-space: nowrap;
  }
  .pill.write {
    max-inline-size: 40cqi;
    overflow: hidden;
    text-overflow: ellipsis;
    border: 1.5px solid var(--edge);
    background: var(--tint);
    box-shadow: 0 0.2em 0.6em #10182830;
    font: 600 0.95em/1.25 var(--mono);
  }
  .pill.ok {
    border-color: var(--good);
    background: var(--good);
    color: var(--surface);
  }
  .pill.dropped,
  .pill.held {
    border-color: var(--bad);
    color: var(--bad);
  }
  .pill.dropped {
    text-decoration: line-through;
  }
  /* Shapes pass beneath the cards and the handles. Their padding makes them easy to hit. */
  .shape {
    display: grid;
    place-items: center;
    inline-size: 2em;
    block-size: 2em;
    border-radius: 50%;
  }
  .shape::before {
    content: '';
    inline-size: 0.65em;
    block-size: 0.65em;
    background: currentColor;
    forced-color-adjust: none;
  }
  .shape.heartbeat::before,
  .shape.plain::before,
  .shape.custom::before,
  .shape.other::before {
    border-radius: 50%;
    scale: 0.7;
  }
  .shape.append::before {
    clip-path: polygon(50% 0, 100% 100%, 0 100%);
    scale: 1.2;
  }
  .shape.snapshot::before {
    rotate: 45deg;
  }
  .shape.query::before {
    border: 2px solid;
    border-radius: 50%;
    background: none;
  }
  .shape.other::before,
  .shape.dropped::before {
    border-radius: 0;
    clip-path: polygon(
      40% 0,
      60% 0,
      60% 40%,
      100% 40%,
      100% 60%,
      60% 60%,
      60% 100%,
      40% 100%,
      40% 60%,
      0 60%,
      0 40%,
      40% 40%
    );
    scale: 1.1;
  }
  .shape.dropped::before {
    rotate: 45deg;
    scale: 1.5;
  }
  .shape.held::before {
    border-inline: 0.22em solid;
    background: none;
  }
  .shape {
    color: var(--ink-soft);
  }
  .shape:is(.dropped, .held) {
    color: var(--bad);
  }
  .shape:is(.vote, .query),
  .flight-vote,
  .flight-query {
    color: var(--doubt);
  }
  .shape:is(.append, .store),
  .flight-append,
  .flight-store {
    color: var(--calm);
  }
  .shape.snapshot,
  .flight-snapshot {
    color: var(--good);
  }
  .chosen {
    outline: 2px solid var(--focus);
  }
  /* Passes beneath the cards. */
  .pill.request {
    z-index: 1;
    pointer-events: none;
    opacity: 0;
    animation: request 450ms ease-in-out;
  }
  @keyframes request {
    from {
      translate: calc(var(--from-x) * var(--em) - 50%) calc(var(--from-y) * var(--em) - 50%);
    }
    0%,
    90% {
      opacity: 1;
    }
  }
  .pulse {
    inline-size: 3.5em;
    block-size: 4px;
    border-radius: 2px;
    background: linear-gradient(to right, transparent, var(--line-strong));
    opacity: 0;
  }
`;
