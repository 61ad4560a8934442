import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { reachOf } from '../../../src/cli/serve/addresses.ts';
import { startServer } from '../../../src/cli/serve/http.ts';
import { findProgram } from '../../support/programs.ts';
import { firefoxPath, startFirefox } from '../support/firefox.ts';
import { builtLab, expect, test as base } from '../support/fixtures.ts';

const STUN_CLIENT = findProgram('turnutils_stunclient');

interface StunSite {
  /** A page without scripts. */
  readonly url: string;
  /** Browsers send no STUN to a loopback address, so this is the address of one of this machine's interfaces. */
  readonly address: string;
  readonly port: number;
}

const test = base.extend<{ stun: StunSite }>({
  stun: async ({}, use) => {
    const [address = ''] = reachOf('0.0.0.0').elsewhere;
    const server = await startServer({
      port: 0,
      host: null,
      distDir: builtLab(),
      configFile: null,
      stun: { port: 0, host: null },
    });
    await use({ url: `http://localhost:${server.port}/healthz`, address, port: server.stunPort ?? 0 });
    await server.close();
  },
});

/** Runs in a page. Resolves with the address that the STUN server reports, or with null. */
async function reflexiveAddress({ address, port }: StunSite): Promise<string | null> {
  const connection = new RTCPeerConnection({ iceServers: [{ urls: `stun:${address}:${port}` }] });
  connection.createDataChannel('probe');
  const found = new Promise<string | null>((resolve) => {
    connection.onicecandidate = ({ candidate }) => {
      if (candidate === null) resolve(null);
      else if (candidate.candidate.includes(' typ srflx')) resolve(candidate.candidate.split(' ')[4] ?? null);
    };
  });
  await connection.setLocalDescription();
  return found.finally(() => connection.close());
}

test('coturn’s client learns its address from --stun', async ({ stun: { address, port } }) => {
  test.skip(STUN_CLIENT === undefined, 'this machine has no coturn');
  const { stdout } = await promisify(execFile)(STUN_CLIENT ?? '', ['-p', `${port}`, address], {
    timeout: 30_000,
  });
  expect(stdout).toContain(`UDP reflexive addr: ${address}:`);
});

test('Chromium learns its address from --stun', async ({ page, stun }) => {
  await page.goto(stun.url);
  expect(await page.evaluate(reflexiveAddress, stun)).toBe(stun.address);
});

test('Firefox learns its address from --stun', async ({ stun }) => {
  test.skip(firefoxPath === undefined, 'No Firefox is installed.');
  // This is Firefox's default. Otherwise it omits a reflexive address that equals a host candidate.
  const firefox = await startFirefox({ 'media.peerconnection.ice.obfuscate_host_addresses': true });
  try {
    const page = await firefox.newPage();
    await page.goto(stun.url);
    expect(await page.evaluate(reflexiveAddress, stun)).toBe(stun.address);
  } finally {
    await firefox.close();
  }
});
