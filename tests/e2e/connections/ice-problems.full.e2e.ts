import { forceTurn } from '../../../tools/bench/force-turn.ts';
import { createTurnCredentials } from '../../../signaling/index.ts';
import { startTurnServer, TURN_SERVER, turnRecipe } from '../../support/turn-server.ts';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { isOwnNetwork, OWN_ADDRESS, repeatInOwnNetwork } from '../support/own-network.ts';

test('the diagnosis distinguishes a wrong TURN secret from an unresponsive server', async ({
  newPage,
  profile,
}) => {
  test.skip(!isOwnNetwork, 'the test below runs this one in a network of its own');
  const stopTurnServer = await startTurnServer(profile, await turnRecipe('ini', OWN_ADDRESS));
  try {
    const servers = [
      { urls: `turn:${OWN_ADDRESS}`, ...createTurnCredentials('SECRET') },
      { urls: `turn:${OWN_ADDRESS}`, ...createTurnCredentials('another secret') },
      { urls: `turn:${OWN_ADDRESS}:3999`, ...createTurnCredentials('SECRET') },
    ];
    const pages = [await newPage(), await newPage(), await newPage()] as const;
    // The tabs share a machine, so their own addresses must not count.
    for (const page of pages) await page.evaluate(forceTurn);
    const warning = pages[1].waitForEvent('console', (message) => message.type() === 'warning');
    await gather(pages, (at) => ({ iceServers: servers.slice(at, at + 1) }));

    const linksOf = (at: 0 | 1 | 2) => () =>
      pages[at].evaluate(async () => (await appCluster.diagnose()).links);
    const twice = (ice: object) => [0, 1].map(() => ({ path: 'server', ice }));
    await expect.poll(linksOf(0)).toMatchObject(twice({ own: ['relay'], other: [], problem: 'no-path' }));
    await expect
      .poll(linksOf(1))
      .toMatchObject(twice({ own: [], errors: [{ code: 401 }], problem: 'turn-credentials' }));
    await expect.poll(linksOf(2)).toMatchObject(twice({ own: [], problem: 'udp-blocked' }));
    expect((await warning).text()).toMatch(/turn:10\.77\.0\.1.* rejects the credentials/);
  } finally {
    await stopTurnServer();
  }
});

repeatInOwnNetwork('ice-problems', TURN_SERVER === undefined ? 'this machine has no coturn' : null);
