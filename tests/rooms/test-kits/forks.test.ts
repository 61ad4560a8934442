import assert from 'node:assert';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createTestNetwork, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';
import { recipeScript } from '../../support/recipes.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };

function start(seed = 1): TestNetwork {
  const network = createTestNetwork({ seed });
  onTestFinished(() => network.close());
  return network;
}

describe('stageFork', () => {
  test.each([
    [2, 1],
    [3, 0],
    [3, 2],
    [5, 1],
  ])('with %i tabs, splits off tab %i, and all tabs report the fork', async (count, at) => {
    const network = start(count + at);
    const tabs = await network.openTabs(count, OPTIONS);
    const [forker] = tabs.splice(at, 1);
    assert(forker !== undefined);
    await forker.cluster.put('before', 'all');
    await network.stageFork(forker);
    await forker.cluster.put('after', 'one side');
    for (const { cluster } of [forker, ...tabs]) {
      expect(cluster.status).toMatchObject({ phase: 'ready', isForked: true });
      expect((await cluster.get('before'))?.value).toBe('all');
    }
    for (const { cluster } of tabs) expect(await cluster.get('after')).toBeNull();
    await network.verify();
  });

  test('keeps each tab on its side of the fork after a reload', async () => {
    const network = start();
    const [ada, bob] = await network.openTabs(2, OPTIONS);
    await network.stageFork(bob);
    const sides = [ada, bob].map(({ cluster }) => cluster.invitation);
    await bob.reload();
    await ada.reload();
    expect([ada, bob].map(({ cluster }) => cluster.invitation)).toEqual(sides);
  });

  test('splits a user’s tab from its keeper, and does not affect other rooms', async () => {
    const network = start();
    const [person] = await network.openTabs(1, OPTIONS);
    const { invitation } = person.cluster;
    const [keeper] = await network.openTabs(1, { ...OPTIONS, invitation, keeper: true });
    const [stranger] = await network.openTabs(1, OPTIONS);
    await expect(network.stageFork(keeper)).rejects.toThrow('no majority without tab 2');
    await network.stageFork(person);
    expect([person, keeper, stranger].map(({ cluster }) => cluster.status.isForked)).toEqual([
      true,
      true,
      false,
    ]);
    await expect(network.stageFork(person)).rejects.toThrow('is forked already');
  });

  test('explains why a tab cannot fork its room', async () => {
    const network = start();
    await expect(network.stageFork(network.openTab())).rejects.toThrow('tab 1 has no open cluster');
    const [ada] = await network.openTabs(1, OPTIONS);
    await expect(network.stageFork(ada)).rejects.toThrow('a fork needs members in two browsers');
    const visitor = network.openTab();
    await visitor.openGuest({ ...OPTIONS, invitation: await ada.cluster.invite({ read: [''] }) });
    await expect(network.stageFork(visitor)).rejects.toThrow('tab 3 is a guest');
    const options = { ...OPTIONS, invitation: ada.cluster.invitation };
    const [bob] = await network.openTabs(1, options);
    await bob.browser.openTab().openCluster(options);
    await expect(network.stageFork(bob)).rejects.toThrow('tab 4 shares its browser with tab 5');
    await ada.createCluster(OPTIONS);
    await expect(network.stageFork(ada)).rejects.toThrow('several clusters');
  });
});

describe('a backup of a browser', () => {
  test('restores the data as of the backup, in any browser and any number of times', async () => {
    const network = start();
    const [ada] = await network.openTabs(1, OPTIONS);
    await ada.cluster.put('seat', 'old');
    const backup = ada.browser.backUp();
    await ada.cluster.put('seat', 'new');
    await ada.close();
    for (const browser of [ada.browser, network.openBrowser(), ada.browser]) {
      browser.restore(backup);
      const tab = browser.openTab();
      const cluster = await tab.openCluster(OPTIONS);
      expect((await cluster.get('seat'))?.value).toBe('old');
      await cluster.put('seat', 'newer');
      await tab.crash();
    }
  });

  test('cannot be restored while tabs are open, or from an object that is not a backup', () => {
    const browser = start().openBrowser();
    const backup = browser.backUp();
    browser.openTab({ name: 'Ada' });
    expect(() => browser.restore(backup)).toThrow('Close them first: Ada.');
    expect(() => browser.restore({ ...backup })).toThrow(TypeError);
  });
});

test.each(['guest-outage', 'staged-fork', 'reverted-browser'])('the recipe %s runs', async (name) => {
  const { code } = recipeScript(`testing/${name}.js`);
  // oxlint-disable-next-line typescript/no-implied-eval -- the code is the manual's
  const run = new Function('assert', 'createTestNetwork', `return (async () => {${code}})()`);
  await (run as (...given: unknown[]) => Promise<void>)(assert, start);
});
