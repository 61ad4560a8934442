/** The entry point of `tabraft/playwright`. See docs/testing/your-app.md. */

import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { checkedVersionOf } from '../../../cli/drive/playwright.ts';
import { createTest, type TabraftTest } from './fixtures.ts';

/** Resolves a browser script, which scripts/package/build-kits.mjs puts in a folder next to the built module. */
const beside = (name: string): string => fileURLToPath(new URL(`playwright/${name}`, import.meta.url));

/** Playwright's `test`, with the fixture `tabraft`. */
export const test: TabraftTest = createTest(() => {
  // This waits for the first test, because an import must succeed in a CommonJS bundle, which has no `import.meta.url`.
  checkedVersionOf('@playwright/test', createRequire(import.meta.url));
  return { page: beside('page.js'), worker: beside('worker.js') };
});

export { expect } from '@playwright/test';
export type { TabraftTest } from './fixtures.ts';
export type * from './types.ts';
export type * from '../contract/types.ts';
