import { createHash } from 'node:crypto';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { IceServers } from '../../../../../src/tab/webrtc/ice-servers.ts';
import type { MeshWeb } from '../../../../../src/tab/webrtc/mesh-web.ts';
import { OWN_CAPABILITIES } from '../../../../../src/tab/mesh/messages/messages.ts';
import { Neighbourhood } from '../../../../../src/tab/mesh/topology/neighbourhood.ts';
import { missingPermission } from '../../../../../src/tab/webrtc/network-permission.ts';
import { deriveKeys } from '../../../../../src/tab/net/secret.ts';
import { sleep } from '../../../../../src/shared/base/clock.ts';
import { MeshPages, pageOf, type MeshPage } from '../../../../support/mesh-pages.ts';

// Paths through the signaling server, on the simulator's sockets and connections. The page with the later letter dials.

let web: MeshPages;
beforeEach(async () => {
  web = await MeshPages.create();
  web.hasRelay = true;
  web.hasPath = () => false;
});

const KIB = 1024;
const note = (number: number) => ({ type: 'note', number });
const numbersAt = ({ messages }: MeshPage): unknown[] =>
  messages.map(({ message }) => Reflect.get(message, 'number') as unknown);
const upTo = (count: number): number[] => Array.from({ length: count }, (_, number) => number);

async function relayed(): Promise<[MeshPage, MeshPage]> {
  const a = web.open('a');
  const b = web.open('b');
  await web.pass(1400);
  expect([a.peers, b.peers]).toEqual([{ b: 'server' }, { a: 'server' }]);
  return [a, b];
}

function sendFrame(from: MeshPage, to: MeshPage, frame: Uint8Array<ArrayBuffer>): boolean {
  return from.carriers.get(from.linkTo(to))?.send(frame) === true;
}

/** The server takes this long to pass each payload on. */
function delayRelay(delayMs: number): void {
  web.links.server.forward = (from, to, payload) => web.time.after(delayMs, () => to.pass(from, payload));
}

describe('a large state gives WebRTC a head start', () => {
  const open = (name: string, large: string) => web.open(name, { hasLargeState: () => name === large });

  it.each(['a', 'b'])('in %s, so nothing crosses the server if WebRTC connects', async (large) => {
    web.hasPath = () => true;
    web.browserOf('a').iceDelayMs = 900;
    const a = open('a', large);
    const b = open('b', large);
    await web.pass(800);
    expect([a.peers, b.peers]).toEqual([{ b: 'connecting' }, { a: 'connecting' }]);
    await web.pass(20_000);
    expect([a.peers, a.greetings.length, a.links.size, b.links.size]).toEqual([{ b: 'direct' }, 2, 1, 1]);
  });

  it.each(['a', 'b'])('in %s, after which a circuit opens', async (large) => {
    const a = open('a', large);
    open('b', large);
    await web.pass(1150);
    expect(a.peers).toEqual({ b: 'connecting' });
    await web.pass(150);
    expect(a.peers).toEqual({ b: 'server' });
  });
});

