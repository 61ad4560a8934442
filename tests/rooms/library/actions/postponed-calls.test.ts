import { expect, it, onTestFinished } from 'vitest';
import { ActionBatch } from '../../../../src/rooms/library/actions/executor/batch.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { patch } from '../../../sim/scenarios/tabs/patch.ts';
import { openWith, type Tx } from '../../../support/sim-actions.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

/**
 * The commit of `buy` will conflict. Meanwhile, the next batch fails `loop` without running it, and postpones `version`.
 * Its receipt includes the result of `buy`, so it must not commit either.
 */
function buyBeforeBlockingCall(seed: number): Promise<void> {
  return inTabs(
    async (tabs) => {
      let hasLooped = false;
      let disturb: (() => Promise<unknown>) | null = null;
      const optionsFor = (tab: SimTab) => ({
        version: 1,
        actions: {
          async buy(tx: Tx) {
            await tx.get('price');
            if (hasLooped) {
              // On the second executor, a plain write changes the price once. The wait also ends the batch.
              const write = disturb?.();
              disturb = null;
              await write;
            }
            tx.put('order', 'placed');
            return 'bought';
          },
          loop(): Promise<never> {
            hasLooped = true;
            tab.page.freeze();
            return new Promise(() => undefined);
          },
          /** It reads the version of a write in flight, so its batch postpones it. */
          version: async (tx: Tx) => (await tx.get('order'))?.version ?? 0,
        },
      });
      const open = (tab = tabs.openTab()) => openWith(tabs, optionsFor(tab), tab);
      await open();
      await open();
      const caller = await open();
      await tabs.sleep(15_000);
      disturb = () => caller.cluster.put('price', 2);

      const [bought] = await Promise.allSettled([
        caller.run('buy'),
        caller.run('loop'),
        caller.run('version'),
      ]);
      await tabs.sleep(5000);
      expect({ bought, order: await caller.valueOf('order') }, 'the outcome is true').toEqual({
        bought: { status: 'fulfilled', value: 'bought' },
        order: 'placed',
      });
    },
    { seed, networkMs: [20, 40] },
  )();
}

it.each([1, 2, 3])(
  'a call that resolves has taken effect, although a later call is postponed (seed %i)',
  buyBeforeBlockingCall,
);

it('the postponed-call test catches the mutant postponing-drops-conditions', async () => {
  const apply = patch(ActionBatch.prototype, 'run', (run, batch) => async () => {
    await run();
    if (batch.state === 'needs-commits' && batch.runIds.length === 0) batch.conditions.length = 0;
  });
  onTestFinished(apply());
  await expect(buyBeforeBlockingCall(1)).rejects.toThrow('the outcome is true');
});
