import type { Layout } from './paint.ts';
import type { Span } from '../../model/api.ts';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { Landmark } from '../../model/findings.ts';
import { groupOf, LANDMARKS, type Filter } from './rows.ts';
import type { Lane } from './model.ts';

/** The maximum pointer movement that still counts as a tap, in pixels. */
const TAP_REACH = 5;
const WHEEL_PIXELS = 400;

export interface PointingDeps {
  layout(): Layout | null;
  onPan(byMs: number): void;
  onZoom(factor: number, at: number): void;
  onRange(range: Span): void;
  onTap(x: number, y: number): void;
}

interface Pointer {
  readonly startX: number;
  readonly isRange: boolean;
  x: number;
  isDrag: boolean;
}

/** Handles pointer gestures on the timeline: drag to pan, pinch to zoom, and Shift-drag to mark a range. */
export class Pointing {
  readonly #pointers = new Map<number, Pointer>();

  constructor(private readonly deps: PointingDeps) {}

  onDown(event: PointerEvent): void {
    if (event.button !== 0) return;
    (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
    const { offsetX: x, shiftKey } = event;
    this.#pointers.set(event.pointerId, { startX: x, x, isRange: shiftKey, isDrag: false });
  }

  onMove(event: PointerEvent): void {
    const pointer = this.#pointers.get(event.pointerId);
    const layout = this.deps.layout();
    if (pointer === undefined || layout === null) return;
    const before = pointer.x;
    if (!pointer.isDrag && Math.abs(event.offsetX - pointer.startX) <= TAP_REACH) return;
    pointer.isDrag = true;
    const other = this.#otherThan(event.pointerId);
    pointer.x = event.offsetX;
    if (other !== null) {
      const was = Math.abs(before - other.x);
      const is = Math.abs(pointer.x - other.x);
      if (was > 0 && is > 0) this.deps.onZoom(was / is, layout.timeAt((pointer.x + other.x) / 2));
    } else if (pointer.isRange) {
      const [from, to] = [pointer.startX, pointer.x].sort((a, b) => a - b);
      this.deps.onRange({ from: layout.timeAt(from ?? 0), to: layout.timeAt(to ?? 0) });
    } else {
      this.deps.onPan(layout.timeAt(before) - layout.timeAt(pointer.x));
    }
  }

  onUp(event: PointerEvent): void {
    const pointer = this.#pointers.get(event.pointerId);
    this.#pointers.delete(event.pointerId);
    if (pointer !== undefined && !pointer.isDrag && event.type === 'pointerup')
      this.deps.onTap(event.offsetX, event.offsetY);
  }

  /** Horizontal scrolling pans. Ctrl, Meta or a trackpad pinch zooms. Anything else scrolls the page. */
  onWheel(event: WheelEvent): void {
    const layout = this.deps.layout();
    if (layout === null) return;
    if (event.ctrlKey || event.metaKey) {
      event.preventDefault();
      this.deps.onZoom(Math.exp(event.deltaY / WHEEL_PIXELS), layout.timeAt(event.offsetX));
      return;
    }
    const sideways = event.shiftKey ? event.deltaY || event.deltaX : event.deltaX;
    if (sideways === 0 || Math.abs(sideways) < Math.abs(event.shiftKey ? 0 : event.deltaY)) return;
    event.preventDefault();
    this.deps.onPan(layout.timeAt(sideways) - layout.timeAt(0));
  }

  #otherThan(id: number): Pointer | null {
    for (const [other, pointer] of this.#pointers) if (other !== id) return pointer;
    return null;
  }
}

/** The next landmark in `direction` from the selected event, or else from time `start`. Wraps around at the ends. */
export function nextLandmark(
  events: readonly TraceEvent[],
  landmark: Landmark,
  direction: 1 | -1,
  chosen: TraceEvent | null,
  start: number,
  leftOut: ReadonlySet<string>,
): TraceEvent | undefined {
  const found = events.filter((event) => LANDMARKS[landmark](event) && !leftOut.has(event.node));
  const at = chosen?.time ?? start;
  const next =
    direction === 1
      ? found.find((event) => event !== chosen && event.time > at)
      : found.findLast((event) => event !== chosen && event.time < at);
  return next ?? found.at(direction === 1 ? 0 : -1);
}

/**
 * Moves the selection by `step.events` along its lane, or by `step.rows` to the nearest event in another lane. Without
 * a selection, returns the event nearest to `time` in the first lane. Skips lanes without events.
 */
export function neighbour(
  all: readonly Lane[],
  { groups, leftOut }: Filter,
  step: { readonly rows: number; readonly events: number },
  chosen: TraceEvent | null,
  time: number,
): TraceEvent | undefined {
  const lanes = all
    .filter(({ node }) => !leftOut.has(node))
    .map(({ node, events }) => ({ node, events: events.filter((event) => groups.has(groupOf(event))) }))
    .filter(({ node, events }) => events.length > 0 || node === chosen?.node);
  const row = Math.max(
    0,
    lanes.findIndex(({ node }) => node === chosen?.node),
  );
  const lane = lanes[Math.min(Math.max(row + (chosen === null ? 0 : step.rows), 0), lanes.length - 1)];
  const events = lane?.events ?? [];
  const at = events.findIndex((event) => event === chosen);
  return at >= 0 ? events[at + step.events] : nearest(events, chosen?.time ?? time);
}

function nearest(events: readonly TraceEvent[], time: number): TraceEvent | undefined {
  return events.reduce<TraceEvent | undefined>(
    (best, event) =>
      best === undefined || Math.abs(event.time - time) < Math.abs(best.time - time) ? event : best,
    undefined,
  );
}
