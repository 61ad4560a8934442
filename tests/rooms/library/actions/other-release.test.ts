import { expect, it } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { SEAM } from '../../../../src/rooms/library/addon.ts';
import { COUNTER } from '../../../support/counter-action.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease } from '../../../support/release-tabs.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };

const earlierAddOn = async (): Promise<typeof withActions> => (await loadRelease('2.0.0')).withActions;

it('the add-on rejects a cluster object from an earlier release', () => {
  expect(() => withActions({ [SEAM]: { kind: 'member' } } as never, COUNTER as never)).toThrow(
    'of the same release',
  );
});

it.runIf(hasReleases())(
  'the 2.0.0 add-on calls and executes actions alongside the current one, and keeps its views',
  async () => {
    const earlier = await earlierAddOn();
    for (const [first, second] of [
      [earlier, withActions],
      [withActions, earlier],
    ] as const)
      await inTabs(async (tabs) => {
        const leader = await tabs.openTab().openCluster(OPTIONS);
        const other = await tabs.openTab().openCluster({ ...OPTIONS, invitation: leader.invitation });
        const both = [first(leader, COUNTER), second(other, COUNTER)];
        const views = both.map(({ live }) => live({ prefix: '' }));
        for (const key of ['a', 'b']) for (const { run } of both) await run('add', key);
        await leader.delete('a');
        await tabs.sleep(1000);
        for (const view of views)
          expect(view.getSnapshot().entries).toMatchObject([{ key: 'b', value: '2' }]);
      })();
  },
);

it.runIf(hasReleases())('a 2.0.0 executor waits for the retry of a failed timer, and fires it', async () => {
  const earlier = await earlierAddOn();
  await inTabs(async (tabs) => {
    let failures = 0;
    const appOf = (ring: (tx: ActionScope<string>, key: string) => unknown) => ({
      version: 1,
      actions: {
        ring,
        set: (tx: ActionScope<string>) => tx.schedule('t', { action: 'ring', args: ['n'], at: 0 }),
      },
      onTimerError: () => void (failures += 1),
    });
    const { cluster, tab } = await tabs.open();
    await withActions(
      cluster,
      appOf(() => new Promise(() => undefined)),
    ).run('set');
    await tabs.until(() => failures === 5);
    tab.close();
    const { cluster: old } = await tabs.open(tabs.openTab(tab.browser));
    earlier(
      old,
      appOf((tx, key) => COUNTER.actions.add(tx, key)),
    );
    await tabs.sleep(10_000);
    expect(await old.get('n')).toBeNull();
    await tabs.sleep(30_000);
    expect([(await old.get('n'))?.value, failures]).toEqual(['1', 5]);
  })();
});
