import { beforeAll, describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../../src/library/index.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../../support/release-tabs.ts';
import { SimTabs } from '../../../../support/sim-tabs.ts';
import {
  APP,
  isRising,
  openRoomWithGuest,
  sendThroughStall,
  type Part,
} from '../../../../support/stalled-host.ts';

/** The parts that run 0.9.0. docs/internals/compatibility.md lists what each combination guarantees. */
const COMBINATIONS: readonly { readonly old: readonly Part[] }[] = [
  { old: ['guest'] },
  { old: ['host'] },
  { old: ['others'] },
  { old: ['guest', 'host'] },
  { old: ['guest', 'others'] },
  { old: ['host', 'others'] },
];

describe.runIf(hasReleases())('with release 0.9.0', () => {
  let release: ReleaseCode;

  beforeAll(async () => {
    release = await loadRelease('0.9.0');
  }, 120_000);

  it.each(COMBINATIONS)('in $old, a guest’s newest presence value survives a stall', ({ old }) => {
    const tabs = new SimTabs({ seed: 1, networkMs: [20, 75] });
    const openTab = (part: Part) => (old.includes(part) ? new ReleaseTab(release, tabs) : tabs.openTab());
    const play = async () => {
      const room = await openRoomWithGuest(tabs, { openTab });
      const { presence, channel, last } = await sendThroughStall(tabs, room, 'device', 4000);
      expect(await room.isServedByHost()).toBe(false);
      expect([presence.at(-1), channel.at(-1)]).toEqual([last, last]);
      // Only the receiver's release decides whether channel values stay in order.
      expect(isRising(channel)).toBe(!old.includes('others'));
      await room.guest.close();
      await tabs.sleep(1000);
      expect(await room.watcher.entries()).toEqual([]);
    };
    return tabs.time.run(play(), 3_600_000);
  });

  it('a member of 0.9.0 that never serves the guest sees its presence only rise', () => {
    const tabs = new SimTabs({ seed: 1, networkMs: [20, 75] });
    const play = async () => {
      const room = await openRoomWithGuest(tabs);
      const tab = new ReleaseTab(release, tabs);
      const watcher: Cluster<unknown> = await tab.openCluster({
        ...APP,
        invitation: room.watcher.invitation,
      });
      await watcher.ready();
      tab.browser.blocked.add(room.guestTab.browser);
      const { presence, last } = await sendThroughStall(tabs, { ...room, watcher }, 'device', 4000);
      expect((await watcher.diagnose()).guests.servedTabs).toBe(0);
      expect(presence).toSatisfy(isRising);
      expect(presence.at(-1)).toBe(last);
      expect((await watcher.entries()).map(({ value }) => value)).toEqual([last]);
    };
    return tabs.time.run(play(), 3_600_000);
  });
});