describe('WebRTC is the preferred path', () => {
  it('so pages stop using the server soon after it connects', async () => {
    web.hasPath = () => true;
    const a = web.open('a');
    web.open('b');
    await web.pass(3000);
    const { length } = web.payloads;
    await web.pass(20_000);
    expect([a.peers, a.links.size, web.payloads.length]).toEqual([{ b: 'direct' }, 1, length]);
  });

  it('but a relay circuit opens at once, and carries hellos, messages and frames', async () => {
    const a = web.open('a');
    const b = web.open('b');
    await web.pass(50);
    expect(b.mesh.peers()[0]?.link).toEqual({ id: b.linkTo(a), channel: 'relay', path: 'server' });
    expect([a.greetings, a.links.get(a.linkTo(b))]).toEqual([
      ['b connects', 'b runs member-b'],
      OWN_CAPABILITIES,
    ]);
    const large = { type: 'note', text: '€'.repeat(100_000) };
    const frame = new Uint8Array(createHash('shake128', { outputLength: 64 * KIB }).digest());
    expect([a.mesh.send(pageOf('b'), large), sendFrame(a, b, frame)]).toEqual([true, true]);
    await web.pass(200);
    expect([b.messages, b.frames]).toEqual([[{ from: 'a', message: large, link: b.linkTo(a) }], [frame]]);
    expect(Math.max(...web.payloads.map(({ payload }) => payload.length))).toBeLessThan(64 * KIB + 100);
  });

  it('and is retried every 30 seconds while the relay circuit stays open', async () => {
    const [a, b] = await relayed();
    const link = a.linkTo(b);
    await web.pass(70_000);
    expect([a.linkTo(b), b.connections.length, a.refused, b.refused]).toEqual([link, 3, [], []]);
  });

  it('and replaces the relay circuit without a gap, message loss or reordering', async () => {
    const [a, b] = await relayed();
    const circuit = a.linkTo(b);
    delayRelay(300);
    web.hasPath = () => true;
    for (const number of upTo(10)) {
      if (number === 5) b.endTo(a).open();
      a.mesh.send(pageOf('b'), note(number));
      await web.pass(20);
    }
    expect([a.peers, b.peers]).toEqual([{ b: 'direct' }, { a: 'direct' }]);
    await web.pass(400);
    expect([numbersAt(b), [...a.links.keys()].toSorted()]).toEqual([
      upTo(10),
      [circuit, a.linkTo(b)].toSorted(),
    ]);
    await web.pass(2000);
    expect([[...a.links.keys()], [...b.links.keys()]]).toEqual([[b.linkTo(a)], [a.linkTo(b)]]);
    const sent = web.payloads.length;
    await web.pass(20_000);
    expect(web.payloads).toHaveLength(sent);
  });

  it('and takes over lossy messages queued by the circuit’s flow control', async () => {
    const [a, b] = await relayed();
    delayRelay(300);
    const bodies = upTo(30).map((number) => String(number).repeat(500));
    for (const body of bodies)
      a.mesh.send(pageOf('b'), { type: 'topic', topic: 'channel', body, lossy: true });
    await web.pass(20);
    web.hasPath = () => true;
    b.endTo(a).open();
    await web.pass(3000);
    expect(b.topics).toEqual(bodies);
  });

  it('and is kept if it connects while a relay circuit is opening', async () => {
    delayRelay(300);
    const a = web.open('a');
    const b = web.open('b');
    await web.pass(700);
    web.hasPath = () => true;
    b.endTo(a).open();
    await web.pass(5000);
    expect([a.peers, b.peers, a.links.size, b.links.size, web.connections.length]).toEqual([
      { b: 'direct' },
      { a: 'direct' },
      1,
      1,
      2,
    ]);
  });
});

