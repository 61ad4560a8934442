import { expect, onTestFinished, test, vi } from 'vitest';
import { openCursors } from '../../../tools/bench/app/cursors.ts';
import type { Cluster } from '../../../src/library/index.ts';

test('a value that arrives after its run does not count in the next run', async () => {
  onTestFinished(() => void vi.useRealTimers());
  const subscribe = vi.fn<(listener: (message: object) => void) => void>();
  const cluster = {
    channel: () => ({ subscribe }),
    diagnose: () => Promise.resolve({ links: [{ peer: 'near' }] }),
  };
  const cursors = await openCursors(cluster as unknown as Cluster);
  const arrive = (tab: string, sentAt: number) => subscribe.mock.lastCall?.[0]({ tab, value: { sentAt } });

  vi.setSystemTime(1000);
  arrive('near', 900);
  expect(cursors.take()).toEqual({ linked: [100], forwarded: [] });

  vi.setSystemTime(1200);
  arrive('near', 999);
  arrive('far', 1000);
  expect(cursors.take()).toEqual({ linked: [], forwarded: [200] });
});
