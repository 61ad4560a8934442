import type { Span } from '../../model/api.ts';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { firstAt } from '../../../shared/base/first-at.ts';
import type { ColourOf } from '../../common/look/palette.ts';
import { stateHueOf } from '../../common/names.ts';
import { groupOf, relationTo, type Group } from './rows.ts';
import type { FaultSpan, LaneRole, Arrow, Lane, TimelineModel } from './model.ts';
import { markOf } from './marks.ts';
import { ticks } from './scale.ts';

export const AXIS_HEIGHT = 26;
export const LANE_HEIGHT = 64;
const NAMES_WIDTH = 44;
/** If more arrows than this are in view, only every nth one is drawn. */
const MAX_ARROWS = 1200;
/** How far past the visible range to search for the arrivals of messages in flight. */
const MAX_FLIGHT_MS = 10_000;
const TICK_WIDTH = 120;
const STOP_GAP = 11;
const LABEL_GAP = 5;
const LABEL_HEIGHT = 13;
/** A narrower span has no label. */
const MIN_LABELLED = 48;
const STATE_HEIGHT = 16;

export interface TimelinePicture {
  readonly model: TimelineModel;
  readonly shown: Span;
  readonly groups: ReadonlySet<Group>;
  /** The nodes whose lanes are left out. */
  readonly hidden: ReadonlySet<string>;
  readonly chosen: TraceEvent | null;
  /** The playback position, if any. */
  readonly cursor: number | null;
  /** The time range that is selected for export. */
  readonly range: Span | null;
}

export interface Painted {
  readonly arrows: number;
  /** How many arrows were omitted because of `MAX_ARROWS`. */
  readonly skipped: number;
}

/** Maps times and lanes to pixels, for painting and hit testing. */
export class Layout {
  readonly lanes: readonly Lane[];
  readonly #rows: ReadonlyMap<string, number>;

  constructor(
    readonly picture: TimelinePicture,
    readonly width: number,
  ) {
    this.lanes = picture.model.lanes.filter(({ node }) => !picture.hidden.has(node));
    this.#rows = new Map(this.lanes.map(({ node }, row) => [node, row]));
  }

  get height(): number {
    return AXIS_HEIGHT + this.lanes.length * LANE_HEIGHT;
  }

  x(time: number): number {
    const { from, to } = this.picture.shown;
    return NAMES_WIDTH + ((time - from) / (to - from)) * (this.width - NAMES_WIDTH);
  }

  /** The left edge of something that began at `time`. */
  left(time: number): number {
    return Math.max(NAMES_WIDTH, this.x(time));
  }

  /** The right edge of something that ended at `time`. */
  right(time: number): number {
    return Math.min(this.width, this.x(time));
  }

  timeAt(x: number): number {
    const { from, to } = this.picture.shown;
    return from + ((x - NAMES_WIDTH) / (this.width - NAMES_WIDTH)) * (to - from);
  }

  y(row: number): number {
    return AXIS_HEIGHT + (row + 0.5) * LANE_HEIGHT;
  }

  rowOf(node: string): number | null {
    return this.#rows.get(node) ?? null;
  }

  /** The event of a visible group whose mark is nearest, within `reach` pixels. */
  eventAt(x: number, y: number, reach: number): TraceEvent | null {
    const lane = this.lanes[Math.floor((y - AXIS_HEIGHT) / LANE_HEIGHT)];
    if (lane === undefined) return null;
    const from = firstAt(lane.events, ({ time }) => time, this.timeAt(x - reach));
    let best: { readonly event: TraceEvent; readonly distance: number } | null = null;
    for (let at = from; at < lane.events.length; at += 1) {
      const event = lane.events[at];
      if (event === undefined || this.x(event.time) > x + reach) break;
      if (!this.picture.groups.has(groupOf(event))) continue;
      const distance = Math.abs(this.x(event.time) - x);
      // Where marks overlap, prefer events other than messages.
      if (best === null || distance - weight(event) < best.distance)
        best = { event, distance: distance - weight(event) };
    }
    return best?.event ?? null;
  }
}

function weight({ kind }: TraceEvent): number {
  return kind === 'send' || kind === 'receive' || kind === 'proxy' ? 0 : 4;
}

