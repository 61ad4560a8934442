import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { certificateFor } from '../../signaling/certificate.ts';
import { startServer } from '../../signaling/http.ts';
import { connectedTo, expect, ROOT, Tab, test } from './support/fixtures.ts';
import { isOwnNetwork, launchElsewhere, OWN_ADDRESS, repeatInOwnNetwork } from './support/own-network.ts';
import { startTurnServer, TURN_SERVER, turnRecipe } from '../support/turn-server.ts';
import { openWindow } from './support/window.ts';

declare global {
  interface Window {
    rtcConnections: RTCPeerConnection[];
  }
}

/** Runs in the page before all else. */
function keepConnections(): void {
  window.rtcConnections = [];
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      window.rtcConnections.push(this);
    }
  };
}

/** The kinds of both ends of each path that carries something. */
async function pathsOf({ page }: Tab): Promise<string[][]> {
  return page.evaluate(async () => {
    const paths: string[][] = [];
    for (const connection of window.rtcConnections) {
      const stats = new Map<string, Record<string, string>>();
      (await connection.getStats()).forEach((entry: { id: string }) => stats.set(entry.id, { ...entry }));
      for (const { selectedCandidatePairId = '' } of stats.values()) {
        const pair = stats.get(selectedCandidatePairId);
        const ends = [pair?.['localCandidateId'], pair?.['remoteCandidateId']];
        if (pair !== undefined) paths.push(ends.map((id) => stats.get(id ?? '')?.['candidateType'] ?? ''));
      }
    }
    return paths;
  });
}

test('tabs on machines without a way to each other connect through coturn', async ({ profile }) => {
  test.skip(!isOwnNetwork, 'the test below runs this one in a network of its own');
  const stopTurnServer = await startTurnServer(profile, await turnRecipe('ini', OWN_ADDRESS));
  const configFile = join(profile, 'config.json');
  await writeFile(configFile, await turnRecipe('json', OWN_ADDRESS));
  const server = await startServer({
    ...{ port: 0, host: OWN_ADDRESS, distDir: join(ROOT, 'dist'), configFile, turnSecret: 'SECRET' },
    tls: await certificateFor([OWN_ADDRESS], { directory: profile, nowMs: Date.now() }),
  });
  const tabs: Tab[] = [];
  try {
    let url = `https://${OWN_ADDRESS}:${server.port}/`;
    for (const number of [1, 2]) {
      const context = await openWindow(await launchElsewhere(number, profile), { ignoreHTTPSErrors: true });
      const tab = await Tab.open(context, url, (page) => page.addInitScript(keepConnections));
      await tab.ready();
      url = tab.page.url();
      tabs.push(tab);
    }
    for (const [number, tab] of tabs.entries()) {
      await connectedTo(tab, 1);
      expect(await tab.put(`key-${number}`, 'written')).toMatchObject({ outcome: 'ok' });
      const paths = await pathsOf(tab);
      expect(paths).not.toEqual([]);
      for (const ends of paths) expect(ends).toContain('relay');
    }
  } finally {
    for (const { page } of tabs) await page.context().browser()?.close();
    await server.close();
    await stopTurnServer();
  }
});

repeatInOwnNetwork('turn', TURN_SERVER === undefined ? 'this machine has no coturn' : null);