describe('a relay circuit', () => {
  /** Three pages whose direct paths have just gone silent. */
  async function cutOff(): Promise<[MeshPage, MeshPage, MeshPage]> {
    web.hasPath = () => true;
    const pages: [MeshPage, MeshPage, MeshPage] = [web.open('a'), web.open('b'), web.open('c')];
    await web.pass(3000);
    web.hasPath = () => false;
    return pages;
  }

  function doubtAll({ connections, mesh }: MeshPage): void {
    for (const end of connections.slice(0, 2)) end.setIceState('disconnected');
    for (const { link } of mesh.peers()) mesh.onLink({ type: 'silent', link: link?.id ?? '' });
  }

  it('opens to each page once both ends suspect that their connection has failed', async () => {
    const [a, b, c] = await cutOff();
    doubtAll(c);
    await web.pass(1500);
    expect(c.peers).toEqual({ a: 'direct', b: 'direct' });
    // The page that dials tries again by itself.
    web.isRelayed = () => false;
    for (const page of [a, b]) doubtAll(page);
    await web.pass(3000);
    expect([a, b, c].flatMap(({ peers }) => Object.values(peers))).toEqual(Array(6).fill('server'));
    expect(c.connections.slice(0, 2).map(({ isClosed }) => isClosed)).toEqual([true, true]);
  });

  it('opens if the connection fails while it is being replaced', async () => {
    const [a, , c] = await cutOff();
    const ends = [a.endTo(c), c.endTo(a)];
    ends[0]?.setIceState('failed');
    await web.pass(4000);
    expect([c.peers['a'], c.connections.length]).toEqual(['direct', 3]);
    ends[1]?.setIceState('failed');
    await web.pass(1400);
    expect(c.peers['a']).toBe('server');
  });

  it('opens at once in browsers without WebRTC', async () => {
    web.hasWebRtc = false;
    const a = web.open('a');
    web.open('b');
    await web.pass(200);
    expect([a.peers, a.refused]).toEqual([{ b: 'server' }, []]);
  });

  it('opens while a test blocks the direct path, and closes when the path is restored', async () => {
    web.hasPath = () => true;
    const a = web.open('a');
    const b = web.open('b');
    const c = web.open('c');
    await web.pass(200);
    a.mesh.blockDirect((page) => page === pageOf('c'));
    c.mesh.blockDirect((page) => page === pageOf('a'));
    await web.pass(1000);
    expect([a.peers, b.peers]).toEqual([
      { b: 'direct', c: 'server' },
      { a: 'direct', c: 'direct' },
    ]);
    for (const { mesh } of [a, c]) mesh.blockDirect(() => false);
    await web.pass(200);
    expect(a.peers).toEqual({ b: 'direct', c: 'direct' });
  });

  it('is soon replaced by a direct path if the dialling page is unblocked first', async () => {
    web.hasPath = () => true;
    const a = web.open('a');
    const b = web.open('b');
    for (const { mesh } of [a, b]) mesh.blockDirect(() => true);
    await web.pass(1000);
    for (const { mesh } of [b, a]) {
      mesh.blockDirect(() => false);
      await web.pass(100);
    }
    await web.pass(2200);
    expect(a.peers).toEqual({ b: 'direct' });
  });

  it('reopens after a server restart', async () => {
    const [a, b] = await relayed();
    web.stopServer();
    await web.pass(50);
    expect([a.mesh.connectedPages(), b.mesh.connectedPages()]).toEqual([[], []]);
    web.startServer();
    await web.pass(400);
    expect([a.peers, b.peers]).toEqual([{ b: 'server' }, { a: 'server' }]);
  });

  it('reopens even if only the non-dialling page needs it', async () => {
    const [a, b] = await relayed();
    const needs = vi
      .spyOn(Neighbourhood.prototype, 'needs')
      .mockImplementation((page) => page === pageOf('b'));
    onTestFinished(() => needs.mockRestore());
    web.stopServer();
    await web.pass(1000);
    web.startServer();
    await web.pass(3500);
    expect([a.peers, b.peers]).toEqual([{ b: 'server' }, { a: 'server' }]);
  });

  it('opens to pages queued for a WebRTC attempt, without cancelling that attempt', async () => {
    const isWanted = (page: string): boolean => page === pageOf('z');
    for (const name of 'abcdefghij') web.open(name, { isWanted });
    const z = web.open('z', { isWanted: () => true });
    await web.pass(1400);
    expect([z.mesh.connectedPages().length, z.connections.length]).toEqual([10, 8]);
    await web.pass(2000);
    expect(new Set(z.connections.map(({ other }) => other?.owner)).size).toBe(10);
  });

  it('opens only once, even if the other page asks to be dialled meanwhile', async () => {
    web.isRelayed = (from) => from === pageOf('a');
    delayRelay(1500);
    const a = web.open('a');
    web.open('b');
    await web.pass(4600);
    expect([a.peers, web.payloads.filter(({ payload }) => payload[0] === 0).length]).toEqual([
      { b: 'server' },
      1,
    ]);
  });

  it('opens only once, even if the WebRTC attempt fails meanwhile', async () => {
    web.hasInterface = false;
    delayRelay(1500);
    web.open('a');
    const b = web.open('b');
    await web.pass(3400);
    expect([b.peers, b.mesh.peers()[0]?.failures]).toEqual([{ a: 'server' }, 1]);
  });

  it('still introduces other pages after a WebRTC attempt has failed', async () => {
    web.hasPath = (from, to) => from !== 'a' && to !== 'a';
    const a = web.open('a');
    web.open('b');
    const c = web.open('c', { relay: false });
    await web.pass(1400);
    c.mesh.leaveRoom();
    await web.pass(16_000);
    expect(Object.keys(a.peers)).toEqual(['b', 'c']);
  });

  it('never opens between pages in the same browser', async () => {
    const a = web.open('a');
    web.open('b', { browser: 'a' });
    await web.pass(1400);
    expect([a.peers, web.payloads]).toEqual([{ b: 'local' }, []]);
  });

  it.each(['a', 'b'])(
    'is replaced by a local link once page %s announces that it is in the same browser',
    async (late) => {
      const lateLocks = (own: MeshWeb): Partial<MeshWeb> => ({
        withLock: (...given) => sleep(own.clock, 3000).then(() => own.withLock(...given)),
      });
      const open = (name: string): MeshPage =>
        web.open(name, { browser: 'one', ...(name === late && { web: lateLocks }) });
      const early = open(late === 'a' ? 'b' : 'a');
      await web.pass(100);
      const pages = [early, open(late)];
      const paths = (): unknown[] => pages.flatMap(({ peers }) => Object.values(peers));
      await web.pass(2500);
      expect(paths()).toEqual(['server', 'server']);
      await web.pass(1000);
      expect(paths()).toEqual(['local', 'local']);
      const { length } = web.payloads;
      await web.pass(40_000);
      expect([paths(), web.payloads.length]).toEqual([['local', 'local'], length]);
    },
  );

  it.each([
    ['the server has no relay', false, true, true],
    ['the initiating page has no relay support', true, true, false],
    ['the receiving page has no relay support', true, false, true],
  ])('never opens if %s', async (_, ofServer, ofA, ofB) => {
    web.hasRelay = ofServer;
    const a = web.open('a', { relay: ofA });
    const b = web.open('b', { relay: ofB });
    await web.pass(40_000);
    expect([a.greetings, b.greetings, a.refused, b.refused]).toEqual([[], [], [], []]);
    expect(web.payloads.filter(({ from }) => from === pageOf('a'))).toEqual([]);
    // The page that dials learns from the server that the other one takes no circuit, and backs off.
    expect(web.payloads.length).toBeLessThanOrEqual(ofServer && ofB ? 9 : 0);
  });

  it('is retried within a second if the other page has refused it', async () => {
    const forward = web.links.server.forward.bind(web.links.server);
    web.links.server.forward = () => web.socketOf('b')?.pass(pageOf('a'), new Uint8Array());
    const a = web.open('a');
    web.open('b');
    await web.pass(100);
    web.links.server.forward = forward;
    await web.pass(1100);
    expect(a.peers).toEqual({ b: 'server' });
  });

  it('never opens to a page that knows the room but not the secret', async () => {
    const keys = { ...(await deriveKeys('B'.repeat(21) + 'A')), clusterId: web.keys.clusterId };
    const pages = [web.open('a'), web.open('b', { keys }), web.open('c')];
    await web.pass(5000);
    expect(pages.map(({ mesh }) => mesh.connectedPages())).toEqual([[pageOf('c')], [], [pageOf('a')]]);
    expect(pages[1]?.greetings).toEqual([]);
  });
});