export function paint(canvas: HTMLCanvasElement, layout: Layout, colour: ColourOf): Painted {
  const context = canvas.getContext('2d');
  if (context === null) return { arrows: 0, skipped: 0 };
  const scale = devicePixelRatio;
  const { width, height } = layout;
  const pixels = Math.round(width * scale);
  const lines = Math.round(height * scale);
  if (canvas.width !== pixels) canvas.width = pixels;
  if (canvas.height !== lines) canvas.height = lines;
  context.setTransform(scale, 0, 0, scale, 0, 0);
  context.clearRect(0, 0, width, height);
  context.font = '12px system-ui, sans-serif';
  paintRange(context, layout, colour);
  if (layout.lanes.length === 0) return { arrows: 0, skipped: 0 };
  paintAxis(context, layout, colour);
  context.save();
  context.beginPath();
  context.rect(NAMES_WIDTH, 0, width - NAMES_WIDTH, height);
  context.clip();
  for (const [row, lane] of layout.lanes.entries()) paintLane(context, layout, lane, row, colour);
  const found = arrowsIn(layout);
  const every = Math.ceil(found.length / MAX_ARROWS);
  const arrows = found.filter((_, at) => at % every === 0);
  for (const arrow of arrows) paintArrow(context, layout, arrow, colour);
  context.globalAlpha = 1;
  for (const [row, lane] of layout.lanes.entries()) paintMarks(context, layout, lane, row, colour);
  paintLabels(context, layout, arrows, colour);
  paintCursor(context, layout, colour);
  context.restore();
  paintNames(context, layout, colour);
  return { arrows: arrows.length, skipped: found.length - arrows.length };
}

function paintRange(context: CanvasRenderingContext2D, layout: Layout, colour: ColourOf): void {
  const { range } = layout.picture;
  if (range === null) return;
  const from = Math.max(NAMES_WIDTH, layout.x(range.from));
  const to = layout.x(range.to);
  context.fillStyle = colour('--focus');
  context.globalAlpha = 0.16;
  context.fillRect(from, 0, Math.max(1, to - from), layout.height);
  context.globalAlpha = 1;
}

function paintAxis(context: CanvasRenderingContext2D, layout: Layout, colour: ColourOf): void {
  context.textBaseline = 'middle';
  context.textAlign = 'center';
  for (const { at, label } of ticks(layout.picture.shown, layout.width / TICK_WIDTH)) {
    const x = layout.x(at);
    context.strokeStyle = colour('--line');
    context.lineWidth = 1;
    line(context, x, AXIS_HEIGHT - 4, x, layout.height);
    context.fillStyle = colour('--ink-soft');
    const half = context.measureText(label).width / 2;
    if (x - half > NAMES_WIDTH && x + half < layout.width) context.fillText(label, x, AXIS_HEIGHT / 2);
  }
}

const ROLE_STROKES: Readonly<Record<LaneRole, { token: string; width: number; dash: number[] }>> = {
  // Use a neutral colour, which cannot be mistaken for a particular member's.
  leader: { token: '--ink', width: 7, dash: [] },
  candidate: { token: '--doubt', width: 5, dash: [3, 2] },
  preCandidate: { token: '--doubt', width: 3, dash: [3, 2] },
  follower: { token: '--line-strong', width: 2, dash: [] },
  learner: { token: '--line-strong', width: 1, dash: [] },
  stopped: { token: '--bad', width: 1, dash: [1, 4] },
  unknown: { token: '--line', width: 2, dash: [] },
};

const BAND_TOKENS: Readonly<Record<FaultSpan['kind'], string>> = {
  rules: '--bad',
  paused: '--doubt',
  asleep: '--doubt',
  unobserved: '--ink-soft',
};

function paintLane(
  context: CanvasRenderingContext2D,
  layout: Layout,
  { roles, faults, states }: Lane,
  row: number,
  colour: ColourOf,
): void {
  const { shown } = layout.picture;
  const y = layout.y(row);
  for (const { from, to, kind } of faults) {
    if (to < shown.from || from > shown.to) continue;
    const left = layout.left(from);
    const right = layout.right(to);
    context.fillStyle = colour(BAND_TOKENS[kind]);
    context.globalAlpha = 0.13;
    context.fillRect(left, y - LANE_HEIGHT / 2 + 3, Math.max(2, right - left), LANE_HEIGHT - 6);
    context.globalAlpha = 1;
  }
  for (const { from, to, role } of roles) {
    if (to < shown.from || from > shown.to) continue;
    const { token, width, dash } = ROLE_STROKES[role];
    context.strokeStyle = colour(token);
    context.lineWidth = width;
    context.setLineDash(dash);
    line(context, layout.left(from), y, layout.right(to), y);
  }
  context.setLineDash([]);
  for (const { from, to, label } of states) {
    if (to < shown.from || from > shown.to) continue;
    const left = layout.left(from);
    context.fillStyle = `oklch(0.72 0.11 ${stateHueOf(label)})`;
    context.fillRect(left, y - STATE_HEIGHT / 2, Math.max(2, layout.right(to) - left), STATE_HEIGHT);
  }
}

