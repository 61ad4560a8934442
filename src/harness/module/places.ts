import { LEAST_UPPER_BOUND, originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import type { Bundle } from './bundle.ts';

/** A line and a column, both counted from 1. */
type Position = readonly [line: number, column: number];

const maps = new WeakMap<Bundle, TraceMap>();

/**
 * Returns `FILE:LINE:COLUMN` in the user's own files: for an error, of its innermost stack frame in the module, and for
 * a function, of its definition. `hash` is part of the bundle's URL.
 */
export function placeOf(thing: unknown, bundle: Bundle, hash: string): string | null {
  const positions = thing instanceof Error ? framesOf(thing, hash) : definitionOf(thing, bundle);
  const map = maps.get(bundle) ?? new TraceMap(bundle.sourceMap);
  maps.set(bundle, map);
  for (const [line, column] of positions) {
    const needle = { line, column: column - 1 };
    const before = originalPositionFor(map, needle);
    const found =
      before.source === null ? originalPositionFor(map, { ...needle, bias: LEAST_UPPER_BOUND }) : before;
    if (found.source !== null) return `${found.source}:${found.line}:${found.column + 1}`;
  }
  return null;
}

function framesOf({ stack }: Error, hash: string): Position[] {
  return String(stack)
    .split('\n')
    .flatMap((frame): Position[] => {
      const match = frame.includes(hash) ? /:(\d+):(\d+)\)?$/.exec(frame) : null;
      return match === null ? [] : [[Number(match[1]), Number(match[2])]];
    });
}

/** A function does not know where it is, so its text is looked up in the bundle's. */
function definitionOf(thing: unknown, bundle: Bundle): Position[] {
  if (typeof thing !== 'function') return [];
  const [before = '', ...after] = String(bundle.default).split(String(thing));
  const lines = before.split('\n');
  return after.length === 1 ? [[lines.length, (lines.at(-1) ?? '').length + 1]] : [];
}
