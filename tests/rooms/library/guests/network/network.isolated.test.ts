import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import WebSocket from 'ws';
import type { SignalingOptions } from '../../../../../signaling/index.ts';
import { browserWeb } from '../../../../../src/tab/browser/web.ts';
import { guestNetworkOf } from '../../../../../src/rooms/library/guests/network/guest-network.ts';
import {
  createKeyPair,
  prologueOf,
  publicKeyOf,
  roomOf,
} from '../../../../../src/rooms/library/guests/network/guest-keys.ts';
import { MAX_STRANGERS } from '../../../../../src/rooms/library/guests/network/listen.ts';
import {
  ADDRESS_LENGTH,
  MAX_WIRE_CHARS,
  type GuestNetworkOptions,
  type Wire,
} from '../../../../../src/rooms/library/guests/network/network.ts';
import { initiate } from '../../../../../src/rooms/library/guests/network/noise.ts';
import { PayloadType } from '../../../../../src/rooms/library/guests/network/secure-wire.ts';
import { IceServers } from '../../../../../src/tab/webrtc/ice-servers.ts';
import { joinRoom, startSite } from '../../../../support/signaling-site.ts';

// Node has no WebRTC. wires.test.ts and guests.e2e.ts move wires to data channels.
const network = guestNetworkOf(browserWeb);

/** In a browser, an error that has no listener stops nothing. */
class BrowserSocket extends WebSocket {
  constructor(url: string) {
    super(url);
    this.on('error', () => undefined);
  }
}

const held = new Map<string, Promise<unknown>>();
const locks = {
  request(name: string, _: object, use: () => unknown): Promise<unknown> {
    held.set(name, (held.get(name) ?? Promise.resolve()).then(use));
    return held.get(name) ?? Promise.resolve();
  },
};

beforeAll(() => {
  vi.stubGlobal('WebSocket', BrowserSocket);
  vi.stubGlobal('addEventListener', () => undefined);
  vi.stubGlobal('removeEventListener', () => undefined);
});
afterAll(() => void vi.unstubAllGlobals());

/** One end of a wire, with what it has heard. */
class End {
  readonly texts: string[] = [];
  closes = 0;

  constructor(readonly wire: Wire) {
    wire.onText = (text) => void this.texts.push(text);
    wire.onClose = () => void (this.closes += 1);
  }
}

const until = <T>(read: () => T) => expect.poll(read, { interval: 5, timeout: 20_000 });

/** A member that listens. `server` null: there is none, and the pages are in one browser. */
async function start(server: SignalingOptions | null = {}, own: Partial<GuestNetworkOptions> = {}) {
  vi.stubGlobal('navigator', server === null ? { locks } : {});
  const site = await startSite(server ?? {});
  const guestKeys = await network.createGuestKeys();
  const options: GuestNetworkOptions = {
    app: 'test',
    signalingUrl: server && `ws://127.0.0.1:${site.port}/signaling`,
    reconnectMs: [20, 20],
    iceServers: new IceServers(null, null, () => undefined),
  };
  const served: End[] = [];
  const listener = network.listen(
    guestKeys,
    { ...options, ...own },
    (wire) => void served.push(new End(wire)),
  );
  onTestFinished(() => listener.close());

  async function dial(more: Partial<GuestNetworkOptions> = {}, address = guestKeys.address) {
    let hosts = 0;
    const search = network.search(
      address,
      { ...options, ...more },
      () => void (hosts = search.members.length),
    );
    onTestFinished(() => search.close());
    await until(() => hosts).toBe(1);
    const [host = { id: '', isLocal: false }] = search.members;
    return { search, host, guest: new End(search.dial(host)) };
  }
  async function connect(more: Partial<GuestNetworkOptions> = {}) {
    const dialled = await dial(more);
    const hello = crypto.randomUUID();
    dialled.guest.wire.send(hello);
    const find = () => served.find(({ texts }) => texts[0] === hello);
    await until(find).toBeDefined();
    const member = find() ?? dialled.guest;
    member.texts.length = 0;
    return { ...dialled, member };
  }
  return { site, guestKeys, served, listener, dial, connect };
}

test('a guest key pair’s address has the specified length, and a digest is a truncated SHA-256 hash', async () => {
  expect((await network.createGuestKeys()).address).toMatch(new RegExp(`^[\\w-]{${ADDRESS_LENGTH}}$`));
  expect(await network.digest('abc')).toBe('ungWv48Bz-pBQUDeXa4iIw');
});

