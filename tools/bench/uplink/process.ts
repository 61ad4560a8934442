/**
 * Measures one transfer, and prints the result as JSON. This is the first process of a PID namespace, so the kernel ends
 * its browsers and removes its network when it exits.
 */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { chromium } from 'playwright';
import sirv from 'sirv';
import { createSignalingServer } from '../../../signaling/index.ts';
import { handOver } from './hand-over.ts';
import { SERVER_ADDRESS, ShapedNetwork, SUBNET } from './network.ts';
import type { Job } from './sandbox.ts';
import { measureTransfer, type Device } from './transfer.ts';

const TIMEOUT_MINUTES = 5;
const BROWSER_ARGS = [
  // The name localhost makes the page a secure context.
  `--host-resolver-rules=MAP localhost ${SERVER_ADDRESS}, MAP * ~NOTFOUND, EXCLUDE ${SUBNET}.*`,
  // The network has no multicast.
  '--disable-features=WebRtcHideLocalIpsWithMdns',
  '--no-proxy-server',
  '--disable-gpu',
];

// Standard input ends if the parent is killed.
process.stdin.on('end', () => process.exit(1)).resume();
setTimeout(() => {
  throw new Error(`The run did not finish within ${TIMEOUT_MINUTES} minutes.`);
}, TIMEOUT_MINUTES * 60_000);

const { kind, workload, route, pageDirectory, browserPath } = JSON.parse(process.argv[2] ?? '') as Job;
const network = await ShapedNetwork.create(route);
const server = createServer(sirv(pageDirectory));
createSignalingServer({ server });
await once(server.listen(80, SERVER_ADDRESS), 'listening');
const result =
  kind === 'transfer'
    ? await measureTransfer(workload, route, addDevice)
    : await handOver(workload, addDevice);
process.stdout.write(JSON.stringify(result), () => process.exit(0));

async function addDevice(neighbour?: Device): Promise<Device> {
  const host = await network.addHost(neighbour?.host);
  const executablePath = await host.namespace.wrap(browserPath, tmpdir());
  const browser = await chromium.launch({ executablePath, args: BROWSER_ARGS });
  const page = await browser.newPage();
  await page.goto('http://localhost/');
  return { host, page };
}
