import { chromium, type Page } from '@playwright/test';
import { expect, openCluster, Tab, test } from './support/fixtures.ts';
import { LAUNCH } from './support/launch.ts';

// Simulated tabs test the logic. This shows that Chromium gives back the space of deleted data, which only a profile on
// disk can.

/** Writes until a write fails. Returns the error's code. */
function fill(page: Page): Promise<unknown> {
  return page.evaluate(async () => {
    const noise = (): string => btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(45_000))));
    try {
      for (let number = 1000; number < 3000; number += 1)
        await window.tabraft.cluster.put(`key ${number}`, noise(), { timeoutMs: 60_000 });
      return 'all writes were accepted';
    } catch (error) {
      return (error as { code: string }).code;
    }
  });
}

function codeOfWrite(page: Page): Promise<string> {
  return page.evaluate(() =>
    window.tabraft.cluster.put('again', 'yes').then(
      () => 'ok',
      (error: unknown) => (error as { code: string }).code,
    ),
  );
}

test('a full disk of another device rejects writes until data is deleted, also after a reload', async ({
  context,
  profile,
  server,
}) => {
  const [leader] = await openCluster(context, `${server.url}?trace=off`, 1);
  if (leader === undefined) throw new Error('one tab');
  const device = await chromium.launchPersistentContext(profile, { ...LAUNCH, serviceWorkers: 'block' });
  try {
    const full = await Tab.open(device, leader.page.url(), async (page) => {
      const quota = { origin: new URL(server.url).origin, quotaSize: 30e6 };
      await (await device.newCDPSession(page)).send('Storage.overrideQuotaForOrigin', quota);
    });
    await full.ready();
    expect(await fill(leader.page)).toBe('too-large');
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
});
