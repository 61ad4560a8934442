import { afterEach, expect, it, vi } from 'vitest';
import { createCluster } from '../../src/rooms/library/index.ts';

afterEach(() => vi.restoreAllMocks());

it.each([
  ['Chromium', 1, 'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0'],
  ['Firefox', 0, 'Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0'],
])('a member in %s makes %i requests for persistent storage, and needs none', async (_, count, userAgent) => {
  vi.spyOn(navigator, 'userAgent', 'get').mockReturnValue(userAgent);
  const persist = vi.spyOn(navigator.storage, 'persist').mockRejectedValue(new TypeError('Refused.'));
  const room = await createCluster({ app: crypto.randomUUID() });
  await room.put('seat', 'taken');
  await room.close();
  expect(persist).toHaveBeenCalledTimes(count);
});
