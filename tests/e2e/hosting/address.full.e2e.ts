import { once } from 'node:events';
import { join } from 'node:path';
import WebSocket from 'ws';
import { writeCircuitFrame } from '../../../signaling/protocol/circuit-frames.ts';
import { startServer } from '../../../src/cli/serve/http.ts';
import { findFreePort } from '../../support/free-port.ts';
import { agreedLeader, builtLab, expect, goTo, openCluster, Tab } from '../support/fixtures.ts';
import { documentedLocation, NGINX, startNginx } from '../support/nginx.ts';
import { startStaticHost, test } from '../support/sites.ts';

test('tabs form a cluster under an nginx subpath with the documented configuration', async ({
  profile,
  certificate,
  visit,
  serve,
}) => {
  test.skip(NGINX === undefined, 'this machine has no nginx');
  const port = await findFreePort();
  const site = `https://tabs.test:${port}`;
  const locations = await documentedLocation('/tabraft/', await serve({ isSecure: false, origins: [site] }));
  const stop = await startNginx({ folder: join(profile, 'nginx'), certificate, port, locations });
  try {
    const tabs = await openCluster(await visit(), `${site}/tabraft/`, 3);
    const leader = await agreedLeader(tabs);
    expect(await leader.put('greeting', 'hello')).toMatchObject({ outcome: 'ok' });
    for (const tab of tabs) {
      expect(await tab.get('greeting')).toMatchObject({ outcome: 'ok', value: 'hello' });
      await tab.show();
      await goTo(tab.page, 'Inspect');
      await expect(tab.page.getByText(`wss://tabs.test:${port}/tabraft/signaling`)).toBeVisible();
    }
    await leader.show();
    await goTo(leader.page, 'Faults');
    expect(leader.page.url()).toContain(`${site}/tabraft/?view=faults#cluster=`);
    await leader.reload();
    await expect(leader.page.getByRole('region', { name: 'Faults' })).toBeVisible();
  } finally {
    await stop();
  }
});

test('an app’s server offers the relay behind nginx without knowing its public host name', async ({
  profile,
  certificate,
}) => {
  test.skip(NGINX === undefined, 'this machine has no nginx');
  const folder = builtLab();
  const server = await startServer({
    port: 0,
    host: null,
    distDir: folder,
    appDir: folder,
    configFile: null,
  });
  const port = await findFreePort();
  const locations = await documentedLocation('/', server.port);
  const stop = await startNginx({ folder: join(profile, 'nginx'), certificate, port, locations });
  try {
    const site = { origin: 'https://quiz.test', headers: { host: 'quiz.test' }, rejectUnauthorized: false };
    const socket = new WebSocket(`wss://127.0.0.1:${port}/signaling`, site);
    await once(socket, 'open');
    const peer = 'p'.repeat(16);
    socket.send(JSON.stringify({ type: 'join', room: 'r'.repeat(16), peer, circuits: true }));
    expect(String((await once(socket, 'message'))[0])).toContain('"circuits":true');
    const frame = Buffer.from(writeCircuitFrame(peer, new Uint8Array(65_536).fill(255)));
    socket.send(frame);
    expect(frame.equals((await once(socket, 'message'))[0] as Buffer)).toBe(true);
  } finally {
    await server.close();
    await stop();
  }
});

test('pages on a static host can use a separate signaling server if it allows their origin', async ({
  certificate,
  visit,
  serve,
}) => {
  const host = await startStaticHost(certificate);
  try {
    const port = await serve({ isSecure: true, origins: [`https://pages.test:${host.port}`] });
    const query = `?signaling=wss://signaling.test:${port}/signaling`;

    // In different browsers, tabs find each other only by the signaling server.
    const first = await Tab.open(await visit(), `https://pages.test:${host.port}/${query}`);
    await first.ready();
    const second = await Tab.open(await visit(), await first.link());
    await second.ready();
    expect(await second.put('greeting', 'hello')).toMatchObject({ outcome: 'ok' });
    expect(await first.get('greeting')).toMatchObject({ outcome: 'ok', value: 'hello' });

    const { page } = await Tab.open(await visit(), `https://foreign.test:${host.port}/${query}`);
    await expect(page.getByText('Rejected by the signaling server')).toBeVisible();
    await page.locator('tabraft-banner-list summary').last().click();
    await expect(
      page.getByText(
        `Reason: pages from https://foreign.test:${host.port} may not use this server; to allow them, start`,
      ),
    ).toBeVisible();
  } finally {
    host.server.close();
  }
});
