import { timeLabel } from '../../common/time-labels.ts';
import type { Span } from '../../model/api.ts';

/** The shortest visible span. On one machine a real message takes some hundredths of a millisecond. */
const MIN_SPAN_MS = 0.5;
const STEPS = [1, 2, 5];

export function spanOf({ from, to }: Span): number {
  return to - from;
}

/** A `factor` below 1 zooms in. The moment `at` stays in place. The result is never wider than `whole`. */
export function zoom(shown: Span, factor: number, at: number, whole: Span): Span {
  const width = Math.min(Math.max(spanOf(shown) * factor, MIN_SPAN_MS), Math.max(spanOf(whole), MIN_SPAN_MS));
  const share = (at - shown.from) / spanOf(shown);
  const from = at - share * width;
  return within({ from, to: from + width }, whole);
}

/** Moves the span by this many milliseconds, within `whole`. */
export function pan({ from, to }: Span, byMs: number, whole: Span): Span {
  return within({ from: from + byMs, to: to + byMs }, whole);
}

/** Centres the span on a moment, without changing its width. */
export function centred(shown: Span, at: number, whole: Span): Span {
  return pan(shown, at - (shown.from + shown.to) / 2, whole);
}

function within({ from, to }: Span, whole: Span): Span {
  const width = to - from;
  if (width >= spanOf(whole)) return { from: whole.from, to: whole.from + width };
  if (from < whole.from) return { from: whole.from, to: whole.from + width };
  if (to > whole.to) return { from: whole.to - width, to: whole.to };
  return { from, to };
}

export interface Tick {
  readonly at: number;
  readonly label: string;
}

/** Axis ticks at round times, spaced to divide the span into at most `most` steps. */
export function ticks({ from, to }: Span, most: number): Tick[] {
  const step = roundStep((to - from) / Math.max(1, most));
  const found: Tick[] = [];
  // Use multiples of the step, so that ticks fall on whole seconds and minutes.
  for (let at = Math.ceil(from / step) * step; at <= to; at += step)
    found.push({ at, label: timeLabel(at, step) });
  return found;
}

function roundStep(leastMs: number): number {
  if (leastMs > 30_000) return Math.ceil(leastMs / 60_000) * 60_000;
  if (leastMs > 1000) return [2000, 5000, 10_000, 15_000, 30_000].find((step) => step >= leastMs) ?? 60_000;
  let decade = 0.001;
  for (;;) {
    for (const step of STEPS) if (step * decade >= leastMs) return step * decade;
    decade *= 10;
  }
}

/** The length of a span, in a suitable unit. */
export function spanText(ms: number): string {
  if (ms >= 60_000) return `${(ms / 60_000).toFixed(1)} min`;
  if (ms >= 1000) return `${(ms / 1000).toFixed(ms >= 10_000 ? 0 : 2)} s`;
  return `${ms.toFixed(ms >= 10 ? 1 : 3)} ms`;
}
