import type { HistoryOperation } from './history/history.ts';
import type { KeyResult } from './linearizability.ts';
import { describeOperation } from './describe.ts';
import { replay } from './replay.ts';

/** Draws the history of one key as SVG text, for a separate page or for embedding. */

const LANE_HEIGHT = 38;
const BAR_HEIGHT = 20;
/**
 * The minimum horizontal distance between two events. Events are spaced by order rather than time, so that they do not
 * overlap.
 */
const EVENT_WIDTH = 26;
/** A bar widens up to this limit to fit its label. A longer label is truncated. */
const MAX_TEXT_WIDTH = 220;
const TEXT_PADDING = 5;
const MARGIN = 12;
/** The length to which process names are truncated. */
const MAX_NAME = 18;
const CHARACTER_WIDTH = 6.8;
/** The maximum number of bars, which keeps rendering fast. A longer history is cropped to the part with the error. */
const MAX_DRAWN = 2000;
const NOTE_HEIGHT = 18;
const FAULT_HEIGHT = 24;

export interface DrawnFault {
  readonly kind: 'network' | 'pause' | 'crash' | 'reload';
  readonly label: string;
  /** Fractional positions between those of the history's events. `to` is Infinity if the fault has not ended. */
  readonly from: number;
  readonly to: number;
}

/** An operation or a fault, between two positions of the history. */
type Span = Pick<DrawnFault, 'label' | 'from' | 'to'>;

/**
 * Returns the orders to draw: the linearization if there is one, and otherwise the longest valid partial orders. The
 * list is empty if the search found none in time.
 */
export function ordersOf({ linearization, failure }: KeyResult): readonly (readonly HistoryOperation[])[] {
  return linearization === null ? (failure?.longest ?? []) : [linearization];
}

/**
 * Draws one row for each process. The horizontal position is the order of events. `clock` formats a history timestamp,
 * which is in nanoseconds. A long history is cut to the part around `centre`. Faults get rows above the processes.
 */
export function drawKey(
  key: KeyResult,
  order: readonly HistoryOperation[],
  clock: (nanoseconds: number) => string = inMs,
  centre: HistoryOperation | null = null,
  allFaults: readonly DrawnFault[] = [],
): string {
  const { operations, note } = drawnOf(key, centre);
  const processes = [...new Set(operations.map(({ process }) => process))];
  const faults = faultsDuring(allFaults, operations);
  const spans = operations.map((one) => ({
    from: one.call,
    to: one.return,
    label: describeOperation(one, key.key),
  }));
  const { offsets, length } = placeEvents([...faults, ...spans]);
  const faultRows = rowsOf(faults);
  const top = MARGIN + new Set(faultRows).size * FAULT_HEIGHT;
  const start = Math.max(
    90,
    CHARACTER_WIDTH * Math.min(MAX_NAME, Math.max(...processes.map((name) => name.length))) + MARGIN,
  );
  const width = 2 * MARGIN + start + length;
  const height = top + MARGIN + processes.length * LANE_HEIGHT + (note === null ? 0 : NOTE_HEIGHT);
  const x = (event: number): number => start + MARGIN + (offsets.get(event) ?? length);
  const y = (process: string): number => top + processes.indexOf(process) * LANE_HEIGHT;
  const drawn = new Set(operations.map(({ id }) => id));
  const last = order.at(-1);
  const replayed = replay(key, order, ({ id }) => drawn.has(id) || id === last?.id);
  const end = last === undefined ? null : `Final state of this order: ${replayed.get(last.id)?.left}.`;
  const bars = operations.map((operation) => {
    const step = replayed.get(operation.id);
    const state =
      step && `Position ${step.position + 1} in the order. Before: ${step.found}. After: ${step.left}.`;
    const isError = key.failure?.error.id === operation.id;
    const kind = isError
      ? 'error'
      : state === undefined
        ? operation.outcome === 'ok'
          ? 'open'
          : operation.outcome
        : 'placed';
    const left = x(operation.call);
    const barWidth = x(operation.return) - left;
    const what = describeOperation(operation, key.key);
    const label = `${operation.process}: ${what}`;
    const why = `${label}. ${state ?? reasonFor(operation, isError, end)}${timesOf(operation, clock)}`;
    return `<g tabindex="0" role="img" class="bar ${kind}" data-operation="${operation.id}" data-why="${escapeHtml(why)}"${isError ? ' data-error' : ''} aria-label="${escapeHtml(why)}"><rect x="${left}" y="${y(operation.process) + 4}" width="${barWidth}" height="${BAR_HEIGHT}" rx="4"/><text x="${left + TEXT_PADDING}" y="${y(operation.process) + 18}">${escapeHtml(abbreviate(what, barWidth))}</text></g>`;
  });
  const lanes = processes.map(
    (process) =>
      `<text class="lane" x="${MARGIN}" y="${y(process) + 18}">${escapeHtml(process.slice(0, MAX_NAME))}</text>`,
  );
  const bands = faults.map((fault, at) =>
    drawFault(fault, x, MARGIN + (faultRows[at] ?? 0) * FAULT_HEIGHT, height),
  );
  if (faults.length > 0) lanes.push(`<text class="lane" x="${MARGIN}" y="${MARGIN + 14}">Faults</text>`);
  const told = note === null ? '' : `<text x="${MARGIN}" y="${height - MARGIN}">${note}</text>`;
  return `<svg width="${width}" height="${height}" role="group" aria-label="operations over time">${bands.join('')}${lanes.join('')}${path(order, drawn, x, y)}${bars.join('')}${told}</svg>`;
}

