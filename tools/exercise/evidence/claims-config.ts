import type { ViteUserConfig } from 'vitest/config';

export default {
  test: {
    include: ['tests/paper/*.test.ts'],
    setupFiles: ['tools/exercise/evidence/claims-setup.ts'],
    reporters: ['json'],
    // A thread ends with its process, even in an endless loop.
    pool: 'threads',
    // A slow computer must not make a claim fail. claims.ts limits the whole run.
    testTimeout: 0,
    cache: false,
  },
} satisfies ViteUserConfig;
