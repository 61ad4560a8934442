import { expect, it, vi } from 'vitest';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const BANNER = '../../../../examples/recipes/banner.js';

it('the tutorial’s banner looks for a member’s rollbacks, and warns of nothing in a guest’s page', async () => {
  const { showBanner } = (await import(BANNER)) as { showBanner: (room: object) => void };
  const warn = vi.spyOn(console, 'warn');
  vi.stubGlobal('document', {
    createElement: () => ({}),
    querySelector: () => ({ append: () => undefined }),
  });
  await inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    const { guest } = await visit(tabs, await cluster.invite({ read: [''] }));
    const rollbacks = vi.spyOn(cluster, 'rollbacks');
    showBanner(cluster);
    showBanner(guest);
    await tabs.sleep(1000);
    expect(rollbacks).toHaveBeenCalledOnce();
  })();
  expect(warn).not.toHaveBeenCalled();
});
