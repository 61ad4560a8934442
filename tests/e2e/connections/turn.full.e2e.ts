import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { certificateFor } from '../../../src/cli/serve/certificate.ts';
import { startServer } from '../../../src/cli/serve/http.ts';
import { builtLab, connectedTo, expect, Tab, test } from '../support/fixtures.ts';
import {
  ip,
  isOwnNetwork,
  launchElsewhere,
  OWN_ADDRESS,
  repeatInOwnNetwork,
} from '../support/own-network.ts';
import { findProgram } from '../../support/programs.ts';
import { startTurnServer, TURN_SERVER, turnRecipe } from '../../support/turn-server.ts';
import { openWindow } from '../support/window.ts';

declare global {
  interface Window {
    rtcConnections: RTCPeerConnection[];
  }
}

const NFT = findProgram('nft');
const PUBLIC_ADDRESS = '192.0.2.7';

/** As in a cloud, a router translates the public address. The second machine reaches it only over TCP on port 443. */
const RULES = `table ip cloud {
  chain office {
    type filter hook prerouting priority -200
    ip saddr 10.78.2.2 tcp dport 443 accept
    ip saddr 10.78.2.2 ip daddr ${PUBLIC_ADDRESS} drop
  }
  chain inbound {
    type nat hook prerouting priority -100
    ip daddr ${PUBLIC_ADDRESS} dnat to ${OWN_ADDRESS}
  }
}`;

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

test('tabs on machines with no direct route connect through a remote coturn, one of them over TCP', async ({
  profile,
}) => {
  test.skip(!isOwnNetwork, 'the test below runs this one in a network of its own');
  ip('address', 'add', `${PUBLIC_ADDRESS}/32`, 'dev', 'lo');
  execFileSync(NFT ?? 'nft', [RULES]);
  const stopTurnServer = await startTurnServer(profile, await turnRecipe('ini', PUBLIC_ADDRESS, OWN_ADDRESS));
  const configFile = join(profile, 'config.json');
  await writeFile(configFile, await turnRecipe('json', PUBLIC_ADDRESS));
  const server = await startServer({
    port: 0,
    host: OWN_ADDRESS,
    distDir: builtLab(),
    configFile,
    turnSecret: 'SECRET',
    relay: false,
    tls: await certificateFor([OWN_ADDRESS], { directory: profile, nowMs: Date.now() }),
  });
  const tabs: Tab[] = [];
  try {
    let url = `https://${OWN_ADDRESS}:${server.port}/`;
    for (const number of [1, 2]) {
      const context = await openWindow(await launchElsewhere(number, profile), { ignoreHTTPSErrors: true });
      const tab = await Tab.open(context, url, (page) => page.addInitScript(keepConnections));
      await tab.ready();
      url = await tab.link();
      tabs.push(tab);
    }
    for (const [number, tab] of tabs.entries()) {
      await connectedTo(tab, 1);
      expect(await tab.put(`key-${number}`, 'written')).toMatchObject({ outcome: 'ok' });
      const paths = await pathsOf(tab);
      expect(paths).not.toEqual([]);
      for (const ends of paths) expect(ends).toContain('relay');
      await expect.poll(async () => (await tab.status()).peers).toMatchObject([{ path: 'turn' }]);
    }
  } finally {
    for (const { page } of tabs) await page.context().browser()?.close();
    await server.close();
    await stopTurnServer();
  }
});

repeatInOwnNetwork(
  'turn',
  TURN_SERVER === undefined || NFT === undefined ? 'this machine has no coturn or no nft' : null,
);
