import { chromium, type BrowserContext, type Page } from '@playwright/test';
import { expect, openCluster, Tab } from './fixtures.ts';
import type { BackEnd } from './back-ends.ts';
import { launchWith } from './launch.ts';

// Simulated tabs test the logic. This shows that Chromium gives back the space of deleted data, which only a profile on
// disk can.

/** Writes 60 KB for each number up to `to`, until a write fails. Returns the error's code. */
function fill(page: Page, from: number, to: number): Promise<unknown> {
  return page.evaluate(
    async (numbers) => {
      const noise = (): string =>
        btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(45_000))));
      try {
        for (let number = numbers.from; number < numbers.to; number += 1)
          await window.tabraft.cluster.put(`key ${1000 + number}`, noise(), { timeoutMs: 60_000 });
        return 'ok';
      } catch (error) {
        return (error as { code: string }).code;
      }
    },
    { from, to },
  );
}

function codeOfWrite(page: Page): Promise<string> {
  return page.evaluate(() =>
    window.tabraft.cluster.put('again', 'yes').then(
      () => 'ok',
      (error: unknown) => (error as { code: string }).code,
    ),
  );
}

const WAYS_TO_FILL: Record<string, (leader: Tab, full: Tab) => Promise<void>> = {
  'steady writes': async (leader) => {
    expect(await fill(leader.page, 0, 2000)).toBe('too-large');
  },
  // The backlog takes the space of the reserve, while the log still has all entries behind the snapshot.
  'a backlog': async (leader, full) => {
    expect(await fill(leader.page, 0, 150)).toBe('ok');
    await expect.poll(async () => (await full.status()).snapshotIndex).toBeGreaterThan(0);
    const url = full.page.url();
    await full.page.goto('about:blank');
    expect(await fill(leader.page, 150, 270)).toBe('ok');
    await full.page.goto(url);
  },
};

export const FULL_QUOTA_CASES = Object.entries(WAYS_TO_FILL).map(([way, fillDisk]) => ({
  title: `another device's disk, full after ${way}, rejects writes until data is deleted, also after a reload`,
  run: async (backEnd: BackEnd, context: BrowserContext, profile: string, url: string) => {
    const [leader] = await openCluster(context, `${url}?trace=off`, 1);
    if (leader === undefined) throw new Error('one tab');
    const device = await chromium.launchPersistentContext(profile, {
      ...launchWith(backEnd),
      serviceWorkers: 'block',
    });
    try {
      const full = await Tab.open(device, await leader.link(), async (page) => {
        const quota = { origin: new URL(url).origin, quotaSize: 30e6 };
        await (await device.newCDPSession(page)).send('Storage.overrideQuotaForOrigin', quota);
      });
      await full.ready();
      await fillDisk(leader, full);
      await expect(leader.page.getByText('Another tab has no space left')).toBeVisible();

      await full.reload();
      await full.ready();
      const count = await full.page.evaluate(async () => {
        const { cluster } = window.tabraft;
        const patient = { timeoutMs: 60_000 };
        const entries = await cluster.entries({}, patient);
        const oldest = entries.slice(0, 0.6 * entries.length);
        await Promise.all(oldest.map(({ key }) => cluster.delete(key, patient)));
        return entries.length;
      });
      expect(count).toBeGreaterThan(100);
      await expect.poll(async () => (await full.status()).room, { timeout: 90_000 }).not.toBe('short');
      await expect.poll(() => codeOfWrite(leader.page)).toBe('ok');
      expect(await full.get('again')).toEqual({ outcome: 'ok', value: 'yes' });
    } finally {
      await device.close();
    }
  },
}));
