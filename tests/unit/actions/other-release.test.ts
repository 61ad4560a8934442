import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { withActions } from '../../../src/actions/index.ts';
import { SEAM } from '../../../src/cluster/addon.ts';
import { COUNTER } from '../../support/counter-action.ts';
import { hasReleases, withSources } from '../../support/release-sources.ts';
import { inTabs } from '../../support/sim-tabs.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };

it('the add-on rejects the cluster of an earlier release', () => {
  expect(() => withActions({ [SEAM]: { kind: 'member' } } as never, COUNTER as never)).toThrow(
    'of the same release',
  );
});

it.runIf(hasReleases()).each(['0.4.0', '0.5.0'] as const)(
  'the add-on of %s calls and executes beside this one, and keeps its views',
  async (release) => {
    let code = '';
    await withSources(release, async (folder) => {
      const entryPoints = [join(folder, 'src/actions/index.ts')];
      const { outputFiles } = await build({ entryPoints, bundle: true, format: 'esm', write: false });
      code = outputFiles[0]?.text ?? '';
    });
    const url = `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`;
    const earlier = ((await import(url)) as { withActions: typeof withActions }).withActions;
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
