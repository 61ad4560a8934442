import { inspect } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openWith, type Tx } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

function parseTicket(): unknown {
  return JSON.parse('swordfish');
}

const actions = {
  bug: () => parseTicket(),
  later: (tx: Tx) => tx.schedule('timer', { action: 'bug', at: tx.now }),
  refuse: () => Promise.reject(new Error('Too low.')),
};
const APP = { version: 1, actions, onTimerError: () => undefined };

it(
  'a bug in a member, timer or guest call is logged once with its stack, but a refusal is not',
  inTabs(async (tabs) => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    onTestFinished(() => logged.mockRestore());
    await openWith(tabs, APP);
    const { cluster, run, live } = await openWith(tabs, APP);
    live({ prefix: '' }); // The caller predicts its calls only while it has a view.
    const guest = await visitWith(tabs, await cluster.invite({ actions: ['bug'] }), APP);

    await expect(run('refuse')).rejects.toThrow('Too low.');
    await expect(run('bug')).rejects.toThrow('swordfish');
    await run('later');
    const seenByGuest = inspect(await guest.run('bug').catch((error: unknown) => error));
    expect(seenByGuest).toContain('SyntaxError');
    expect(seenByGuest).not.toMatch(/parseTicket|swordfish/);
    await tabs.sleep(1000);
    expect(logged.mock.calls.map((call) => inspect(call).includes('parseTicket'))).toEqual([
      true,
      true,
      true,
    ]);
  }),
);

it(
  'members get the original error message when a timer set by a guest has a bug',
  inTabs(async (tabs) => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    onTestFinished(() => logged.mockRestore());
    const messages: string[] = [];
    const { cluster } = await openWith(tabs, {
      ...APP,
      onTimerError: ({ message }) => void messages.push(message),
    });
    const guest = await visitWith(tabs, await cluster.invite({ actions: ['later'] }), APP);
    await guest.run('later');
    await tabs.until(() => messages.length > 0);
    expect(messages).toEqual([expect.stringContaining('swordfish')]);
  }),
);
