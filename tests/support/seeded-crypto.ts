import { onTestFinished, vi } from 'vitest';
import { createRandom, nextInteger } from '../../src/core/common/random.ts';

/** Makes `crypto.getRandomValues` repeat the same bytes in each run, until the current test ends. */
export function seedCrypto(): void {
  const random = createRandom(1);
  const spy = vi.spyOn(crypto, 'getRandomValues').mockImplementation((values) => {
    const bytes = new Uint8Array(values.buffer, values.byteOffset, values.byteLength);
    bytes.set(bytes.map(() => nextInteger(random, 0, 255)));
    return values;
  });
  onTestFinished(() => spy.mockRestore());
}