describe('the server', () => {
  it('never sees plaintext, or the same payload twice', async () => {
    const [a, b] = await relayed();
    const secret = 'the same secret text';
    for (const [from, to] of [
      [a, b],
      [a, b],
      [b, a],
    ] as const) {
      from.mesh.send(to.mesh.self, { type: 'note', secret });
      sendFrame(from, to, new TextEncoder().encode(secret));
    }
    await web.pass(50);
    expect([b.messages.length, b.frames.length]).toEqual([2, 2]);
    const seen = web.payloads.map(({ payload }) => Buffer.from(payload).toString('latin1'));
    expect(seen.filter((text) => /secret|member|hello/.test(text))).toEqual([]);
    expect(new Set(seen).size).toBe(seen.length);
  });

  type Delivery = [to: string, payload: Uint8Array, from?: string];
  const flip = (payload: Uint8Array, at: number): Uint8Array =>
    payload.map((byte, place) => (place === at ? byte ^ 1 : byte));
  const toB = (...payloads: Uint8Array[]): Delivery[] => payloads.map((payload) => ['b', payload]);
  /** How many messages arrive, and what the server makes of the payloads with the messages 2 and 3 from `a` to `b`. */
  const TRICKS: Record<string, [arrived: number, (two: Uint8Array, three: Uint8Array) => Delivery[]]> = {
    drops: [2, (_, three) => toB(three)],
    repeats: [3, (two, three) => toB(two, two, three)],
    reorders: [2, (two, three) => toB(three, two)],
    'alters the text of': [2, (two, three) => toB(flip(two, 5), three)],
    'alters the type of': [2, (two, three) => toB(flip(two, 0), three)],
    shortens: [2, (two) => toB(two.subarray(0, 3))],
    'sends back': [2, (two) => [['a', two, 'b']]],
    misdirects: [2, (two, three) => [['c', two], ...toB(three)]],
    'names another sender for': [2, (two, three) => [['b', two, 'c'], ...toB(three)]],
  };

  it.each(Object.entries(TRICKS))(
    '%s a payload: the circuit closes, and another one opens',
    async (_, [arrived, trick]) => {
      const pages = [web.open('a'), web.open('b'), web.open('c')] as const;
      const [a, b, c] = pages;
      await web.pass(3000);
      const link = b.linkTo(a);
      for (const number of [0, 1]) a.mesh.send(pageOf('b'), note(number));
      await web.pass(50);
      const forward = web.links.server.forward.bind(web.links.server);
      const kept: Uint8Array[] = [];
      web.links.server.forward = (_from, _to, payload) => void kept.push(payload);
      for (const number of [2, 3]) a.mesh.send(pageOf('b'), note(number));
      await web.pass(10);
      web.links.server.forward = forward;
      expect(kept).toHaveLength(2);
      for (const [to, payload, from = 'a'] of trick(...(kept as [Uint8Array, Uint8Array])))
        web.socketOf(to)?.pass(pageOf(from), payload);
      await web.pass(100);
      expect([b.links.has(link), a.mesh.connectedPages().includes(pageOf('b'))]).toEqual([false, false]);
      await web.pass(1000);
      expect([numbersAt(b), a.messages, c.messages]).toEqual([upTo(arrived), [], []]);
      expect(pages.map(({ peers, refused }) => [Object.values(peers), refused])).toEqual(
        pages.map(() => [['server', 'server'], []]),
      );
    },
  );

  it('cannot replay an earlier circuit', async () => {
    const [a, b] = await relayed();
    b.mesh.send(pageOf('a'), note(0));
    await web.pass(50);
    const recording = web.payloads.filter(({ to }) => to === pageOf('a'));
    web.links.server.forward = () => undefined;
    for (const { from, payload } of recording) web.socketOf('a')?.pass(from, payload);
    await web.pass(100);
    expect([numbersAt(a), a.greetings.length, a.mesh.connectedPages()]).toEqual([[0], 2, []]);
  });

  it('cannot replace a direct path by replaying a circuit handshake', async () => {
    const [a, b] = await relayed();
    const [opening] = web.payloads;
    web.hasPath = () => true;
    b.endTo(a).open();
    await web.pass(3000);
    const sent = web.payloads.length;
    web.socketOf('a')?.pass(pageOf('b'), opening?.payload ?? new Uint8Array());
    await web.pass(100);
    const responses = web.payloads.slice(sent).map(({ payload }) => payload.length);
    expect([a.peers, b.peers, responses]).toEqual([{ b: 'direct' }, { a: 'direct' }, [0]]);
  });

  it('causes both ends to close within 15 seconds if it stops forwarding in one direction', async () => {
    const [a, b] = await relayed();
    const links = [a.linkTo(b), b.linkTo(a)] as const;
    web.links.server.forward = (from, to, payload) => from === pageOf('a') && to.pass(from, payload);
    await web.pass(13_000);
    expect([a.links.has(links[0]), b.links.has(links[1])]).toEqual([true, true]);
    await web.pass(1100);
    expect([a.links.has(links[0]), b.links.has(links[1])]).toEqual([false, false]);
  });

  it('reports a rate limit to the page, and the circuit stays open', async () => {
    const [a] = await relayed();
    web.socketOf('a')?.tell({ type: 'refused', code: 'relay-room-rate', reason: 'so many bytes' });
    await web.pass(10);
    expect([a.refused, a.peers]).toEqual([['relay-room-rate: so many bytes'], { b: 'server' }]);
  });
});

