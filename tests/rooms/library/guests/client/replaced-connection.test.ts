import { describe, expect, it } from 'vitest';
import { SimTabs } from '../../../../support/sim-tabs.ts';
import {
  APP,
  follow,
  isRising,
  openRoomWithGuest,
  sendThroughStall,
  stall,
  type Room,
  type RoomOptions,
} from '../../../../support/stalled-host.ts';

const SEEDS = Array.from({ length: Number(process.env['FENCE_SEEDS'] ?? 1) }, (_, index) => index + 1);

const NAMES = ['chat', 'cursors'];

function inRoom(seed: number, options: RoomOptions, work: (tabs: SimTabs, room: Room) => Promise<void>) {
  const tabs = new SimTabs({ seed, networkMs: [20, 75] });
  return tabs.time.run(
    openRoomWithGuest(tabs, options).then((room) => work(tabs, room)),
    3_600_000,
  );
}

describe.each(SEEDS)('with seed %i', (seed) => {
  it.each([
    [3, 'follower', 'device', 1000],
    [3, 'follower', 'device', 2500],
    [3, 'follower', 'page', 4000],
    [3, 'follower', 'device', 14_000],
    [3, 'leader', 'device', 5000],
    [3, 'leader', 'page', 10_000],
    [2, 'follower', 'device', 4000],
    [2, 'leader', 'page', 4000],
  ] as const)(
    'in a room of %i, a guest neither goes backward nor leaves when its %s’s %s stalls for %i ms',
    (members, hostRole, what, stallMs) =>
      inRoom(seed, { members, hostRole }, async (tabs, room) => {
        const { presence, channel, last } = await sendThroughStall(tabs, room, what, stallMs);
        expect(presence).toSatisfy(isRising);
        expect(channel).toSatisfy(isRising);
        expect([presence.at(-1), channel.at(-1)]).toEqual([last, last]);
      }),
  );

  it('a guest’s values on one channel do not discard its delayed message on another', () =>
    inRoom(seed, {}, async (tabs, { host, watcher, guest, isServedByHost }) => {
      const invitation = await watcher.invite({ channels: NAMES });
      // Guests choose their member at random. One that shares the stalled member may lose values.
      const openOther = async (): Promise<typeof guest> => {
        const opened: typeof guest = await tabs.openTab().openGuest({ ...APP, invitation });
        await tabs.sleep(12_000);
        if (await isServedByHost()) return opened;
        await opened.close();
        return openOther();
      };
      const other = await openOther();
      const heard = [watcher, other].map((client) => {
        const values: unknown[] = [];
        for (const name of NAMES) client.channel(name).subscribe(({ value }) => values.push(value));
        return values;
      });
      const stalled = stall(tabs, host.tab, 'page', 5000);
      guest.channel('chat').send('hello');
      await guest.presence('cursors').set(1);
      guest.channel('cursors').send(1);
      await stalled;
      await tabs.sleep(2000);
      expect(heard).toEqual([
        [1, 'hello'],
        [1, 'hello'],
      ]);
    }));

  it('a guest removes its entry in a full room, and writes it again when there is space', () =>
    inRoom(seed, {}, async (tabs, { host, watcher, guest }) => {
      const seen = follow(watcher.presence('cursors'));
      const own = guest.presence('cursors');
      const phases = new Set<string>();
      guest.addEventListener('change', () => phases.add(guest.status.phase));
      const { options } = host.tab.worker?.replica?.raft ?? expect.unreachable();
      const { maxStateBytes } = options;
      Object.assign(options, { maxStateBytes: 1 });
      await expect(own.set(1)).rejects.toMatchObject({ code: 'too-large' });
      await own.set(null);
      Object.assign(options, { maxStateBytes });
      await own.set(2);
      Object.assign(options, { maxStateBytes: 1 });
      await own.set(null);
      await tabs.sleep(1000);
      expect(seen).toEqual([2, 'gone']);
      expect(phases).not.toContain('joining');
    }));

  it('a guest’s entry stays stored while the only voter stalls', () =>
    inRoom(seed, { members: 2, hostRole: 'leader' }, async (tabs, room) => {
      // A presence view would hide the entry while there is no majority.
      const stored = follow(room.watcher.live({ prefix: 'cursors/' }));
      const { channel, last } = await sendThroughStall(tabs, room, 'device', 3000);
      expect(stored).toSatisfy(isRising);
      expect(channel).toSatisfy(isRising);
      expect([stored.at(-1), channel.at(-1)]).toEqual([last, last]);
    }));

  it.each([
    ['removes its entry', 60_000, true],
    ['closes', 60_000, true],
    ['closes', 10_000, false],
  ] as const)(
    'a guest that %s does not reappear when its former member wakes after %i ms (written before: %s)',
    (ending, stallMs, hasWritten) =>
      inRoom(seed, {}, async (tabs, { host, watcher, guest }) => {
        const seen = follow(watcher.presence('cursors'));
        const own = guest.presence('cursors');
        if (hasWritten) await own.set(0);
        const stalled = stall(tabs, host.tab, 'page', stallMs);
        await Promise.all([own.set(1), own.set(2)]);
        await tabs.sleep(500);
        await (ending === 'closes' ? guest.close() : own.set(null));
        await stalled;
        await tabs.sleep(5000);
        expect(seen).toEqual([...(hasWritten ? [0] : []), 1, 2, 'gone']);
      }),
  );

  it('a guest that returns to a member keeps its entry when the member in between wakes', () =>
    inRoom(seed, { members: 2, hostRole: 'leader' }, async (tabs, room) => {
      const { host, others, watcher, guest, isServedByHost } = room;
      const seen = follow(watcher.presence('cursors'));
      const own = guest.presence('cursors');
      await own.set(0);
      let value = 0;
      for (const { tab } of [host, ...others]) {
        const stalled = stall(tabs, tab, 'page', 30_000);
        await Promise.all([own.set((value += 1)), own.set((value += 1))]);
        await stalled;
        await tabs.sleep(1000);
      }
      expect(await isServedByHost()).toBe(true);
      expect(seen).toSatisfy(isRising);
      expect(seen.at(-1)).toBe(value);
    }));

  it('a guest that had one connection leaves nothing in the room when it closes', () =>
    inRoom(seed, {}, async (tabs, { host, guest }) => {
      const storedBytes = () => host.tab.worker?.replica?.values.bytes ?? expect.unreachable();
      await guest.presence('cursors').set(1);
      await guest.close();
      await tabs.sleep(5000);
      const soon = storedBytes();
      await tabs.sleep(30_000);
      expect(storedBytes()).toBe(soon);
    }));

  it('a guest writes its entry again after its member’s lease has expired', () =>
    inRoom(seed, {}, async (tabs, { host, watcher, guest }) => {
      const seen = follow(watcher.presence('cursors'));
      await guest.presence('cursors').set(1);
      // With the marker's renewal in flight, the guest would move to another member before the lease expires.
      await tabs.sleep(1000);
      const worker = host.tab.worker?.thread ?? expect.unreachable();
      worker.freeze();
      await tabs.until(() => seen.length > 1);
      worker.thaw();
      await tabs.sleep(10_000);
      expect(seen).toEqual([1, 'gone', 1]);
    }));
});

it('a guest’s presence needs no reconnection long after its host has changed its lease', () =>
  inRoom(1, {}, async (tabs, { host, guest }) => {
    const presence = guest.presence('cursors');
    await presence.set(1);
    // The host gives up its lease, as after a late renewal. The cluster keeps it for some more seconds.
    host.tab.worker?.replica?.lease.onExpired();
    await presence.set(2);
    await tabs.sleep(30_000);
    const phases: string[] = [];
    guest.addEventListener('change', () => phases.push(guest.status.phase));
    await presence.set(3);
    expect(phases).not.toContain('joining');
  }));
