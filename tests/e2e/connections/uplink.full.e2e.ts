import { expect, test } from '@playwright/test';
import { findMissing, runHandOver, runTransfer } from '../../../tools/bench/uplink/sandbox.ts';
import { IMPORT, payloadBytesOf } from '../../../tools/bench/uplink/workloads.ts';

// These tests need root, so they cannot be a part of `npm test`, which CI runs as an ordinary user.
test('a 1 MB import over real DSL packets disrupts no member', async () => {
  const missing = findMissing();
  test.skip(missing !== null, missing ?? '');
  test.setTimeout(360_000);

  const { failures, smallWrites, sentBytes, stallMs } = await runTransfer(IMPORT, 'direct');

  expect(failures, `failures, with router stalls of up to ${stallMs} ms`).toEqual({
    elections: 0,
    'lost locks': 0,
    'false outages': 0,
    'failed small writes': 0,
  });
  expect(smallWrites).toBeGreaterThan(0);
  expect(sentBytes, 'the data crossed the shaped line').toBeGreaterThan(payloadBytesOf(IMPORT));
});

for (const [actor, departure] of [
  ['leader', 'leaves after a 1 MB import'],
  ['newcomer', 'closes while its partner downloads 1 MB'],
] as const)
  test(`the only voter hands over its vote on a DSL link if it ${departure}`, async () => {
    const missing = findMissing();
    test.skip(missing !== null, missing ?? '');
    test.setTimeout(360_000);

    expect(await runHandOver({ ...IMPORT, actor })).toEqual({ role: 'leader', values: IMPORT.data.values });
  });