describe('the credit window', () => {
  const frames = upTo(200).map((number) => new Uint8Array(16 * KIB).fill(number));
  const bytesFrom = (name: string): number =>
    web.payloads.reduce((sum, { from, payload }) => sum + (from === pageOf(name) ? payload.length : 0), 0);

  it('holds back frames for a page that does not read, and notifies the worker', async () => {
    const [a, b] = await relayed();
    const held: (() => void)[] = [];
    const forward = web.links.server.forward.bind(web.links.server);
    web.links.server.forward = (...given) => void held.push(() => forward(...given));
    for (const frame of frames) sendFrame(a, b, frame);
    await web.pass(1000);
    expect(bytesFrom('a')).toBeLessThan(50 * KIB);
    expect(a.carriers.get(a.linkTo(b))?.bufferedBytes).toBe(198 * 16 * KIB);
    web.links.server.forward = forward;
    for (const pass of held) pass();
    await web.pass(1000);
    expect([b.frames.map(([first]) => first), a.carriers.get(a.linkTo(b))?.bufferedBytes]).toEqual([
      upTo(200),
      0,
    ]);
  });

  it('returns credit for many small frames', async () => {
    const [a, b] = await relayed();
    for (let sent = 0; sent < 400; sent += 1) sendFrame(a, b, new Uint8Array(200));
    await web.pass(200);
    expect(b.frames).toHaveLength(400);
  });

  it('grows on a high-latency path, up to 512 KiB in flight', async () => {
    delayRelay(100);
    const a = web.open('a');
    const b = web.open('b');
    await web.pass(3000);
    for (const frame of frames) sendFrame(a, b, frame);
    let mostKib = 0;
    for (let passedMs = 0; passedMs < 2200; passedMs += 20) {
      await web.pass(20);
      mostKib = Math.max(mostKib, Math.round(bytesFrom('a') / KIB) - 16 * b.frames.length);
    }
    expect(b.frames).toHaveLength(200);
    expect(Math.round(mostKib / 16)).toBe(32);
  });

  it('keeps the queue of a slow uplink short, so that messages to other pages pass', async () => {
    const a = web.open('a');
    const b = web.open('b');
    const c = web.open('c');
    await web.pass(1500);
    // 2 Mbit/s
    let freeAt = 0;
    web.links.server.forward = (from, to, payload) => {
      if (from === pageOf('a')) freeAt = Math.max(freeAt, web.time.now) + payload.length / 250;
      web.time.after(from === pageOf('a') ? freeAt - web.time.now : 0, () => to.pass(from, payload));
    };
    for (const frame of frames) sendFrame(a, b, frame);
    await web.pass(5000);
    a.mesh.send(pageOf('c'), note(0));
    await web.pass(300);
    expect([numbersAt(c), b.frames.length > 75, b.frames.length < 200]).toEqual([[0], true, true]);
  });

  it('limits the queue of control messages', async () => {
    const [a] = await relayed();
    web.links.server.forward = () => undefined;
    const message = { type: 'note', text: 'x'.repeat(16_000) };
    const sent = upTo(600).filter(() => a.mesh.send(pageOf('b'), message));
    expect(Math.round((sent.length * 16_000) / KIB / KIB)).toBe(8);
  });
});

