import { describe, expect, it } from 'vitest';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab } from '../../../support/release-tabs.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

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

  it('serves a guest of 1.0.0, which greets exactly as 2.0.0 does, also with its own keys', async () => {
    const release = await loadRelease('1.0.0');
    await inTabs(async (tabs) => {
      const [{ cluster }] = await tabs.gather('a');
      const invitation = await cluster.invite({ readOwn: ['own/'] });
      const options = { app: 'test', signaling: '/signaling', invitation };
      const guest: Guest = await new ReleaseTab(release, tabs).openGuest(options);
      await guest.ready();
      await cluster.put(`own/${guest.self.id}`, 'mine');
      expect(await guest.get(`own/${guest.self.id}`)).toMatchObject({ value: 'mine' });
    })();
  });

  it.each([
    ['0.9.0', false],
    ['1.0.0', true],
  ] as const)('refuses a member of %s (a tab of 2.0.0 admits it: %s)', async (version, isAdmitted) => {
    const release = await loadRelease(version);
    const last = await loadRelease('2.0.0');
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
