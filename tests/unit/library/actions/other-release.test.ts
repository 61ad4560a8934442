import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/library/actions/index.ts';
import { SEAM } from '../../../../src/library/addon.ts';
import type { SimTab } from '../../../../src/sim/platform/tab.ts';
import { COUNTER } from '../../../support/counter-action.ts';
import { hasReleases, withSources } from '../../../support/release-sources.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };

async function addOnOf(
  release: '0.4.0' | '0.5.0' | '0.6.0' | '0.7.0' | '0.8.0' | '0.9.0' | '1.0.0',
): Promise<typeof withActions> {
  let code = '';
  await withSources(release, async (folder) => {
    const entryPoints = [join(folder, release < '0.8.0' ? 'src' : 'src/library', 'actions/index.ts')];
    const { outputFiles } = await build({ entryPoints, bundle: true, format: 'esm', write: false });
    code = outputFiles[0]?.text ?? '';
  });
  const url = `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`;
  return ((await import(url)) as { withActions: typeof withActions }).withActions;
}

it('the add-on rejects a cluster object from an earlier release', () => {
  expect(() => withActions({ [SEAM]: { kind: 'member' } } as never, COUNTER as never)).toThrow(
    'of the same release',
  );
});

it.runIf(hasReleases()).each(['0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0', '1.0.0'] as const)(
  'the %s add-on calls and executes actions alongside the current one, and keeps its views',
  async (release) => {
    const earlier = await addOnOf(release);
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

it.runIf(hasReleases())(
  'a timer that blocked a 0.5.0 executor fails after blocking one more, and the old tab continues',
  async () => {
    const earlier = await addOnOf('0.5.0');
    await inTabs(async (tabs) => {
      const failed: string[] = [];
      const blocked: SimTab[] = [];
      const open = async (addOn: typeof withActions, tab = tabs.openTab()) => {
        const { cluster } = await tabs.open(tab);
        const actions = {
          ...COUNTER.actions,
          set: (tx: ActionScope<string>) => tx.schedule('t', { action: 'loop', at: tx.now + 500 }),
          loop(): Promise<never> {
            blocked.push(tab);
            tab.page.freeze();
            return new Promise(() => undefined);
          },
        };
        return addOn(cluster, {
          version: 1,
          actions,
          onTimerError: (_, { timer }) => void failed.push(timer),
        });
      };
      const old = tabs.openTab();
      const current = tabs.openTab();
      const { run } = await open(earlier, old);
      await open(withActions, current);
      await tabs.sleep(5000);
      await run('set');
      await tabs.until(() => blocked.length === 2);
      old.crash();
      current.crash();
      await open(withActions, current);
      await tabs.open(old);
      await tabs.until(() => failed.length > 0);

      old.closeWithGoodbye();
      expect(await (await open(earlier, old)).run('add', 'n')).toBe(1);
      expect([blocked.length, failed]).toEqual([2, ['t']]);
    })();
  },
);

it.runIf(hasReleases())('a 1.0.0 executor waits for the retry of a failed timer, and fires it', async () => {
  const earlier = await addOnOf('1.0.0');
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

it.runIf(hasReleases())('a call with an endless loop blocks one page in a room with 0.6.0 tabs', async () => {
  const earlier = await addOnOf('0.6.0');
  for (const [first, second] of [
    [earlier, withActions],
    [withActions, earlier],
  ] as const)
    await inTabs(async (tabs) => {
      let blocks = 0;
      const open = async (addOn: typeof withActions) => {
        const { cluster, tab } = await tabs.open(tabs.openTab());
        const loop = (): Promise<never> => {
          blocks += 1;
          tab.page.freeze();
          return new Promise(() => undefined);
        };
        return addOn(cluster, { version: 1, actions: { ...COUNTER.actions, loop } });
      };
      await open(first);
      const { run } = await open(second);
      await tabs.sleep(5000);
      await expect(run('loop')).rejects.toMatchObject({ code: 'timed-out', outcome: 'unknown' });
      expect([await run('add', 'n'), blocks]).toEqual([1, 1]);
    })();
});