describe('a page that leaves', () => {
  it('sends its latest goodbye message synchronously, over old and new circuits', async () => {
    const [a, b] = await relayed();
    a.mesh.setLastWords(note(0));
    a.mesh.setLastWords(note(1));
    const c = web.open('c');
    await web.pass(1400);
    expect([b.messages, c.messages]).toEqual([[], []]);
    a.mesh.leaveRoom();
    a.end();
    await web.pass(50);
    expect([numbersAt(b), numbersAt(c), b.peers, c.peers]).toEqual([
      [1],
      [1],
      { c: 'server' },
      { b: 'server' },
    ]);
  });

  it('does not send an outdated goodbye message while a newer one is being encrypted', async () => {
    const [a, b] = await relayed();
    a.mesh.setLastWords(note(0));
    await web.pass(50);
    a.mesh.setLastWords(note(1));
    a.mesh.leaveRoom();
    a.end();
    await web.pass(50);
    expect(numbersAt(b)).toEqual([]);
  });

  it('has sent only payload types that earlier releases support', async () => {
    const [a] = await relayed();
    a.mesh.setLastWords(note(0));
    await web.pass(50);
    a.mesh.leaveRoom();
    await web.pass(50);
    const types = web.payloads.flatMap(({ payload }) => payload[0] ?? []);
    expect([...new Set(types)]).toEqual([0, 1, 2, 3]);
  });

  it('leaves no timer or link, and the other page forgets it at once', async () => {
    const [a, b] = await relayed();
    a.mesh.close();
    await web.pass(50);
    expect([b.peers, b.links.size, a.links.size]).toEqual([{}, 0, 0]);
    b.mesh.close();
    await web.pass(50);
    expect(web.timers).toBe(0);
  });
});

