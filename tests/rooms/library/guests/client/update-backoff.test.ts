import { expect, it } from 'vitest';
import { openWith } from '../../../../support/sim-actions.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

it(
  'a guest reconnects promptly after each of several updates of its invitation',
  inTabs(async (tabs) => {
    const { cluster } = await openWith(tabs, { version: 1, actions: {} });
    const { guest } = await visit(tabs, await cluster.invite({ name: 'customers' }));
    await guest.ready();
    for (const label of 'abcde') {
      await cluster.invite({ name: 'customers', update: true, label });
      await tabs.sleep(3000);
      expect(guest.status).toMatchObject({ phase: 'ready', invitation: { label } });
    }
  }),
);
