import { inject } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    isGate: boolean;
  }
}

/** The first `count` cases of a slow test in the gate, and all of them in any other run. */
export function gateSample<const Case>(count: number, cases: readonly Case[]): readonly Case[] {
  return inject('isGate') ? cases.slice(0, count) : cases;
}

/** How many seeds or runs a slow test gets. */
export function gateCount(inGate: number, otherwise: number): number {
  return inject('isGate') ? inGate : otherwise;
}
