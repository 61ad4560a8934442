import { expect, test } from 'vitest';
import { backoffMs } from '../../../../src/shared/base/backoff.ts';

test('the delay doubles up to its limit, and stays there when the power overflows', () => {
  const delays = [0, 1, 2, 3, 5000].map((retries) => backoffMs({ first: 100, most: 500 }, retries));
  expect(delays).toEqual([100, 200, 400, 500, 500]);
});
