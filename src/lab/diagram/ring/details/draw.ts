import type { ColourOf } from '../../../common/palette.ts';
import { flightKind, isSameMessage, type Flight, type FlightKind } from '../flights.ts';
import type { Place } from '../places.ts';

type Form = (path: Path2D, x: number, y: number) => void;
type Look = FlightKind | Exclude<Flight['end'], 'arrives'>;

const STROKE_PX = 2;
const LOOKS: Readonly<
  Record<Look, { readonly form: Form; readonly token: string; readonly by: 'fill' | 'stroke' }>
> = {
  vote: { form: (path, x, y) => path.rect(x - 4.5, y - 4.5, 9, 9), token: '--doubt', by: 'fill' },
  append: { form: corners([0, -5.5], [5.5, 4.5], [-5.5, 4.5]), token: '--calm', by: 'fill' },
  heartbeat: { form: circle(4), token: '--ink-soft', by: 'fill' },
  snapshot: { form: corners([0, -6], [6, 0], [0, 6], [-6, 0]), token: '--good', by: 'fill' },
  other: { form: lines([-4, 0, 4, 0], [0, -4, 0, 4]), token: '--line-strong', by: 'stroke' },
  query: { form: circle(4.5), token: '--doubt', by: 'stroke' },
  store: { form: (path, x, y) => path.rect(x - 4.5, y - 4.5, 9, 9), token: '--calm', by: 'fill' },
  dropped: { form: lines([-4, -4, 4, 4], [-4, 4, 4, -4]), token: '--bad', by: 'stroke' },
  held: { form: lines([-2.5, -5, -2.5, 5], [2.5, -5, 2.5, 5]), token: '--bad', by: 'stroke' },
};

/** A dropped message ends in a cross, before the handle in the middle of the link would hide it. */
const DROPPED_AT = 0.3;
/** A click chooses a message within this distance, in CSS pixels. */
const REACH = 22;
const HALO = 10;

/** Draws all messages of one look as one path, which takes no longer than drawing one message. */
export function drawFlights(
  canvas: HTMLCanvasElement,
  { width, height }: { readonly width: number; readonly height: number },
  { flights, chosen }: { readonly flights: readonly Flight[]; readonly chosen: Flight | null },
  places: ReadonlyMap<string, Place>,
  colour: ColourOf,
): void {
  const context = canvas.getContext('2d');
  if (context === null) return;
  const scale = devicePixelRatio;
  if (canvas.width !== Math.round(width * scale) || canvas.height !== Math.round(height * scale)) {
    canvas.width = Math.round(width * scale);
    canvas.height = Math.round(height * scale);
  }
  context.setTransform(scale, 0, 0, scale, 0, 0);
  context.clearRect(0, 0, width, height);
  context.lineWidth = STROKE_PX;
  const paths = new Map<Look, Path2D>();
  const halo = new Path2D();
  for (const flight of flights) {
    const point = pointOf(flight, places, width, height);
    if (point === null) continue;
    const look =
      flight.end !== 'arrives' && flight.progress >= DROPPED_AT ? flight.end : flightKind(flight.type);
    let path = paths.get(look);
    if (path === undefined) paths.set(look, (path = new Path2D()));
    LOOKS[look].form(path, ...point);
    if (chosen !== null && isSameMessage(flight, chosen)) circle(HALO)(halo, ...point);
  }
  for (const [look, path] of paths) {
    const { token, by } = LOOKS[look];
    context[by === 'fill' ? 'fillStyle' : 'strokeStyle'] = colour(token);
    context[by](path);
  }
  if (chosen === null) return;
  context.strokeStyle = colour('--focus');
  context.stroke(halo);
}

/** The message that is nearest to this point of the canvas. Null: none is near. */
export function flightNear(
  x: number,
  y: number,
  { width, height }: DOMRect,
  flights: readonly Flight[],
  places: ReadonlyMap<string, Place>,
): Flight | null {
  let nearest: { flight: Flight | null; distance: number } = { flight: null, distance: REACH };
  for (const flight of flights) {
    const point = pointOf(flight, places, width, height);
    const distance = point === null ? Infinity : Math.hypot(point[0] - x, point[1] - y);
    if (distance < nearest.distance) nearest = { flight, distance };
  }
  return nearest.flight;
}

function pointOf(
  flight: Flight,
  places: ReadonlyMap<string, Place>,
  width: number,
  height: number,
): [x: number, y: number] | null {
  const from = places.get(flight.from);
  const to = places.get(flight.to);
  if (from === undefined || to === undefined) return null;
  const at = flight.end === 'arrives' ? flight.progress : Math.min(flight.progress, DROPPED_AT);
  return [((from.x + (to.x - from.x) * at) * width) / 100, ((from.y + (to.y - from.y) * at) * height) / 100];
}

function corners(...points: readonly (readonly [number, number])[]): Form {
  return (path, x, y) => {
    for (const [at, [dx, dy]] of points.entries())
      if (at === 0) path.moveTo(x + dx, y + dy);
      else path.lineTo(x + dx, y + dy);
    path.closePath();
  };
}

function circle(radius: number): Form {
  return (path, x, y) => {
    path.moveTo(x + radius, y);
    path.arc(x, y, radius, 0, 2 * Math.PI);
  };
}

/** A line for each pair of points. */
function lines(...ends: readonly (readonly [number, number, number, number])[]): Form {
  return (path, x, y) => {
    for (const [x1, y1, x2, y2] of ends) {
      path.moveTo(x + x1, y + y1);
      path.lineTo(x + x2, y + y2);
    }
  };
}