/**
 * Selects the operations to draw: those around `centre`, or up to the error, or else the first ones. `note` gives the
 * range if any are omitted.
 */
function drawnOf(
  { operations, failure }: KeyResult,
  centre: HistoryOperation | null,
): {
  readonly operations: readonly HistoryOperation[];
  readonly note: string | null;
} {
  if (operations.length <= MAX_DRAWN) return { operations, note: null };
  const end = failure?.error.return ?? Number.POSITIVE_INFINITY;
  let after = failure === null ? MAX_DRAWN : operations.findLastIndex(({ call }) => call < end) + 1;
  if (centre !== null) after = Math.min(operations.length, operations.indexOf(centre) + MAX_DRAWN / 2);
  const from = Math.max(0, after - MAX_DRAWN);
  const [first, last, all] = [from + 1, after, operations.length].map((count) => count.toLocaleString('en'));
  return { operations: operations.slice(from, after), note: `Operations ${first} to ${last} of ${all}` };
}

/** The faults that overlap the period of the operations. */
function faultsDuring(faults: readonly DrawnFault[], operations: readonly HistoryOperation[]): DrawnFault[] {
  const first = operations[0]?.call ?? 0;
  const last = Math.max(...operations.map((one) => (Number.isFinite(one.return) ? one.return : one.call)));
  return faults.filter(({ from, to }) => from < last + 1 && to > first);
}

/** Gives each fault the first row that is free at its start. The faults must be sorted by their start. */
function rowsOf(faults: readonly DrawnFault[]): number[] {
  const ends: number[] = [];
  return faults.map(({ from, to }) => {
    const free = ends.findIndex((end) => end <= from);
    const row = free === -1 ? ends.length : free;
    ends[row] = to;
    return row;
  });
}

/** Draws a labelled bar, and shades the operations below it. */
function drawFault(
  { kind, label, from, to }: DrawnFault,
  x: (event: number) => number,
  y: number,
  height: number,
): string {
  const width = x(to) - x(from);
  const box = `x="${x(from)}" y="${y}" width="${width}"`;
  const why = escapeHtml(`Fault: ${label}.`);
  return `<g class="fault ${kind}"><rect class="shade" ${box} height="${height - y}"/><g tabindex="0" role="img" data-why="${why}" aria-label="${why}"><rect ${box} height="${BAR_HEIGHT}"/><text x="${x(from) + TEXT_PADDING}" y="${y + 14}">${escapeHtml(abbreviate(label, width))}</text></g></g>`;
}

