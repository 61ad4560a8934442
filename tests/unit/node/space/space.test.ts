import { expect, it, vi } from 'vitest';
import { Space, type QuotaState } from '../../../../src/node/space/space.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const MEBIBYTE = 1024 * 1024;

/** A browser that allows a site so many bytes, and a tab that watches them. */
function browser(freeBytes: number, isSpent = false) {
  const clock = new ManualClock();
  const site = { freeBytes, reserve: 0, usage: 0, told: 0, stateBytes: 0 as number | null, isSpent };
  const estimate = vi.fn(() => Promise.resolve({ usage: site.usage, quota: 100 }));
  const rooms: QuotaState[] = [];
  const space = new Space({
    clock,
    reserve: {
      isSpent: () => Promise.resolve(site.isSpent),
      bytes: () => Promise.resolve(site.reserve),
      fill: (bytes) => {
        const fits = bytes <= site.freeBytes + site.reserve;
        if (fits) {
          site.freeBytes = site.freeBytes + site.reserve - bytes;
          site.reserve = bytes;
        }
        return Promise.resolve(fits);
      },
      release: () => {
        site.freeBytes = site.freeBytes + site.reserve;
        site.reserve = 0;
        return Promise.resolve();
      },
    },
    estimate,
    reclaim: () => Promise.resolve(),
    stateBytes: () => site.stateBytes,
    tellOthers: () => {
      site.told += 1;
    },
    onQuota: (quota) => rooms.push(quota),
  });
  const pass = async (ms: number): Promise<void> => {
    clock.advance(ms);
    for (let turn = 0; turn < 50; turn += 1) await Promise.resolve();
  };
  return { site, rooms, space, pass, clock, estimate };
}

it('reserves enough space for a snapshot, and does not warn while there is free space', async () => {
  const { site, rooms, space, pass } = browser(1000 * MEBIBYTE);
  site.stateBytes = 10 * MEBIBYTE;
  await pass(10_000);
  expect(site.reserve).toBe(14 * MEBIBYTE);
  site.stateBytes = 24 * MEBIBYTE;
  await pass(60_000);
  expect(site.reserve).toBe(14 * MEBIBYTE);
  site.stateBytes = 25 * MEBIBYTE;
  await pass(60_000);
  expect(site.reserve).toBe(29 * MEBIBYTE);
  expect([space.quota, rooms]).toEqual(['ample', []]);
});

it('warns once 80 percent of the quota is used', async () => {
  const { site, rooms, pass } = browser(1000 * MEBIBYTE);
  site.usage = 79;
  await pass(10_000);
  expect(rooms).toEqual([]);
  site.usage = 80;
  await pass(60_000);
  expect(rooms).toEqual(['low']);
});

it('frees the reserve when the disk is full, notifies other tabs, and polls until it fits again', async () => {
  const { site, rooms, space, pass } = browser(10 * MEBIBYTE);
  await pass(10_000);
  site.freeBytes = 0;
  await space.onFull();
  expect([site.reserve, site.freeBytes, site.told]).toEqual([0, 4 * MEBIBYTE, 1]);
  expect(rooms).toEqual(['short']);
  site.freeBytes = MEBIBYTE / 2;
  await pass(10_000);
  expect(rooms).toEqual(['short', 'short']);
  site.freeBytes = 20 * MEBIBYTE;
  await pass(10_000);
  expect([rooms.at(-1), site.reserve]).toEqual(['ample', 4 * MEBIBYTE]);
});

it('keeps a smaller reserve and warns if the quota is small', async () => {
  const { site, rooms, pass } = browser(MEBIBYTE / 4);
  await pass(10_000);
  expect([rooms, site.reserve]).toEqual([['low'], MEBIBYTE / 16]);
});

it('reports a space shortage at startup if an earlier tab has freed the reserve, and checks it at once', async () => {
  const { rooms, pass } = browser(20 * MEBIBYTE, true);
  await pass(0);
  expect(rooms).toEqual(['short', 'ample']);
});

it('checks a shortage from an earlier tab as soon as the node has loaded its state', async () => {
  const { site, space, rooms, pass } = browser(20 * MEBIBYTE, true);
  site.stateBytes = null;
  await pass(0);
  space.onState();
  await pass(0);
  expect(rooms).toEqual(['short']);
  site.stateBytes = MEBIBYTE;
  space.onState();
  await pass(0);
  expect(rooms).toEqual(['short', 'ample']);
});

it('stops polling once it is closed', async () => {
  const { space, clock } = browser(0);
  space.close();
  space.onShort();
  expect(clock.pendingTimers).toBe(0);
  await Promise.resolve();
});

it('fills the reserve as soon as the state has grown', async () => {
  const { site, space, pass } = browser(1000 * MEBIBYTE);
  site.stateBytes = MEBIBYTE;
  space.onState();
  await pass(0);
  expect(site.reserve).toBe(5 * MEBIBYTE);
});

it('frees the reserve once it is less than half the state’s size and cannot grow', async () => {
  const { site, rooms, space, pass } = browser(6 * MEBIBYTE);
  await pass(10_000);
  site.stateBytes = 9 * MEBIBYTE;
  space.onState();
  await pass(0);
  expect([rooms, site.reserve, site.told]).toEqual([['short'], 0, 1]);
});

it('does not end a shortage while the node still loads its state', async () => {
  const { site, rooms, pass } = browser(6 * MEBIBYTE, true);
  site.stateBytes = null;
  await pass(0);
  await pass(1500);
  site.stateBytes = 13 * MEBIBYTE;
  await pass(1500);
  expect(rooms).toEqual(['short', 'short']);
});

it('checks quickly if the disk turns out to be full just after deletions', async () => {
  const { site, space, pass } = browser(20 * MEBIBYTE);
  for (const mebibytes of [13, 5]) {
    site.stateBytes = mebibytes * MEBIBYTE;
    space.onState();
    await pass(0);
  }
  await space.onFull();
  await pass(1500);
  expect(space.quota).toBe('ample');
});

it('ignores a slow check that began before the disk got full', async () => {
  const { rooms, space, pass, clock, estimate } = browser(20 * MEBIBYTE);
  estimate.mockImplementation(
    () => new Promise((resolve) => clock.after(11_000, () => resolve({ usage: 0, quota: 100 }))),
  );
  await pass(10_000);
  await space.onFull();
  await pass(10_000);
  await pass(1000);
  expect(rooms).toEqual(['short']);
});
