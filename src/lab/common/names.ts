import type { Algorithm } from '../model/api.ts';
import { abd, custom, raft } from '../texts/model.ts';

export function algorithmName(algorithm: Algorithm): string {
  return { raft, abd, custom }[algorithm];
}

const HUES = [215, 50, 305, 150, 15, 260, 95, 335, 180, 30];

/** Derives a hue from a name, to distinguish tabs. The colour is always shown together with the name. */
export function hueOf(name: string | null): number {
  if (name === null) return 220;
  let sum = 0;
  for (const letter of name.toUpperCase()) sum += Math.abs(letter.charCodeAt(0) - 65);
  return HUES[sum % HUES.length] ?? 220;
}

/** An unnamed tab is grey, so that it cannot be confused with a named tab of a similar hue. */
export function chromaOf(name: string | null): number {
  return name === null ? 0.02 : 0.1;
}

/** The hue for a value in a module's state. It is never red, which marks faults. */
export function stateHueOf(value: string): number {
  return 70 + 0.7 * hueOf(value);
}
