import { test as base, type TestType } from '@playwright/test';
import { attachEvidence } from './evidence.ts';
import { Pages, type KitScripts } from './pages.ts';
import type { TabraftFixtures } from './types.ts';

/**
 * How long to wait for the pages' last reports, so that a hung page cannot keep a failed test from saving its evidence.
 */
const FLUSH_LIMIT_MS = 3000;
/** The time limit for the final reads and the checker, which do not count toward the test's own timeout. */
const TEARDOWN_MS = 120_000;
const MAX_SEED = 1_000_000;

export type TabraftTest =
  typeof base extends TestType<infer T, infer W> ? TestType<T & TabraftFixtures, W> : never;

/** `findScripts` is called for each test that uses the fixture. */
export function createTest(findScripts: () => KitScripts | Promise<KitScripts>): TabraftTest {
  return base.extend<TabraftFixtures>({
    tabraft: [
      async ({ browser, context, storageState }, use, info) => {
        const pages = new Pages(
          browser,
          await findScripts(),
          Math.floor(Math.random() * MAX_SEED),
          storageState,
        );
        await pages.attach(context);
        await use(pages);
        let hasFailed = info.status === 'failed' || info.status === 'timedOut';
        try {
          if (hasFailed) {
            const flushed = pages.stopNemeses().then(() => pages.session.flush());
            await Promise.race([flushed, pages.session.deps.sleep(FLUSH_LIMIT_MS)]);
            if (info.status === 'timedOut') pages.explainTimeout();
          } else if (info.status === 'passed') {
            hasFailed = true;
            await pages.stopNemeses();
            await pages.verify();
            hasFailed = false;
          }
        } finally {
          if (hasFailed) await attachEvidence(pages, info);
          await pages.close();
        }
      },
      { timeout: TEARDOWN_MS },
    ],
  });
}
