import { expect, it } from 'vitest';
import { inTabs } from '../../../../support/sim-tabs.ts';

const CLOSED = { name: 'customers', update: true };
const OPEN = { ...CLOSED, actions: ['take'] };

it(
  'a permission stays removed if a tab grants and removes it without awaiting either call',
  inTabs(async (tabs) => {
    for (const { cluster } of await tabs.openThree()) {
      await Promise.all([cluster.invite(OPEN), cluster.invite(CLOSED)]);
      expect(await cluster.invitations()).toMatchObject([{ actions: [] }]);
    }
  }),
);

it(
  'a queued update times out on its own, and the next one still waits for its turn',
  inTabs(async (tabs) => {
    const [, { cluster }] = await tabs.openThree();
    await cluster.invite(CLOSED);
    const first = cluster.invite(OPEN);
    const hurried = cluster.invite({ ...OPEN, timeoutMs: 1 });
    const last = cluster.invite(CLOSED);
    await expect(Promise.race([first, hurried])).rejects.toMatchObject({
      code: 'timed-out',
      outcome: 'failed',
    });
    await Promise.all([first, last]);
    expect(await cluster.invitations()).toMatchObject([{ actions: [] }]);
  }),
);
