import fc from 'fast-check';
import { expect, inject, it } from 'vitest';

/** Checks the setup of the project that runs the calling file. */
export function seededProperties(): void {
  it('a property that names no seed gets the seed of the run', () => {
    const { seed } = fc.check(fc.property(fc.nat(), () => true));
    expect(seed).toBe(inject('testSeed'));
  });
}
