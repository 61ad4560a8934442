import type * as AddOn from '../../../src/rooms/library/actions/index.ts';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// tests/rooms/library/actions/blocking-timers.test.ts has the rules. This test shows that a browser keeps the hint of a page that never yields again.

test('a timer with an endless loop fails after it has blocked two pages of the only browser', async ({
  context,
  site,
}) => {
  const lines: string[] = [];
  for (const expected of ['loops', 'loops', 'failed with conflict']) {
    const page = await context.newPage();
    const count = lines.length;
    page.on('console', (line) => line.text().startsWith('timer ') && lines.push(line.text()));
    await page.goto(site.url);
    await gather([page]);
    await page.evaluate(
      async ({ path, isFirst }) => {
        const { withActions } = (await import(path)) as typeof AddOn;
        // oxlint-disable-next-line no-console -- a blocked page has no other way to report
        const say = console.log;
        const { run } = withActions(appCluster, {
          version: 1,
          actions: {
            set: (tx) => tx.schedule('t', { action: 'loop', at: tx.now + 1000 }),
            loop() {
              say('timer loops');
              for (;;);
            },
          },
          onTimerError: (error) => say(`timer failed with ${Reflect.get(error, 'code') as string}`),
        });
        if (isFirst) await run('set');
      },
      { path: '/lib/actions.js', isFirst: count === 0 },
    );
    await expect.poll(() => lines.slice(count)).toEqual([`timer ${expected}`]);
    await page.close();
  }
});
