import { GifWriter } from 'omggif';
import { PNG } from 'pngjs';

export interface Still {
  readonly png: Buffer;
  /** How long it is shown. A GIF counts in steps of 10 ms. */
  ms: number;
}

/** The last index of the palette means "as in the previous frame". */
const COLOURS = 128;
const UNCHANGED = COLOURS - 1;
const KEEP_FRAME = 1;

/** Encodes pictures of one size as a GIF that loops. Each frame holds only the rectangle that has changed. */
export function gifOf(stills: readonly Still[]): Uint8Array {
  const { width, height } = PNG.sync.read(stills[0]?.png ?? Buffer.alloc(0));
  const palette = paletteOf(stills);
  const indexOf = nearestIn(palette);
  const bytes = new Uint8Array(2 * width * height * stills.length);
  const padded = Array.from({ length: COLOURS }, (_, index) => palette[index] ?? 0);
  const writer = new GifWriter(bytes, width, height, { palette: padded, loop: 0 });
  let before = new Uint8Array(width * height).fill(UNCHANGED);
  for (const { png, ms } of stills) {
    const now = Uint8Array.from(coloursOf(png), indexOf);
    const { left, top, right, bottom } = changedBox(before, now, width);
    const pixels: number[] = [];
    for (let y = top; y <= bottom; y += 1)
      for (let at = y * width + left; at <= y * width + right; at += 1)
        pixels.push(now[at] === before[at] ? UNCHANGED : (now[at] ?? UNCHANGED));
    const options = { delay: Math.round(ms / 10), disposal: KEEP_FRAME, transparent: UNCHANGED };
    writer.addFrame(left, top, right - left + 1, bottom - top + 1, pixels, options);
    before = now;
  }
  return bytes.subarray(0, writer.end());
}

/** Each pixel as 0xRRGGBB. */
function coloursOf(png: Buffer): Uint32Array {
  const { data } = PNG.sync.read(png);
  return new Uint32Array(data.length / 4).map((_, at) => data.readUInt32BE(4 * at) >>> 8);
}

/** Takes the most frequent colours, and skips those that look like one that is taken. A page has few flat colours. */
function paletteOf(stills: readonly Still[]): number[] {
  const counts = new Map<number, number>();
  // Shown for long are the ends of the steps, which have all colours that matter.
  for (const { png } of stills.toSorted((one, other) => other.ms - one.ms).slice(0, 16))
    for (const colour of coloursOf(png)) counts.set(colour, (counts.get(colour) ?? 0) + 1);
  const palette: number[] = [];
  for (const [colour] of [...counts].sort(([, one], [, other]) => other - one)) {
    // The first colours are backgrounds, which differ little.
    const least = palette.length < 12 ? 1 : 12;
    if (palette.every((taken) => distance(taken, colour) >= least)) palette.push(colour);
  }
  return palette.slice(0, UNCHANGED);
}

function nearestIn(palette: readonly number[]): (colour: number) => number {
  const known = new Map<number, number>();
  return (colour) => {
    let index = known.get(colour);
    if (index === undefined) {
      const distances = palette.map((one) => distance(one, colour));
      index = distances.indexOf(Math.min(...distances));
      known.set(colour, index);
    }
    return index;
  };
}

function distance(one: number, other: number): number {
  return Math.hypot(...[0, 8, 16].map((shift) => ((one >> shift) & 0xff) - ((other >> shift) & 0xff)));
}

/** At least one pixel, because a frame cannot be empty. */
function changedBox(
  before: Uint8Array,
  now: Uint8Array,
  width: number,
): Record<'left' | 'top' | 'right' | 'bottom', number> {
  const box = { left: Infinity, top: Infinity, right: 0, bottom: 0 };
  for (let at = 0; at < now.length; at += 1) {
    if (now[at] === before[at]) continue;
    box.left = Math.min(box.left, at % width);
    box.right = Math.max(box.right, at % width);
    box.bottom = Math.floor(at / width);
    box.top = Math.min(box.top, box.bottom);
  }
  return { ...box, left: Math.min(box.left, box.right), top: Math.min(box.top, box.bottom) };
}
