// Runs before each test file. Vitest compares byte arrays as generic objects, which takes seconds for a few megabytes.

import { expect } from 'vitest';

/** Recognises equal byte arrays, and leaves every other verdict to Vitest. */
function areEqualBytes(a: unknown, b: unknown): true | undefined {
  if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return undefined;
  if (a.constructor !== b.constructor || a.length !== b.length) return undefined;
  return a.every((byte, at) => byte === b[at]) ? true : undefined;
}

declare global {
  /** Files that share a process also share the testers. */
  var hasBytesTester: true | undefined;
}

if (globalThis.hasBytesTester === undefined) expect.addEqualityTesters([areEqualBytes]);
globalThis.hasBytesTester = true;
