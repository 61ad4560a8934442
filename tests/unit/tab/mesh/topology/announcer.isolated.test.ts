import { expect, it, onTestFinished, vi } from 'vitest';
import { Announcer } from '../../../../../src/tab/mesh/topology/announcer.ts';
import { systemClock as clock } from '../../../../../src/shared/base/clock.ts';

it('a large cluster batches announcements for a second, but notifies a new page at once', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const told: string[] = [];
  const pages = Array.from('abcdefghi', (page) => ({
    page,
    memberId: page,
    send: () => told.push(page) > 0,
  }));
  const announcer = new Announcer({ clock, connected: () => pages, hears: () => true });
  announcer.announce('i');
  vi.advanceTimersByTime(999);
  announcer.announce();
  expect([told, vi.getTimerCount()]).toEqual([['i'], 1]);
  vi.advanceTimersByTime(1);
  expect(told.join('')).toBe('iabcdefgh');
  announcer.announce();
  expect(vi.getTimerCount()).toBe(1);
  announcer.close();
  expect(vi.getTimerCount()).toBe(0);
});
