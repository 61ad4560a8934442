import { expect, it } from 'vitest';
import { Departures } from '../../../../../src/rooms/library/worker/voters/departures.ts';
import type { WorkerPlatform } from '../../../../../src/node/platform/platform.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

it(
  'a closed node stops watching the other members of its browser',
  inTabs(async (tabs) => {
    const [{ tab }] = await tabs.gather('a');
    const core = tab.worker?.replica ?? expect.unreachable();
    const clock = new ManualClock();
    const departures = new Departures({
      platform: {
        clock,
        queryLocks: () => Promise.resolve({ held: [], pending: [] }),
      } as unknown as WorkerPlatform,
      clusterId: 'cluster',
      copies: {
        list: () => Promise.resolve([core.raft.id, 'sibling']),
        ifClosed: () => Promise.resolve(),
      } as never,
      history: null as never,
      core,
      pinger: null as never,
      admission: null as never,
      onChange: () => undefined,
    });
    await tabs.until(() => clock.pendingTimers === 1);
    departures.close();
    expect(clock.pendingTimers).toBe(0);
  }),
);