/** Draws a label unless it would overlap another or leave the picture. `x` is its left edge. */
type Write = (text: string, x: number, y: number, token: string) => void;

/** Outlines the labels in the background colour, so that they stay legible over many messages. */
function writerOf(context: CanvasRenderingContext2D, layout: Layout, colour: ColourOf): Write {
  const taken: { readonly x: number; readonly y: number; readonly end: number }[] = [];
  context.textAlign = 'left';
  context.lineJoin = 'round';
  context.lineWidth = 4;
  context.strokeStyle = colour('--surface');
  return (text, x, y, token) => {
    const end = x + context.measureText(text).width + LABEL_GAP;
    if (x < NAMES_WIDTH || end > layout.width) return;
    if (taken.some((other) => Math.abs(other.y - y) < LABEL_HEIGHT && other.x < end && x < other.end)) return;
    taken.push({ x, y, end });
    context.strokeText(text, x, y);
    context.fillStyle = colour(token);
    context.fillText(text, x, y);
  };
}

/** Labels the lanes' states and faults, and then the arrows where they leave the sender's lane. */
function paintLabels(
  context: CanvasRenderingContext2D,
  layout: Layout,
  arrows: readonly Arrow[],
  colour: ColourOf,
): void {
  const write = writerOf(context, layout, colour);
  const inSpan = ({ from, to, label }: Lane['states'][number], y: number, token: string): void => {
    const left = layout.left(from);
    const width = layout.right(to) - left;
    if (width >= MIN_LABELLED) write(fitting(context, label, width - 10), left + 4, y, token);
  };
  for (const [row, { states, faults }] of layout.lanes.entries()) {
    for (const span of states) inSpan(span, layout.y(row), '--ink');
    for (const span of faults) inSpan(span, layout.y(row) + LANE_HEIGHT / 2 - 11, BAND_TOKENS[span.kind]);
  }
  const { lanes } = layout.picture.model;
  const rowOf = (lane: number): number => layout.rowOf(lanes[lane]?.node ?? '') ?? 0;
  for (const { label, group, from, to, sentAt, arrivedAt } of arrows) {
    // A response has no label, as on the stage.
    if (label === null || (group !== `custom:${label}` && label.endsWith('Response'))) continue;
    const rows = rowOf(to) - rowOf(from);
    const y = layout.y(rowOf(from)) + (Math.sign(rows) * LANE_HEIGHT) / 2;
    write(
      label,
      layout.x(sentAt + ((arrivedAt ?? sentAt) - sentAt) / (2 * Math.abs(rows))) + LABEL_GAP,
      y,
      '--ink',
    );
  }
}

const ARROW_TOKENS: Readonly<Partial<Record<Group, string>>> = {
  votes: '--doubt',
  appends: '--calm',
  heartbeats: '--line-strong',
  'other messages': '--good',
};

function arrowsIn({ picture }: Layout): Arrow[] {
  const { model, shown, groups, hidden } = picture;
  const endOf = ({ arrivedAt, sentAt }: Arrow): number => arrivedAt ?? sentAt;
  const from = firstAt(model.arrows, endOf, shown.from);
  const found: Arrow[] = [];
  for (let at = from; at < model.arrows.length; at += 1) {
    const arrow = model.arrows[at];
    if (arrow === undefined || endOf(arrow) > shown.to + MAX_FLIGHT_MS) break;
    if (arrow.sentAt > shown.to || !groups.has(arrow.group)) continue;
    const one = model.lanes[arrow.from];
    const other = model.lanes[arrow.to];
    if (one !== undefined && other !== undefined && !hidden.has(one.node) && !hidden.has(other.node))
      found.push(arrow);
  }
  return found;
}

/** The y coordinate at which the arrow of an undelivered message ends, just short of the receiver's lane. */
export function stopBefore(fromY: number, toY: number): number {
  return toY - Math.sign(toY - fromY) * STOP_GAP;
}