/** The horizontal offset of each event, such that each bar has room for its text. A bar without a return ends at `length`. */
function placeEvents(spans: readonly Span[]): {
  readonly offsets: ReadonlyMap<number, number>;
  readonly length: number;
} {
  // Of the spans that end together, only the one that starts last can lack room.
  const returning = new Map(spans.toSorted((a, b) => a.from - b.from).map((span) => [span.to, span]));
  const events = new Set([...spans.map(({ from }) => from), ...returning.keys()]);
  const offsets = new Map<number, number>();
  let length = -EVENT_WIDTH;
  for (const event of [...events].sort((a, b) => a - b)) {
    length += EVENT_WIDTH;
    const ended = returning.get(event);
    if (ended !== undefined) {
      const wanted = Math.ceil(CHARACTER_WIDTH * ended.label.length) + 2 * TEXT_PADDING;
      length = Math.max(length, (offsets.get(ended.from) ?? 0) + Math.min(wanted, MAX_TEXT_WIDTH));
    }
    offsets.set(event, length);
  }
  return { offsets, length };
}

/** Draws the order as a line from bar to bar. Each point lies within its bar, and never left of the point before. */
function path(
  order: readonly HistoryOperation[],
  drawn: ReadonlySet<number>,
  x: (event: number) => number,
  y: (process: string) => number,
): string {
  let reached = 0;
  const points = order.flatMap((operation, position) => {
    if (!drawn.has(operation.id)) return [];
    reached = Math.max(reached, x(operation.call) + 4);
    return [{ position, x: reached, y: y(operation.process) + 11 + BAR_HEIGHT }];
  });
  const line = points.map((point) => `${point.x},${point.y}`).join(' ');
  const dots = points.map(
    (point) =>
      `<g class="dot"><ellipse cx="${point.x}" cy="${point.y}" rx="${Math.max(7, 1 + 3 * String(point.position + 1).length)}" ry="7"/><text x="${point.x}" y="${point.y + 3}">${point.position + 1}</text></g>`,
  );
  return `<g aria-hidden="true"><polyline class="order" points="${line}"/>${dots.join('')}</g>`;
}

function reasonFor({ outcome, f }: HistoryOperation, isError: boolean, orderEnd: string | null): string {
  if (outcome === 'fail') return 'This operation did not take effect.';
  if (outcome === 'info')
    return f === 'get' || f === 'entries'
      ? 'The result of this read is unknown.'
      : 'This operation may or may not have taken effect.';
  const end = orderEnd === null ? '' : ` ${orderEnd}`;
  return isError
    ? `The history is not linearizable once this operation returns.${end}`
    : `This operation is not part of this order.${end}`;
}

function inMs(nanoseconds: number): string {
  return `${(nanoseconds / 1e6).toFixed(3)} ms`;
}

function timesOf({ callTime, returnTime }: HistoryOperation, clock: (nanoseconds: number) => string): string {
  const end = Number.isFinite(returnTime) ? `returned at ${clock(returnTime)}` : 'never returned';
  return ` Called at ${clock(callTime)}, ${end}.`;
}

function abbreviate(text: string, width: number): string {
  const room = Math.max(2, Math.floor((width - 2 * TEXT_PADDING) / CHARACTER_WIDTH));
  return text.length <= room ? text : `${text.slice(0, room - 1)}…`;
}

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

/**
 * Uses the CSS variables `--ground`, `--text`, `--soft`, `--line`, `--placed`, `--open`, `--info`, `--error`,
 * `--mark` and `--bad`.
 */
export const PICTURE_STYLE = `
.picture { overflow-x: auto; border: 1px solid var(--line); border-radius: 6px; } svg { display: block; font: 11px system-ui, sans-serif; }
svg text { fill: var(--text); pointer-events: none; } .lane { font-weight: 600; }
.bar rect { fill: var(--open); stroke: var(--line); } .bar.placed rect { fill: var(--placed); } .bar.info rect, .bar.fail rect { fill: var(--info); stroke-dasharray: 4 3; stroke: var(--soft); } .bar.error rect { fill: var(--error); stroke: var(--bad); stroke-width: 2; } .bar:focus { outline: none; } .bar:focus rect, .bar:hover rect { stroke: var(--mark); stroke-width: 2; }
.order { fill: none; stroke: var(--mark); stroke-width: 1.5; opacity: .6; } .dot ellipse { fill: var(--mark); } .dot text { fill: var(--ground); text-anchor: middle; font-size: 8px; font-weight: 700; }
`;