test('a browser without X25519 gets an error that says so', async () => {
  const spy = vi
    .spyOn(crypto.subtle, 'generateKey')
    .mockRejectedValue(new DOMException('', 'NotSupportedError'));
  onTestFinished(() => spy.mockRestore());
  await expect(network.createGuestKeys()).rejects.toMatchObject({ code: 'not-running' });
  await expect(network.createGuestKeys()).rejects.toThrow('X25519');
});

describe.each([
  { name: 'over the relay', server: {}, path: 'server', isUsable: true },
  { name: 'over a server without a relay', server: { relay: false }, path: 'server', isUsable: false },
  { name: 'within one browser', server: null, path: 'local', isUsable: true },
])('a wire $name', ({ server, path, isUsable }) => {
  test('delivers messages in order, including those sent just before it closes', async () => {
    const { guest, member, search } = await (await start(server)).connect();
    expect([guest.wire.path, member.wire.path, await member.wire.admit()]).toEqual([path, path, isUsable]);
    const texts = [
      '',
      '\ufeff😀',
      '€'.repeat(MAX_WIRE_CHARS),
      ...Array.from({ length: 30 }, (_, at) => `${at}`),
    ];
    for (const text of texts) member.wire.send(text);
    await until(() => guest.texts).toEqual(texts);
    for (const text of texts) guest.wire.send(text);
    search.close();
    await until(() => member.closes).toBe(1);
    expect(member.texts).toEqual(texts);
    expect(guest.closes).toBe(0);
  });

  test('closes when its member stops listening, and the guest no longer finds that member', async () => {
    const { listener, connect } = await start(server);
    const { guest, member, search } = await connect();
    member.wire.send('last');
    listener.close();
    await until(() => [guest.closes, search.members]).toEqual([1, []]);
    expect(guest.texts).toEqual(['last']);
  });

  test('fails its handshake with another app or another key', async () => {
    const { dial, guestKeys, served } = await start(server);
    const otherKey = guestKeys.address.slice(0, 22) + (await network.createGuestKeys()).address.slice(22);
    for (const { guest } of [await dial({ app: 'other' }), await dial({}, otherKey)])
      await until(() => guest.closes).toBe(1);
    expect(served).toEqual([]);
  });
});

test('a member refuses to relay data through the server if either end has disabled the relay', async () => {
  expect(await (await (await start()).connect({ relay: false })).member.wire.admit()).toBe(false);
  expect(await (await (await start({}, { relay: false })).connect()).member.wire.admit()).toBe(false);
});

test.each([
  { guestHasIt: true, memberHasIt: true, attempts: 1 },
  { guestHasIt: true, memberHasIt: false, attempts: 0 },
  { guestHasIt: false, memberHasIt: true, attempts: 0 },
])(
  'a member tries WebRTC only if both ends support it: %j',
  async ({ guestHasIt, memberHasIt, attempts }) => {
    const setWebRtc = (isThere: boolean) =>
      void vi.stubGlobal('RTCPeerConnection', isThere ? vi.fn() : undefined);
    onTestFinished(() => setWebRtc(false));
    const iceServers = new IceServers(null, null, () => undefined);
    const renew = vi.spyOn(iceServers, 'renew').mockReturnValue(new Promise(() => undefined));
    setWebRtc(guestHasIt);
    const { member } = await (await start({}, { iceServers })).connect();
    setWebRtc(memberHasIt);
    expect(await member.wire.admit()).toBe(true);
    expect(renew).toHaveBeenCalledTimes(attempts);
  },
);

test('both ends close a wire when they lose the server', async () => {
  const { site, connect } = await start();
  const { guest, member, search } = await connect();
  await site.close();
  await until(() => [guest.closes, member.closes, search.members]).toEqual([1, 1, []]);
  expect(search.signaling).not.toBe('connected');
});

test('a guest is limited to one handshake per second, and closing its old wire does not affect the new one', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { connect, served } = await start();
  const { search, host, member } = await connect();
  const early = new End(search.dial(host));
  await until(() => early.closes).toBe(1);
  vi.advanceTimersByTime(1000);
  const later = new End(search.dial(host));
  await until(() => [member.closes, served.length]).toEqual([1, 2]);
  served[1]?.wire.send('welcome');
  await until(() => later.texts).toEqual(['welcome']);
});

test('a member serves 100 guests on one address within the rate limit of a server without a relay', async () => {
  const { site, connect } = await start({ relay: false });
  const pairs = await Promise.all(Array.from({ length: 100 }, () => connect()));
  // These are more messages than the server allows at once.
  for (const { member } of pairs) for (const text of 'abcd') member.wire.send(text);
  await until(() => pairs.every(({ guest }) => guest.texts.join('') === 'abcd')).toBe(true);
  expect(site.health().refused).toEqual({});
});

