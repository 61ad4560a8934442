// Runs around each test file that shares its process. A test network that stays open keeps running during the next
// file, whose spies on prototypes then count its calls.

import { afterAll, expect } from 'vitest';
import { RunningTime } from '../../src/rooms/test-kits/simulated/running-time.ts';

const { prototype } = RunningTime;
const original = Object.getOwnPropertyDescriptors(prototype);
const started = new Set<RunningTime>();
const closed = new Set<RunningTime>();

// Not `vi.spyOn`, because tests restore all mocks.
for (const [method, seen] of [
  ['onActivity', started],
  ['close', closed],
] as const)
  prototype[method] = function (this: RunningTime, ...parameters: []) {
    seen.add(this);
    original[method].value?.apply(this, parameters);
  };

afterAll(() => {
  const open = [...started].filter((time) => !closed.has(time));
  for (const time of open) time.close();
  Object.defineProperties(prototype, original);
  expect(open.length, 'the number of test networks that this file has not closed').toBe(0);
});
