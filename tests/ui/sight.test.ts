import { afterEach, expect, it, vi } from 'vitest';
import { isAsleep, PageVisibility } from '../../src/lab/real/tabs/visibility.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

it('a closing tab is not mistaken for a sleeping one, although visibilitychange fires after pagehide', () => {
  const told: string[] = [];
  const sight = new PageVisibility(() => told.push(sight.now));
  dispatchEvent(new Event('pagehide'));
  vi.spyOn(document, 'visibilityState', 'get').mockReturnValue('hidden');
  document.dispatchEvent(new Event('visibilitychange', { bubbles: true }));
  expect(told).toEqual(['closing', 'closing']);
  expect(isAsleep(sight.now)).toBe(false);

  // The page comes back, and is hidden later.
  dispatchEvent(new Event('pageshow'));
  document.dispatchEvent(new Event('visibilitychange', { bubbles: true }));
  expect(isAsleep(sight.now)).toBe(true);
});