describe('a guest that breaks the rules', () => {
  const latin1 = (...parts: Iterable<number>[]): string =>
    Buffer.from(parts.flatMap((part) => [...part])).toString('latin1');
  let count = 0;

  /** Joins without the library, and does a valid handshake. */
  async function shakeHands({ site, guestKeys }: Awaited<ReturnType<typeof start>>, host: string) {
    const peer = await joinRoom(site, `guest-0123456789-${count++}`, { room: roomOf(guestKeys.address) });
    const send = (type: number, body: Uint8Array): void => peer.sendFrame(host, latin1([type, 0], body));
    const { sending } = await initiate(
      crypto.subtle,
      prologueOf('test'),
      publicKeyOf(guestKeys.address),
      await createKeyPair(crypto),
      Uint8Array.of(3),
      async (message) => {
        send(PayloadType.open, message);
        return new Uint8Array(Buffer.from((await peer.nextOf('frame')).payload.slice(2), 'latin1'));
      },
    );
    return { peer, send, seal: (record: string) => sending.run('encrypt', new TextEncoder().encode(record)) };
  }

  test.each([
    ['sending a WebRTC signal before it is admitted', 'sv=0'],
    ['switching to a data channel that does not exist', 'm'],
    ['a record of an unknown kind', 'x'],
    ['a message that is too long', `t${'x'.repeat(MAX_WIRE_CHARS + 1)}`],
    ['a replayed record', null],
  ])('is disconnected for %s', async (_, record) => {
    const world = await start();
    const { send, seal } = await shakeHands(world, (await world.connect()).host.id);
    const hello = await seal('thello');
    for (const body of [hello, record === null ? hello : await seal(record), await seal('tafter')])
      send(PayloadType.more, body);
    await until(() => world.served[1]).toMatchObject({ texts: ['hello'], closes: 1 });
  });

  test('evicts only the oldest wire that has not been admitted', async () => {
    const world = await start(null);
    const admitted = await world.connect();
    const oldest = await world.connect();
    const younger = await world.connect();
    await admitted.member.wire.admit();
    const nameOf = (peer: string): string => `tabraft/${roomOf(world.guestKeys.address)}/${peer}`;
    const channel = new BroadcastChannel(nameOf(admitted.host.id));
    onTestFinished(() => channel.close());
    // A member cannot tell a repeated opening from a new one.
    const opening = await new Promise<Uint8Array>((resolve) => {
      void createKeyPair(crypto).then((keys) =>
        initiate(
          crypto.subtle,
          prologueOf('test'),
          publicKeyOf(world.guestKeys.address),
          keys,
          new Uint8Array(),
          (message) => new Promise(() => resolve(message)),
        ),
      );
    });
    for (let at = 1; at < MAX_STRANGERS; at += 1) {
      held.set(nameOf(`guest-${at}`), new Promise(() => undefined));
      channel.postMessage([`guest-${at}`, Uint8Array.of(PayloadType.open, 0, ...opening)]);
    }
    await until(() => world.served.length).toBe(MAX_STRANGERS + 2);
    expect([admitted, oldest, younger].map(({ member }) => member.closes)).toEqual([0, 1, 0]);
  });

  test('harms no other wire, whatever it sends', async () => {
    const world = await start();
    const { guest, member, host } = await world.connect();
    const step = fc.oneof(
      fc.record({ raw: fc.uint8Array({ maxLength: 300 }) }),
      fc.record({ type: fc.nat(3), body: fc.uint8Array({ maxLength: 300, size: 'max' }) }),
      fc.record({ record: fc.tuple(fc.constantFrom('t', 't', 's', 'm', ''), fc.string({ unit: 'binary' })) }),
    );
    const property = fc.asyncProperty(fc.array(step), fc.boolean(), async (steps, isAdmitted) => {
      const { peer, send, seal } = await shakeHands(world, host.id);
      const end = world.served.at(-1);
      if (isAdmitted) await end?.wire.admit();
      const texts: string[] = [];
      for (const each of steps) {
        if ('raw' in each) peer.sendFrame(host.id, latin1(each.raw));
        else if ('body' in each) send(each.type, each.body);
        else {
          const record = each.record.join('');
          if (record.startsWith('t')) texts.push(record.slice(1));
          send(PayloadType.more, await seal(record));
        }
      }
      peer.socket.close();
      await until(() => end?.closes).toBe(1);
      expect(end?.texts).toEqual(texts.slice(0, end?.texts.length));
    });
    await fc.assert(property, { seed: 1, numRuns: 60 });
    guest.wire.send('still here');
    await until(() => member).toMatchObject({ texts: ['still here'], closes: 0 });
  });
});
