import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import type { SignalingOptions } from '../../../../signaling/index.ts';
import { bindingResponse, parseBindingRequest } from '../../../../signaling/server/stun-messages.ts';
import { sendJoin, startSite } from '../../../support/signaling-site.ts';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
/** The cookie and the transaction id of the examples in RFC 5769. */
const ID = '2112a442 b7e7a701 bc34d686 fa87dfae';
const REQUEST = hex(`0001 0000 ${ID}`);
const HAS_IPV6 = Object.values(networkInterfaces()).some((list) =>
  list?.some(({ address }) => address === '::1'),
);

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Starts a server, and learns its STUN port as a page does. */
async function start(options: SignalingOptions) {
  const site = await startSite({ stun: { port: 0, host: '127.0.0.1' }, ...options });
  const { ice } = await (await sendJoin(site, 'alice-0123456789abcdef')).nextOf('joined');
  return { site, port: ice?.stunPort ?? 0, ice };
}

function responseTo(packet: Buffer, address: string, port: number): Buffer | null {
  const request = parseBindingRequest(packet);
  return request === null ? null : bindingResponse(request, address, port);
}

async function clientAt(address: string) {
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
  onTestFinished(() => void socket.close());
  await once(socket.bind(0, address), 'listening');
  return socket;
}

test.each([
  ['192.0.2.1', `0101 000c ${ID} 0020 0008 0001 a147 e112a643`],
  ['::ffff:192.0.2.1', `0101 000c ${ID} 0020 0008 0001 a147 e112a643`],
  [
    '2001:db8:1234:5678:11:2233:4455:6677',
    `0101 0018 ${ID} 0020 0014 0002 a147 0113a9fa a5d3f179 bc25f4b5 bed2b9d9`,
  ],
  ['fe80::1%eth0.5', `0101 0018 ${ID} 0020 0014 0002 a147 df92a442 b7e7a701 bc34d686 fa87dfaf`],
  ['::0.0.1.1', `0101 0018 ${ID} 0020 0014 0002 a147 2112a442 b7e7a701 bc34d686 fa87deaf`],
])('the response to %s has only the mapped address', (address, expected) => {
  expect(responseTo(REQUEST, address, 32853)).toEqual(hex(expected));
});

const SUCCESS = `0101 000c ${ID} 0020 0008 0001 a147 e112a643`;
const ERROR_420 = `0111 0010 ${ID} 0009 0004 00000414`;

test.each([
  ['an optional attribute with padding', '8022 0001 74000000', SUCCESS],
  ['a known attribute that the server does not need', '0006 0004 74657374', SUCCESS],
  ['an unknown required attribute', '0003 0004 00000006', `${ERROR_420} 000a 0002 0003 0000`],
  [
    'several unknown attributes',
    '7fff 0000 8022 0000 0003 0000 7fff 0000',
    `${ERROR_420} 000a 0004 7fff 0003`,
  ],
  ['an unknown attribute after MESSAGE-INTEGRITY', `0008 0014 ${'00'.repeat(20)} 7fff 0000`, SUCCESS],
  ['an attribute that is longer than the packet', '8022 0005 74657374', null],
])('a request with %s gets the response specified by RFC 8489', (_name, attributes, expected) => {
  const request = hex(`0001 0000 ${ID} ${attributes}`);
  request.writeUInt16BE(hex(attributes).length, 2);
  expect(responseTo(request, '192.0.2.1', 32853)).toEqual(expected === null ? null : hex(expected));
});

test.each(['127.0.0.1', ...(HAS_IPV6 ? ['::1'] : [])])(
  'without a host, the server answers at %s',
  async (address) => {
    const { port, ice } = await start({ stun: { port: 0 } });
    expect(ice).toEqual({ servers: [], stunPort: port });
    const client = await clientAt(address);
    client.send(REQUEST, port, address);
    const [response] = (await once(client, 'message')) as [Buffer];
    expect(response).toEqual(responseTo(REQUEST, address, client.address().port));
  },
);

test('only a Binding request gets a response', async () => {
  const { site, port } = await start({});
  const client = await clientAt('127.0.0.1');
  const others = ['', '0001', `0101 0000 ${ID}`, `0011 0000 ${ID}`, `0003 0000 ${ID}`, `0001 0004 ${ID}`];
  others.push(`0001 0001 ${ID} 00`, `0001 0000 ${ID.replace('21', '22')}`);
  for (const packet of [...others, `0001 0008 ${ID} 8022 0004 74657374`])
    client.send(hex(packet), port, '127.0.0.1');
  await once(client, 'message');
  expect(site.health().stun).toEqual({ answered: 1, limited: 0, ignored: others.length });
  expect(site.metrics()).toContain('\ntabraft_stun_packets_total{outcome="answered"} 1\n');
});

// Only Linux has more than one loopback address by default.
test.runIf(process.platform === 'linux')(
  'requests are rate-limited per source and for the whole server',
  async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    const { site, port } = await start({
      limits: { stunAddressRequestsPerSecond: 2, stunServerRequestsPerSecond: 3 },
    });
    const askFrom = async (address: string, expected: object): Promise<void> => {
      const client = await clientAt(address);
      for (let count = 0; count < 3; count += 1) client.send(REQUEST, port, '127.0.0.1');
      await expect.poll(() => site.health().stun, { interval: 5, timeout: 30_000 }).toMatchObject(expected);
    };
    await askFrom('127.0.0.1', { answered: 2, limited: 1 });
    await askFrom('127.0.0.2', { answered: 3, limited: 3 });
    vi.advanceTimersByTime(1000);
    await askFrom('127.0.0.1', { answered: 5, limited: 4 });
  },
);

test('a server reports a STUN port in use and does not advertise it, and close() frees the port', async () => {
  const errors = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const { site, port } = await start({});
  const stun = { port, host: '127.0.0.1' };
  expect((await start({ stun })).ice).toBeUndefined();
  expect(errors.mock.calls).toEqual([
    [expect.stringMatching(`STUN cannot listen on UDP port ${port}: .*EADDRINUSE`)],
  ]);
  await site.close();
  expect((await start({ stun })).port).toBe(port);
});