describe('the ICE servers of the signaling server', () => {
  const TURN = { urls: 'turn:turn.test', username: '1', credential: 'first' };
  const open = (name: string, own: RTCIceServer[] | null): MeshPage => {
    const renewer = new IceServers(own, null, () => undefined);
    return web.open(name, { renewer, iceServers: renewer.list });
  };
  const usedBy = ({ connections }: MeshPage): unknown => connections.at(-1)?.configuration.iceServers;

  it('are used, with its own STUN port, and are renewed', async () => {
    web.ice = { servers: [TURN], stunPort: 3479 };
    const a = open('a', null);
    const b = open('b', null);
    await web.pass(200);
    expect([usedBy(a), usedBy(b)]).toEqual([a, b].map(() => [{ urls: 'stun:signaling.test:3479' }, TURN]));
    web.ice = { servers: [{ ...TURN, credential: 'second' }] };
    await web.pass(31_000);
    expect(usedBy(b)).toEqual([{ ...TURN, credential: 'second' }]);
  });

  it('are overridden by the page’s own list, even an empty one', async () => {
    web.ice = { servers: [TURN] };
    const a = open('a', []);
    const b = open('b', [{ urls: 'stun:own.test' }]);
    await web.pass(200);
    expect([usedBy(a), usedBy(b)]).toEqual([[], [{ urls: 'stun:own.test' }]]);
  });

  it('are reported and left out if the browser rejects them', async () => {
    web.ice = { servers: [{ urls: 'nonsense' }] };
    vi.stubGlobal('RTCPeerConnection', function () {
      throw new Error('no such scheme');
    });
    const b = open('b', null);
    await web.pass(50);
    vi.unstubAllGlobals();
    web.open('a');
    await web.pass(50);
    expect([b.refused, usedBy(b)]).toEqual([['signaling: the server’s iceServers: no such scheme'], []]);
  });
});

