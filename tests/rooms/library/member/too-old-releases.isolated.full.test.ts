import { describe, expect, it } from 'vitest';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab } from '../../../support/release-tabs.ts';
import { inTabs, votersIn } from '../../../support/sim-tabs.ts';

describe.runIf(hasReleases())('a room of this release', { timeout: 120_000 }, () => {
  it('refuses a guest of 0.9.0, which is told why', async () => {
    const release = await loadRelease('0.9.0');
    await inTabs(async (tabs) => {
      const [{ cluster }] = await tabs.gather('a');
      const invitation = await cluster.invite({ read: ['k'] });
      const options = { app: 'test', signaling: '/signaling', invitation };
      const guest: { status: object } = await new ReleaseTab(release, tabs).openGuest(options);
      await tabs.sleep(10_000);
      expect(guest.status).toMatchObject({
        advice: 'reload',
        message: expect.stringContaining('different versions') as unknown,
      });
      expect(await cluster.invitations()).toMatchObject([{ guests: [] }]);
    })();
  });

  it('loses no write through a member of 0.9.0, which greets exactly as 1.0.0 does', async () => {
    const release = await loadRelease('0.9.0');
    await inTabs(async (tabs) => {
      const [a, b] = await tabs.gather('ab');
      const old = await tabs.open(new ReleaseTab(release, tabs));
      await tabs.until(() => votersIn(a).length === 3);
      await old.cluster.put('before', 'old');
      a.tab.crash();
      await b.cluster.put('after', 'new', { timeoutMs: 30_000 });
      for (const { cluster } of [old, b])
        expect((await cluster.entries()).map(({ value }) => value)).toEqual(['new', 'old']);
    })();
  });

  it.each([false, true])('refuses a member of 0.7.0 (a tab of 1.0.0 admits it: %s)', async (isAdmitted) => {
    const release = await loadRelease('0.7.0');
    const last = await loadRelease('1.0.0');
    await inTabs(async (tabs) => {
      const first = await tabs.open(isAdmitted ? new ReleaseTab(last, tabs) : undefined);
      await first.cluster.put('k', 'first');
      const [current] = await tabs.gather('a');
      const old = await tabs.open(new ReleaseTab(release, tabs));
      await tabs.sleep(60_000);
      expect(current.cluster.status.message).toContain('much older version');
      expect(old.cluster.status.phase).toBe(isAdmitted ? 'ready' : 'joining');
      await current.cluster.put('k', 'current');

      // The old tab is now cut off, but knows that the room may go on without it.
      first.tab.crash();
      await tabs.sleep(120_000);
      await expect(old.cluster.put('k', 'old')).rejects.toMatchObject({ outcome: 'failed' });
      for (const { cluster } of [old, current]) expect(cluster.status.isForked).toBe(false);
      expect(old.cluster.status.advice).not.toBe('start-anew');
    })();
  });
});