function paintArrow(context: CanvasRenderingContext2D, layout: Layout, arrow: Arrow, colour: ColourOf): void {
  const { model, chosen } = layout.picture;
  const rows = [arrow.from, arrow.to].map((lane) => layout.rowOf(model.lanes[lane]?.node ?? '') ?? 0);
  const fromY = layout.y(rows[0] ?? 0);
  const toY = layout.y(rows[1] ?? 0);
  const fromX = layout.x(arrow.sentAt);
  context.globalAlpha = chosen !== null && relationTo(chosen, arrow.event) === 'concurrent' ? 0.12 : 0.75;
  context.lineWidth = 1.25;
  if (arrow.arrivedAt === null) {
    const endY = stopBefore(fromY, toY);
    context.strokeStyle = colour('--bad');
    context.setLineDash([4, 3]);
    line(context, fromX, fromY, fromX, endY);
    context.setLineDash([]);
    if (arrow.isHeld) line(context, fromX - 4, endY, fromX + 4, endY);
    else cross(context, fromX, endY);
    return;
  }
  const toX = layout.x(arrow.arrivedAt);
  context.strokeStyle = colour(ARROW_TOKENS[arrow.group] ?? '--good');
  line(context, fromX, fromY, toX, toY);
  head(context, fromX, fromY, toX, toY);
}

function paintMarks(
  context: CanvasRenderingContext2D,
  layout: Layout,
  { events }: Lane,
  row: number,
  colour: ColourOf,
): void {
  const { shown, groups, chosen } = layout.picture;
  const y = layout.y(row);
  const last = new Map<Group, number>();
  for (let at = firstAt(events, ({ time }) => time, shown.from); at < events.length; at += 1) {
    const event = events[at];
    if (event === undefined || event.time > shown.to) break;
    const group = groupOf(event);
    if (!groups.has(group)) continue;
    const x = Math.round(layout.x(event.time) * 2) / 2;
    const relation = chosen === null ? null : relationTo(chosen, event);
    // Skip a mark that would overlap another of its group.
    if (last.get(group) === x && relation !== 'self') continue;
    last.set(group, x);
    context.globalAlpha = relation === 'concurrent' ? 0.2 : 1;
    paintMark(context, event, x, y, colour);
    if (relation !== 'self') continue;
    context.strokeStyle = colour('--focus');
    context.lineWidth = 2.5;
    context.beginPath();
    context.arc(x, y, 11, 0, 2 * Math.PI);
    context.stroke();
  }
  context.globalAlpha = 1;
}

function paintMark(
  context: CanvasRenderingContext2D,
  event: TraceEvent,
  x: number,
  y: number,
  colour: ColourOf,
): void {
  const mark = markOf(event);
  context.fillStyle = colour(mark?.token ?? '--ink-soft');
  if (mark === null) {
    context.beginPath();
    context.arc(x, y, 1.75, 0, 2 * Math.PI);
    context.fill();
    return;
  }
  context.textAlign = 'center';
  context.fillText(mark.glyph, x, y + mark.dy);
}

function paintCursor(context: CanvasRenderingContext2D, layout: Layout, colour: ColourOf): void {
  const { cursor } = layout.picture;
  if (cursor === null) return;
  context.strokeStyle = colour('--ink');
  context.lineWidth = 1.5;
  const x = layout.x(cursor);
  line(context, x, 0, x, layout.height);
}

function paintNames(context: CanvasRenderingContext2D, layout: Layout, colour: ColourOf): void {
  context.save();
  context.font = '700 15px ui-monospace, monospace';
  context.textAlign = 'left';
  context.fillStyle = colour('--ink');
  for (const [row, { name }] of layout.lanes.entries())
    context.fillText(fitting(context, name, NAMES_WIDTH - 12), 8, layout.y(row));
  context.restore();
}

function fitting(context: CanvasRenderingContext2D, text: string, width: number): string {
  if (context.measureText(text).width <= width) return text;
  let fitted = text;
  while (fitted.length > 1 && context.measureText(`${fitted}…`).width > width) fitted = fitted.slice(0, -1);
  return `${fitted}…`;
}

function line(context: CanvasRenderingContext2D, x1: number, y1: number, x2: number, y2: number): void {
  context.beginPath();
  context.moveTo(x1, y1);
  context.lineTo(x2, y2);
  context.stroke();
}

function cross(context: CanvasRenderingContext2D, x: number, y: number): void {
  line(context, x - 4, y - 4, x + 4, y + 4);
  line(context, x - 4, y + 4, x + 4, y - 4);
}

/** Draws an arrowhead slightly short of the lane, so that it does not cover the lane's marks. */
function head(context: CanvasRenderingContext2D, x1: number, y1: number, x2: number, y2: number): void {
  const length = Math.hypot(x2 - x1, y2 - y1);
  if (length < 16) return;
  const dx = (x2 - x1) / length;
  const dy = (y2 - y1) / length;
  const x = x2 - dx * 6;
  const y = y2 - dy * 6;
  line(context, x, y, x - dx * 6 - dy * 3, y - dy * 6 + dx * 3);
  line(context, x, y, x - dx * 6 + dy * 3, y - dy * 6 - dx * 3);
}
