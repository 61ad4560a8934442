import { openDB } from 'idb';
import { beforeAll, expect, inject } from 'vitest';
import { commands } from 'vitest/browser';
import type { BackEnd } from '../e2e/support/back-ends.ts';

declare module 'vitest' {
  interface ProvidedContext {
    backEnd: BackEnd;
  }
}

declare module 'vitest/browser' {
  interface BrowserCommands {
    usedBackEnds(requested: BackEnd): Promise<BackEnd[]>;
  }
}

// Chromium ignores a feature flag that it does not know, so check the files that it writes.
beforeAll(async () => {
  const requested = inject('backEnd');
  (await openDB('back-end-probe')).close();
  expect(await commands.usedBackEnds(requested)).toEqual([requested]);
});
