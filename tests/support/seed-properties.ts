// Runs before each test file, in Node and in browsers. Without a seed, fast-check would draw one for each property.

import fc from 'fast-check';
import { inject } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    testSeed: number;
  }
}

fc.configureGlobal({ seed: inject('testSeed') });
