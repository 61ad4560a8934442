import { expect, test } from 'vitest';

test('the fast comparison of byte arrays still finds each difference', () => {
  const bytes = Uint8Array.of(1, 2);
  expect({ bytes }).toStrictEqual({ bytes: Uint8Array.of(0, 1, 2).subarray(1) });
  for (const other of [
    Uint8Array.of(1, 3),
    Uint8Array.of(1),
    Uint8Array.of(1, 2, 0),
    Buffer.of(1, 2),
    [1, 2],
  ])
    expect({ bytes }).not.toStrictEqual({ bytes: other });
});
