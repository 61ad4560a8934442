import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext } from '@playwright/test';
import { builtLab, expect, goTo, openCluster, Tab, TestServer } from './fixtures.ts';
import { buildReleasePage } from './release-builds.ts';

/** Checks that the lab of `release` and the current one show each other's members, and obey each other's faults. */
export async function expectLabsToCooperate(
  release: Parameters<typeof buildReleasePage>[0],
  context: BrowserContext,
  profile: string,
): Promise<void> {
  const distDir = join(profile, 'dist');
  await buildReleasePage(release, distDir);
  const server = new TestServer(undefined, distDir);
  await server.start();
  try {
    const [old] = await openCluster(context, server.url, 1);
    if (old === undefined) throw new Error('one tab');
    await cp(builtLab(), distDir, { recursive: true });
    const current = await Tab.openBehind(context, server.url);
    await current.ready();
    for (const [tab, other] of [
      [old, current],
      [current, old],
    ] as const) {
      const { name } = await other.status();
      const key = `seen in ${name}`;
      expect(await tab.put(key, 'yes')).toMatchObject({ outcome: 'ok' });
      const states = () => other.page.evaluate(async () => (await window.tabraft.raft.states()).states);
      await expect.poll(states).toMatchObject({ [key]: 'yes' });
      const trace = await tab.page.evaluate(() => window.tabraft.trace.export('jsonl', 'cluster'));
      expect(trace).toContain(`"name":"${name}"`);

      await tab.show();
      const member = (state: string) =>
        tab.page.getByRole('button', { name: new RegExp(`^${name}: ${state}`) });
      await expect(member('(?:Leader|Follower|Learner)')).toBeVisible();
      await tab.page.evaluate((target) => window.tabraft.node.crash(target), name ?? '');
      await expect.poll(async () => (await other.status()).role).toBe('stopped');
      await expect(member('(?:Stopped|Crashed)')).toBeVisible();
      await tab.page.evaluate((target) => window.tabraft.node.restart(target), name ?? '');
      await other.ready();
    }
    await expect(current.page.locator('tabraft-stage')).toHaveCount(1);
    // The current tab was hidden for a while, and reads what it missed from the old tab's trace.
    await goTo(current.page, 'Inspect', 'Invariants');
    await expect(current.page.getByRole('listitem').filter({ hasText: 'log matching' })).toContainText(
      'holds',
    );
  } finally {
    await server.stop();
  }
}
