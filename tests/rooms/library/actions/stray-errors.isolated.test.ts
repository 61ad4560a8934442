import { expect, it, onTestFinished, vi } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { createTestNetwork } from '../../../../src/rooms/test-kits/index.ts';

it('an unhandled rejection names the actions that were running, and no others', async () => {
  const page = new EventTarget();
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
  vi.stubGlobal('removeEventListener', page.removeEventListener.bind(page));
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => {
    network.close();
    vi.unstubAllGlobals();
  });
  const reject = () => void page.dispatchEvent(new Event('unhandledrejection'));
  const tab = network.openTab();
  const room = await tab.openCluster({ app: 'test' });
  const { run } = withActions(room, {
    version: 1,
    // A browser reports the rejection in a later task.
    actions: { harmless: () => undefined, clear: () => void network.sleep(0).then(reject) },
  });
  await run('harmless');
  reject();
  await run('clear');
  expect(tab.warnings).toEqual([expect.stringMatching(/while the action "clear" ran.*`await` is missing/)]);
});
