import { expect, test } from 'vitest';
import { simulatedGlobals } from '../../../../src/sim/module/globals.ts';

test('a simulated node does not repeat a UUID at a later time', () => {
  let nowMs = 0;
  const { crypto } = simulatedGlobals(
    1,
    'A 1',
    () => nowMs,
    () => undefined,
  );
  const ids = new Set<string>();
  for (; nowMs < 12_000; nowMs += 1) ids.add((crypto as Crypto).randomUUID());
  expect(ids.size).toBe(12_000);
});
