import type { MemberStatus } from '../../model/api.ts';
import { membersOf, type ShownMember } from '../../playback/members.ts';
import type { Moment } from '../../playback/moments.ts';
import { stateOf, type Marks } from '../../model/view.ts';

/** All lengths of the stage are in em, so that one font size scales it for a phone or a projector. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/**
 * How much a card shows:
 *
 * - `full` and `snug`: the letter, the role, the term and the value.
 * - `compact`: the letter and the role.
 * - `letter`: the letter.
 * - `dot`: the letter, scaled down to fit a large cluster.
 */
export type CardKind = 'full' | 'snug' | 'compact' | 'letter' | 'dot';

/** The centre and the size of a card. */
export interface Place extends Point, Size {
  readonly card: CardKind;
}

const CARDS = [
  { card: 'full', width: 13.4, height: 6.2 },
  { card: 'snug', width: 10.8, height: 6 },
  { card: 'snug', width: 10.8, height: 5.2 },
  { card: 'compact', width: 8.2, height: 2.4 },
] as const;
const LETTER = { card: 'letter', width: 2.3, height: 2.3 } as const;
/** The minimum horizontal or vertical gap between two cards, which leaves space for their link. */
const LINK_ROOM = { width: 3.6, height: 2 };
/** The ring's maximum ratio of width to height, unless its cards need more space. */
const MAX_STRETCH = 2.15;
/** The minimum width of a flat ring, in card widths. In a narrower ring, links are too short for their tags. */
const MIN_CARDS_ACROSS = 4;
/** The maximum number of members in a single ring. */
const MAX_ON_CIRCLE = 9;
/** In a large cluster, the gap between the voters and the non-voters along the edge. */
const CROWD_GAP = 1.2;
const MAX_DOT = 1.9;

type Members = readonly Pick<MemberStatus, 'kind'>[];

/** Whether the cluster is so large that non-voters are drawn as dots around the voters. */
export function isCrowd(members: Members): boolean {
  return members.length > MAX_ON_CIRCLE && members.some(({ kind }) => kind !== 'voter');
}

/**
 * Positions the members clockwise from the top, using the largest cards that fit. `seats` is the minimum number of
 * places. Empty places come last.
 */
export function placesOf(members: Members, seats: number, room: Size): readonly Place[] {
  const centre = { x: room.width / 2, y: room.height / 2 };
  const ring = { width: room.width, height: Math.min(room.height, room.width) };
  if (!isCrowd(members)) return largestCards(Math.max(members.length, seats), centre, ring);
  const voterCount = members.filter(({ kind }) => kind === 'voter').length;
  const otherCount = members.length - voterCount;
  // Make the dots much smaller than their spacing along the edge, because they are closer together at the corners.
  const dot = Math.min(MAX_DOT, (0.9 * (ring.width + ring.height)) / otherCount);
  const margin = 2 * (dot + CROWD_GAP);
  const voters = largestCards(voterCount, centre, {
    width: ring.width - margin,
    height: ring.height - margin,
  });
  const edge = alongEdge(otherCount, { width: ring.width - dot, height: ring.height - dot });
  const others = spread(edge, { card: 'dot', width: dot, height: dot }, centre, ring);
  return members.flatMap(({ kind }) => (kind === 'voter' ? voters.shift() : others.shift()) ?? []);
}

function largestCards(count: number, centre: Point, ring: Size): Place[] {
  const corners = polygon(count);
  const choices = CARDS.flatMap((card) => {
    const pleasing = Math.max(MAX_STRETCH * ring.height, MIN_CARDS_ACROSS * card.width);
    const narrow = { ...ring, width: Math.min(ring.width, pleasing) };
    return [narrow, ring].map((size) => spread(corners, card, centre, size));
  });
  return choices.find((places) => haveRoom(places, ring)) ?? spread(corners, LETTER, centre, ring);
}

/** The corners of a regular polygon, stretched so that they reach from -1 to 1. */
function polygon(count: number): Point[] {
  if (count === 1) return [{ x: 0, y: 0 }];
  if (count === 2) return [-1, 1].map((x) => ({ x, y: 0 }));
  const corners = circle(count);
  const right = Math.max(...corners.map(({ x }) => x));
  const bottom = Math.max(...corners.map(({ y }) => y));
  return corners.map(({ x, y }) => ({ x: x / right, y: (2 * (y + 1)) / (bottom + 1) - 1 }));
}

function circle(count: number): Point[] {
  return Array.from({ length: count }, (_, at) => {
    const angle = (2 * Math.PI * at) / count;
    return { x: Math.sin(angle), y: -Math.cos(angle) };
  });
}

/** Evenly spaced points on a rectangle's edge, clockwise from the top left. Coordinates range from -1 to 1. */
function alongEdge(count: number, { width, height }: Size): Point[] {
  const half = width + height;
  return Array.from({ length: count }, (_, at) => {
    const way = (2 * half * at) / count;
    // The bottom and the left side mirror the top and the right side.
    const sign = way < half ? 1 : -1;
    const gone = way % half;
    const x = (2 * Math.min(gone, width)) / width - 1;
    const y = (2 * Math.max(0, gone - width)) / height - 1;
    return { x: sign * x, y: sign * y };
  });
}

function spread(corners: readonly Point[], card: Omit<Place, 'x' | 'y'>, centre: Point, ring: Size): Place[] {
  return corners.map(({ x, y }) => ({
    ...card,
    x: centre.x + (x * (ring.width - card.width)) / 2,
    y: centre.y + (y * (ring.height - card.height)) / 2,
  }));
}

function haveRoom(places: readonly Place[], ring: Size): boolean {
  const areApart = (one: Place, other: Place): boolean =>
    Math.abs(one.x - other.x) >= one.width + LINK_ROOM.width ||
    Math.abs(one.y - other.y) >= one.height + LINK_ROOM.height;
  return places.every(
    (one, at) => one.height <= ring.height && places.slice(at + 1).every((other) => areApart(one, other)),
  );
}

/** Whether the card is large enough to show the member's term, vote and value. */
export function isLarge({ card }: Place): boolean {
  return card === 'full' || card === 'snug';
}

/** The point where a line from the card's centre to `target` crosses the card's edge. */
export function edgeOf(card: Point & Size, target: Point): Point {
  const share = Math.min(
    card.width / 2 / Math.abs(target.x - card.x),
    card.height / 2 / Math.abs(target.y - card.y),
  );
  return between(card, target, Math.min(1, share));
}

/** Interpolates linearly between `from` (`share` = 0) and `to` (`share` = 1). */
export function between(from: Point, to: Point, share: number): Point {
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

/** The style that puts an element's centre at this point. */
export function positionOf({ x, y }: Point): string {
  return `--x: ${x.toFixed(2)}; --y: ${y.toFixed(2)}`;
}

/** A member, and its place on the stage. */
export interface Figure extends ShownMember {
  readonly place: Place;
}

/** Omits the learners whose tabs are closed or asleep. They stay members for a long time, but affect no quorum. */
export function withoutAbsentLearners(moment: Moment): Moment {
  const members = moment.members.filter(({ name, kind }) => {
    const state = stateOf(moment.states, name);
    return kind === 'voter' || (state !== 'gone' && state !== 'asleep');
  });
  return { ...moment, members };
}

export function figuresOf(moment: Moment, places: readonly Place[], marks?: Marks): readonly Figure[] {
  return membersOf(moment, marks).flatMap((member, at) => {
    const place = places[at];
    return place === undefined ? [] : { ...member, place };
  });
}