describe('a page reports why WebRTC does not connect', () => {
  const STUN = { urls: 'stun:ice.test' };
  const TURN = { urls: ['stun:ice.test', 'turn:ice.test'] };
  const errorOf = (errorCode: number) => ({ url: 'turn:ice.test', errorCode, errorText: 'text' });

  it.each<[string, RTCIceServer[], string[], number[]]>([
    ['no-ice-servers', [], ['host'], []],
    ['udp-blocked', [TURN], ['host'], [701]],
    ['turn-credentials', [TURN], ['host', 'srflx'], [401, 401]],
    ['turn-unreachable', [TURN], ['host', 'srflx'], []],
    ['no-path', [STUN], ['host', 'srflx', 'srflx'], []],
    ['no-path', [TURN], ['host', 'relay'], [701]],
  ])('%s', async (problem, iceServers, types, codes) => {
    web.candidateTypes = types;
    web.iceErrors = codes.map(errorOf);
    web.open('a', { iceServers });
    const b = web.open('b', { iceServers });
    await web.pass(2000);
    expect(b.mesh.peers()[0]?.ice).toBeNull();
    const errors = [...new Set(codes)].map((code) => ({ url: 'turn:ice.test', code, text: 'text' }));
    const report = { own: [...new Set(types)], other: [...new Set(types)], errors, problem };
    await web.pass(2000);
    expect(b.mesh.peers()[0]?.ice).toEqual(report);
    expect(b.refused).toEqual(codes.includes(401) ? ['turn: turn:ice.test rejects the credentials'] : []);
    // The attempt has failed.
    await web.pass(15_000);
    expect(b.mesh.peers()[0]?.ice).toEqual(report);
  });

  it.each([
    ['no-ice-servers', 'prompt', '0a1b2c3d-4e5f.local'],
    ['local-network-permission', 'denied', '0a1b2c3d-4e5f.local'],
    ['local-network-permission', 'prompt', 'fd00::1'],
  ])('%s, if the permission is `%s` and ICE does not try %s', async (problem, state, address) => {
    web.permission = Object.assign(new EventTarget(), { state });
    web.candidateAddress = address;
    const [, b] = await relayed();
    await web.pass(2000);
    expect(b.mesh.peers()[0]?.ice?.problem).toBe(problem);
  });

  it('local-network-permission, and uses the relay meanwhile', async () => {
    web.permission = Object.assign(new EventTarget(), { state: 'prompt' });
    const [, b] = await relayed();
    await web.pass(2000);
    expect(b.mesh.peers()[0]?.ice?.problem).toBe('local-network-permission');
    expect(missingPermission(b.mesh.peers())).toBeNull();
    web.stopServer();
    await web.pass(50);
    expect(missingPermission(b.mesh.peers())).toBe('prompt');
  });
});

it.each([
  ['turn', { candidateType: 'relay' }, { candidateType: 'host' }],
  ['turn', { candidateType: 'srflx' }, { candidateType: 'relay' }],
  ['turn', { candidateType: 'prflx', relayProtocol: 'tcp' }, { candidateType: 'host' }],
  ['direct', { candidateType: 'srflx' }, { candidateType: 'prflx' }],
])('a connection’s path is %s for the candidates %j and %j', async (path, own, other) => {
  web.hasPath = () => true;
  const pair = { type: 'candidate-pair', localCandidateId: 'own', remoteCandidateId: 'other' };
  const unused = { relay: { candidateType: 'relay' }, spare: { ...pair, localCandidateId: 'relay' } };
  web.stats = { own, other, ...unused, pair: { ...pair, selected: true } };
  const a = web.open('a');
  web.open('b');
  await web.pass(200);
  expect(a.peers).toEqual({ b: path });
});
