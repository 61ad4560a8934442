// @vitest-environment jsdom
import { createElement as h } from 'react';
import { expect, test } from 'vitest';
import { createHooks } from '../../../../src/rooms/library/bindings/guest-react.ts';
import type { GuestStatus } from '../../../../src/rooms/library/guest.ts';
import { createNetwork, createScreen, probe } from './support.ts';

const options = { app: 'a', signaling: '/signaling', codec: 'json' } as const;

test('a guest’s hooks never render an abandoned room’s data without the warning', async () => {
  const network = createNetwork();
  const settle = async (): Promise<void> => {
    for (let step = 0; step < 15; step += 1) {
      await network.sleep(1000);
      // React renders a change of state in a task of its own.
      await new Promise(setImmediate);
    }
  };
  const [creator, second] = await network.openTabs(2, options);
  const invitation = await creator.cluster.invite({ read: ['seat'] });
  await creator.cluster.put('seat', 'free');
  await settle();
  await creator.close();
  await network.until(() => second.cluster.status.advice === 'start-anew');
  await second.cluster.startAnew();
  await second.cluster.put('seat', 'sold');

  const hooks = createHooks({ options });
  const { Probe, results } = probe(
    () => `${JSON.stringify(hooks.useKey('seat').value)} ${(hooks.useStatus() as GuestStatus).code}`,
  );
  network.openTab().makeCurrent();
  createScreen()(h(hooks.ClusterProvider, { options: { invitation } }, h(Probe)));
  await settle();
  expect(results.at(-1)).toBe('"sold" null');
  await second.close();
  await creator.browser.openTab().openCluster(options);
  await settle();
  expect(results.filter((shown) => shown.includes('free'))).toEqual(['"free" forked']);
});
