import { beforeEach, describe, expect, it, vi } from 'vitest';
import { OWN_CAPABILITIES, type LocalMessage } from '../../../../../src/tab/mesh/messages/messages.ts';
import { Topics } from '../../../../../src/tab/supervisor/topics.ts';
import { memberOf, MeshPages, pageOf, type MeshPage } from '../../../../support/mesh-pages.ts';

// The decisions of the mesh, on the simulator's sockets and connections. tests/browser/mesh.test.ts uses the real one.

let web: MeshPages;
beforeEach(async () => {
  web = await MeshPages.create();
});

const NOTE = { type: 'note' };

async function connected(options = {}): Promise<[MeshPage, MeshPage]> {
  const pages: [MeshPage, MeshPage] = [web.open('a', options), web.open('b', options)];
  await web.pass(200);
  return pages;
}

/** The pauses between these times, in tenths of a second. */
const pausesOf = (times: readonly number[]): number[] =>
  times.slice(1).map((time, at) => Math.round((time - (times[at] ?? 0)) / 100));
const attemptsOf = ({ connections }: MeshPage): number[] => connections.map(({ createdAt }) => createdAt);

describe('two pages that the server lists', () => {
  it('connect once, exchange hellos, and keep that connection', async () => {
    const [a, b] = await connected();
    expect([a.peers, b.peers]).toEqual([{ b: 'direct' }, { a: 'direct' }]);
    await web.pass(40_000);
    expect(web.connections.map(({ owner, isClosed }) => [owner, isClosed])).toEqual([
      ['b', false],
      ['a', false],
    ]);
    expect(a.greetings).toEqual(['b connects', 'b runs member-b']);
    expect([...a.links]).toEqual([[b.linkTo(a), OWN_CAPABILITIES]]);
    expect(a.mesh.peers()).toEqual([
      {
        page: pageOf('b'),
        memberId: memberOf('b'),
        state: 'connected',
        isTooOld: false,
        failures: 0,
        expectsPath: false,
        link: { id: b.linkTo(a), channel: 'worker', path: 'direct' },
        isLocal: false,
        permission: null,
        ice: { own: ['host'], other: ['host'], errors: [], problem: null },
      },
    ]);
    expect([a.mesh.connectedPages(), a.mesh.listedMembers()]).toEqual([[pageOf('b')], [memberOf('b')]]);
    expect([a.refused, b.refused]).toEqual([[], []]);
  });

  it('exchange small and large messages, and send none to an unknown page', async () => {
    const [a, b] = await connected();
    const messages = [NOTE, { ...NOTE, text: 'x'.repeat(100_000) }];
    expect(messages.map((message) => a.mesh.send(pageOf('b'), message))).toEqual([true, true]);
    expect([a.mesh.send(pageOf('z'), NOTE), a.mesh.hasGreeted(pageOf('z'))]).toEqual([false, false]);
    await web.pass(10);
    expect(b.messages).toEqual(messages.map((message) => ({ from: 'a', message, link: b.linkTo(a) })));
    expect(a.mesh.hasGreeted(pageOf('b'))).toBe(true);
  });

  describe('buffer lossy messages sent before the hello', () => {
    async function connecting(): Promise<[MeshPage, MeshPage, (body: unknown) => void]> {
      web.hasPath = () => false;
      const [a, b] = await connected();
      const topics = new Topics(
        () => a.mesh,
        () => undefined,
      );
      expect(a.peers).toEqual({ b: 'connecting' });
      return [a, b, (body) => topics.broadcast('channel', body, true)];
    }

    async function connect(a: MeshPage): Promise<void> {
      web.hasPath = () => true;
      web.connections[0]?.open();
      await web.pass(200);
      expect(a.peers).toEqual({ b: 'direct' });
    }

    it('and deliver them once, before later ones', async () => {
      const [a, b, send] = await connecting();
      [1, 2].forEach(send);
      await connect(a);
      send(3);
      await web.pass(100);
      expect(b.topics).toEqual([1, 2, 3]);
    });

    it('and keep only the newest 64 KB', async () => {
      const [a, b, send] = await connecting();
      const bodies = Array.from('abcde', (letter) => letter.repeat(20_000));
      bodies.forEach(send);
      await connect(a);
      expect(b.topics).toEqual(bodies.slice(2));
    });
  });

  it('reject a large message while the buffer is full', async () => {
    const [a, b] = await connected();
    Object.defineProperty(a.endTo(b).control, 'bufferedAmount', { value: 8 * 1024 * 1024 - 50_000 });
    const sent = [40_000, 60_000].map((length) =>
      a.mesh.send(pageOf('b'), { ...NOTE, text: 'x'.repeat(length) }),
    );
    expect([sent, a.refused]).toEqual([[true, false], [expect.stringMatching(/^size: .*too slow/)]]);
  });

  it('report a malformed message, and a message that the receiver does not recognise', async () => {
    const [a, b] = await connected();
    a.endTo(b).control.send('no JSON');
    a.endTo(b).control.send(new Uint8Array(1));
    a.mesh.send(pageOf('b'), { type: 'news', isLater: true });
    await web.pass(20);
    expect(b.refused).toEqual([`control: a control message of ${pageOf('a')} does not parse`]);
    expect(a.refused).toEqual([expect.stringMatching(/^release: .*“news”/)]);
  });

  it('reject a signaling message that is not encrypted with their secret', async () => {
    const a = web.open('a');
    await web.pass(50);
    web.socketOf('a')?.tell({ type: 'relayed', from: pageOf('z'), payload: 'A'.repeat(60) });
    await web.pass(50);
    expect([a.refused, a.peers]).toEqual([[`signal: a signal from ${pageOf('z')} is forged or damaged`], {}]);
  });

  it('connect only if both want the connection', async () => {
    const isWanted = (page: string): boolean => page === pageOf('b');
    const a = web.open('a', { isWanted });
    for (const name of 'bc') web.open(name);
    await web.pass(200);
    expect(a.peers).toEqual({ b: 'direct' });
  });

  it('wait for fresh ICE servers', async () => {
    const renewer = { isFresh: false, offer: vi.fn(), renew: vi.fn(() => Promise.resolve()) };
    web.open('a');
    const b = web.open('b', { renewer });
    await web.pass(1000);
    expect([b.peers, web.connections, renewer.renew.mock.calls.length > 0]).toEqual([
      { a: 'connecting' },
      [],
      true,
    ]);
    renewer.isFresh = true;
    await web.pass(300);
    expect(b.peers).toEqual({ a: 'direct' });
  });
});

describe('a page and its link are removed', () => {
  it.each([
    ['once the page has closed', (_: MeshPage, b: MeshPage) => b.mesh.close()],
    ['permanently once the page is dismissed', (a: MeshPage) => a.mesh.dismiss(pageOf('b'))],
  ])('%s', async (_, end) => {
    const [a, b] = await connected();
    end(a, b);
    await web.pass(20_000);
    expect([a.peers, a.links.size, a.mesh.listedMembers(), a.mesh.knownPeers()]).toEqual([{}, 0, [], []]);
    expect(a.connections.map(({ isClosed }) => isClosed)).toEqual([true]);
  });

  it('once its member sends a hello from another page', async () => {
    const [a, b] = await connected();
    web.hasPath = (from, to) => from !== 'b' && to !== 'b';
    b.mesh.close();
    await web.pass(100);
    expect(a.peers).toEqual({ b: 'direct' });
    web.open('c', { memberId: memberOf('b') });
    await web.pass(200);
    expect([a.peers, a.links.size]).toEqual([{ c: 'direct' }, 1]);
  });

  it('once it closes in this browser, even if it reconnected after another page claimed its member', async () => {
    const [a, b] = await connected({ browser: 'one' });
    web.open('c', { memberId: memberOf('b') });
    await web.pass(10_000);
    expect(a.peers).toEqual({ b: 'direct', c: 'direct' });
    b.end();
    await web.pass(200);
    expect([a.peers, a.links.size]).toEqual([{ c: 'direct' }, 1]);
    expect(a.connections.filter(({ isClosed }) => !isClosed)).toHaveLength(1);
  });

  it('if the server no longer lists it after a restart', async () => {
    web.hasPath = () => false;
    const [a, b] = await connected();
    expect([a.peers, a.mesh.listedMembers()]).toEqual([{ b: 'connecting' }, [null]]);
    web.stopServer();
    b.mesh.close();
    web.startServer();
    await web.pass(1000);
    expect([a.peers, a.links.size]).toEqual([{}, 0]);
    // It does not count as gone while it may still wait to rejoin.
    await web.pass(4000);
    expect(a.mesh.listedMembers()).toEqual([null]);
    await web.pass(500);
    expect(a.mesh.listedMembers()).toEqual([]);
  });
});

it('a closed mesh leaves no timer, connection, link, socket or channel', async () => {
  const pages = [web.open('a'), web.open('b'), web.open('c', { browser: 'a' })];
  web.hasPath = (from, to) => from !== 'c' && to !== 'c';
  await web.pass(3000);
  for (const { mesh } of pages) mesh.close();
  await web.pass(300);
  expect([web.timers, web.links.sockets.size, web.connections.filter(({ isClosed }) => !isClosed)]).toEqual([
    0,
    0,
    [],
  ]);
  expect(pages.map(({ links, mesh }) => [links.size, mesh.peers()])).toEqual([
    [0, []],
    [0, []],
    [0, []],
  ]);
  expect(web.browserOf('a').broadcasts.get(`tabraft/${web.keys.clusterId}/pages`)?.size).toBe(0);
  expect(() => pages[0]?.mesh.createCarried(true, 1000)).toThrow('has left its cluster');
});

describe('without a network path', () => {
  it('a connection attempt times out after 15 seconds, and the next success clears the failures', async () => {
    web.hasPath = () => false;
    const [, b] = await connected();
    await web.pass(14_500);
    expect([b.peers, b.connections.length]).toEqual([{ a: 'connecting' }, 1]);
    await web.pass(500);
    expect([b.peers, b.mesh.peers()[0]?.failures, b.links.size]).toEqual([{ a: 'failed' }, 1, 0]);
    web.hasPath = () => true;
    await web.pass(1000);
    expect([b.peers, b.mesh.peers()[0]?.failures]).toEqual([{ a: 'direct' }, 0]);
  });

  it('the pause between attempts doubles up to ten seconds', async () => {
    web.hasInterface = false;
    const [a, b] = await connected();
    // The other page would ask for further attempts.
    web.isRelayed = (from) => from !== pageOf('a');
    await web.pass(14_000);
    // An attempt without a candidate ends after 2.5 seconds.
    expect(pausesOf(attemptsOf(b))).toEqual([25 + 10, 25 + 20]);
    await web.pass(40_000);
    expect(pausesOf(attemptsOf(b)).slice(2)).toEqual([25 + 40, 25 + 80, 25 + 100, 25 + 100]);
    expect(a.peers).toEqual({ b: 'failed' });
  });

  it('a page reports why its browser cannot create a connection', async () => {
    web.refusal = 'too many';
    const [, b] = await connected();
    expect([b.refused, b.peers]).toEqual([
      ['connection: the browser cannot create it: too many'],
      { a: 'failed' },
    ]);
  });

  it('a page attempts eight connections at a time, and starts the others if those are slow', async () => {
    web.hasPath = () => false;
    const isWanted = (page: string): boolean => page === pageOf('z');
    for (const name of 'abcdefghij') web.open(name, { isWanted });
    const z = web.open('z', { isWanted: () => true });
    await web.pass(1500);
    expect(z.connections).toHaveLength(8);
    await web.pass(2000);
    expect(new Set(z.connections.map(({ other }) => other?.owner)).size).toBe(10);
  });

  it('a connection attempt waits while the browser prompts for local network access', async () => {
    web.permission = Object.assign(new EventTarget(), { state: 'prompt' });
    web.hasPath = () => false;
    const [a, b] = await connected();
    await web.pass(60_000);
    expect([b.mesh.peers()[0]?.permission, b.peers, b.connections.length]).toEqual([
      'prompt',
      { a: 'connecting' },
      1,
    ]);
    web.permission.state = 'granted';
    web.permission.dispatchEvent(new Event('change'));
    await web.pass(4000);
    expect(b.mesh.peers()[0]?.permission).toBe('granted');
    web.hasPath = () => true;
    b.endTo(a).open();
    await web.pass(10_000);
    expect([b.mesh.peers()[0]?.permission, b.peers, b.connections.length]).toEqual([
      null,
      { a: 'direct' },
      1,
    ]);
  });
});

describe('a connection is replaced', () => {
  it.each([0, 1])('once the worker of page %i has closed its link', async (at) => {
    const [a, b] = await connected();
    const link = a.linkTo(b);
    [a, b][at]?.mesh.onLink({ type: 'closed', link: 'another' });
    expect(a.linkTo(b)).toBe(link);
    [a, b][at]?.mesh.onLink({ type: 'closed', link });
    await web.pass(100);
    expect([a.peers, b.peers]).toEqual([{ b: 'connecting' }, { a: 'connecting' }]);
    await web.pass(600);
    expect([[...a.links.keys()], a.linkTo(b) === link]).toEqual([[b.linkTo(a)], false]);
  });

  it('after ten seconds if its channel was lost on the way to the worker', async () => {
    const a = web.open('a');
    const b = web.open('b');
    a.takesChannels = false;
    await web.pass(9900);
    const link = a.linkTo(b);
    a.takesChannels = true;
    await web.pass(300);
    expect(a.peers).toEqual({ b: 'failed' });
    await web.pass(15_000);
    expect([a.linkTo(b) === link, a.connections.length]).toEqual([false, 2]);
  });

  it.each(['a', 'b'] as const)(
    'soon after its fallback has closed, if page %s has lost its channel',
    async (name) => {
      const pages = { a: web.open('a', { browser: 'one' }), b: web.open('b', { browser: 'one' }) };
      const page = pages[name];
      page.takesChannels = false;
      await web.pass(1500);
      const lost = pages.a.linkTo(pages.b);
      expect(pages.a.peers).toEqual({ b: 'direct' });
      page.takesChannels = true;
      await web.pass(2000);
      expect(pages.a.linkTo(pages.b)).not.toBe(lost);
      expect([...page.links.keys()]).not.toContain(lost);
    },
  );

  it('even if only the non-dialling page has lost it', async () => {
    const [a, b] = await connected();
    web.hasPath = () => false;
    a.endTo(b).setIceState('failed');
    await web.pass(100);
    web.hasPath = () => true;
    await web.pass(2100);
    expect([[...b.links.keys()], b.connections.map(({ isClosed }) => isClosed)]).toEqual([
      [a.linkTo(b)],
      [true, false],
    ]);
  });

  it('even if it closes first and the server no longer lists the other page', async () => {
    const [a, b] = await connected();
    const first = b.endTo(a);
    await web.pass(1000);
    web.hasPath = () => false;
    first.setIceState('disconnected');
    b.mesh.onLink({ type: 'silent', link: b.linkTo(a) });
    await web.pass(100);
    a.mesh.leaveRoom();
    await web.pass(50);
    first.setIceState('failed');
    await web.pass(50);
    web.hasPath = () => true;
    b.connections.at(-1)?.open();
    await web.pass(50);
    expect([a.peers, b.peers, b.connections.length]).toEqual([{ b: 'direct' }, { a: 'direct' }, 2]);
  });

  it('after a dial request, and a page sends at most eight such requests at a time', async () => {
    web.isRelayed = () => false;
    for (const name of 'bcdefghijk') web.open(name, { isWanted: () => false });
    web.open('a', { isWanted: () => true });
    await web.pass(2500);
    expect(web.sent.filter(({ type }) => type === 'relay')).toHaveLength(8);
  });

  const SIGNS = {
    ice: (page: MeshPage, other: MeshPage) => page.endTo(other).setIceState('disconnected'),
    recovered: (page: MeshPage, other: MeshPage) => page.endTo(other).setIceState('connected'),
    online: () => web.comeOnline(),
    silent: (page: MeshPage, other: MeshPage) =>
      page.mesh.onLink({ type: 'silent', link: page.linkTo(other) }),
  };

  it.each<[(keyof typeof SIGNS)[], boolean]>([
    [['ice', 'silent'], true],
    [['online', 'silent'], true],
    [['ice'], false],
    [['online'], false],
    [['silent'], false],
    [['silent', 'ice'], false],
    [['ice', 'recovered', 'silent'], false],
    [['online', 'ice', 'recovered', 'silent'], false],
  ])('or kept after the events %j (replaced: %s)', async (signs, isReplaced) => {
    const [a, b] = await connected();
    for (const [page, other] of [
      [a, b],
      [b, a],
    ] as const) {
      await web.pass(3000);
      const link = page.linkTo(other);
      page.probed.length = 0;
      for (const sign of signs) {
        SIGNS[sign](page, other);
        await web.pass(0);
      }
      await web.pass(200);
      expect(page.linkTo(other) !== link).toBe(isReplaced);
      expect(page.probed).toEqual(
        signs.filter((sign) => sign === 'ice' || sign === 'online').map(() => link),
      );
      expect([...page.links.keys()]).toEqual([other.linkTo(page)]);
    }
  });

  it('only once it is a second old, because earlier failure events concern the previous connection', async () => {
    const [a, b] = await connected();
    SIGNS.ice(b, a);
    SIGNS.silent(b, a);
    await web.pass(200);
    expect(b.connections).toHaveLength(1);
  });
});

describe('two pages in the same browser', () => {
  it('link locally if there is no server, and detect at once when the other closes', async () => {
    const options = { browser: 'one', signalingUrl: null };
    const [a, b] = await connected(options);
    web.open('c', { signalingUrl: null });
    const onGone = vi.fn();
    a.mesh.whenGone(pageOf('b'), onGone);
    expect(a.mesh.send(pageOf('b'), NOTE)).toBe(true);
    await web.pass(40_000);
    expect([a.peers, b.peers, web.connections]).toEqual([{ b: 'local' }, { a: 'local' }, []]);
    expect([[...a.links], b.messages]).toEqual([
      [[b.linkTo(a), OWN_CAPABILITIES]],
      [{ from: 'a', message: NOTE, link: b.linkTo(a) }],
    ]);
    expect(a.mesh.knownPeers()).toEqual([{ page: pageOf('b'), memberId: memberOf('b'), isLocal: true }]);
    expect([a.greetings, onGone.mock.calls.length]).toEqual([['b connects', 'b runs member-b'], 0]);
    b.mesh.close();
    await web.pass(10);
    expect([a.peers, a.links.size, onGone.mock.calls.length]).toEqual([{}, 0, 1]);
  });

  it('leave no rejection unhandled if the browser aborts their locks, as WebKit does for a cached page', async () => {
    const onUnhandled = vi.fn();
    process.once('unhandledRejection', onUnhandled);
    const request = vi.fn(() => Promise.reject(new DOMException('The page is going away.', 'AbortError')));
    // A plain function, because a mock handles the promises that it returns.
    web
      .open('a', { web: () => ({ withLock: async () => await request() }) })
      .mesh.whenGone(pageOf('b'), () => undefined);
    await web.pass(10);
    process.off('unhandledRejection', onUnhandled);
    expect([request.mock.calls.length, onUnhandled.mock.calls]).toEqual([2, []]);
  });

  it.each(['ab', 'ba'])('link at once if they open in the order %s', async (names) => {
    const pages = [];
    for (const name of names) {
      pages.push(web.open(name, { browser: 'one', signalingUrl: null }));
      await web.pass(30);
    }
    expect(pages.flatMap(({ peers }) => Object.values(peers))).toEqual(['local', 'local']);
  });

  it('let the dialling page open the link', async () => {
    const openers: string[] = [];
    const channel = web.broadcastIn('one');
    channel.onmessage = ({ data }: MessageEvent<LocalMessage>) => {
      if (data.type === 'open') openers.push(data.from);
    };
    web.hasInterface = false;
    await connected({ browser: 'one' });
    await web.pass(5000);
    expect(openers).toEqual([pageOf('b')]);
  });

  it('wait 15 seconds for a busy page before they request another link', async () => {
    let requests = 0;
    const channel = web.broadcastIn('one');
    channel.onmessage = ({ data }: MessageEvent<LocalMessage>) => {
      if (data.type === 'open') requests += 1;
    };
    const busy = web.webOf('a', 'one');
    void busy.withLock(`tabraft/page/${pageOf('a')}`, undefined, () => new Promise(() => undefined));
    web.open('b', { browser: 'one', signalingUrl: null });
    await web.pass(100);
    channel.postMessage({ type: 'here', from: pageOf('a'), to: null });
    await web.pass(14_000);
    expect(requests).toBe(1);
    await web.pass(14_000);
    expect(requests).toBe(2);
  });

  it('keep only their links to the voters if the browser has 30 pages', async () => {
    web.hasWebRtc = false;
    const names = Array.from({ length: 30 }, (_, at) => `p${at}`);
    const voters = names.slice(0, 3);
    const pages = names.map((name) => web.open(name, { browser: 'one', signalingUrl: null }));
    const members = names.map((name) => {
      return {
        id: memberOf(name),
        kind: voters.includes(name) ? 'voter' : 'learner',
        reachable: true,
      } as const;
    });
    for (const { mesh } of pages) mesh.setMembers(members, { isFull: false, parent: null, isRefused: false });
    await web.pass(25_000);
    for (const { name, mesh } of pages) {
      const linked = voters.includes(name) ? names.filter((other) => other !== name) : voters;
      expect(mesh.connectedPages().sort()).toEqual(linked.map(pageOf).sort());
      expect(mesh.knownPeers()).toHaveLength(29);
    }
  });

  it('link locally if the browser has no WebRTC', async () => {
    web.hasWebRtc = false;
    const [a, b] = await connected({ browser: 'one' });
    await web.pass(1000);
    expect([a.peers, a.refused, b.refused]).toEqual([{ b: 'local' }, [], []]);
  });

  it('link locally at once, and retry WebRTC every 15 seconds', async () => {
    web.hasInterface = false;
    const [a, b] = await connected({ browser: 'one' });
    expect([a.peers, b.peers]).toEqual([{ b: 'local' }, { a: 'local' }]);
    await web.pass(13_000);
    web.hasInterface = true;
    await web.pass(15_000);
    expect([a.peers, b.peers]).toEqual([{ b: 'direct' }, { a: 'direct' }]);
    expect([[...a.links.keys()], [...b.links.keys()]]).toEqual([[b.linkTo(a)], [a.linkTo(b)]]);
  });

  it('drop a local link at both ends once a worker has closed it, and open another', async () => {
    const [a, b] = await connected({ browser: 'one', signalingUrl: null });
    const link = a.linkTo(b);
    a.mesh.onLink({ type: 'closed', link });
    await web.pass(20);
    expect([a.links.size, b.links.size]).toEqual([0, 0]);
    await web.pass(20_000);
    expect([b.peers, a.linkTo(b) === link]).toEqual([{ a: 'local' }, false]);
  });

  it('ignore messages for a third page or an earlier link, and report malformed ones', async () => {
    const [a, b] = await connected({ browser: 'one', signalingUrl: null });
    const channel = web.broadcastIn('one');
    const envelope = { from: pageOf('b'), to: pageOf('a'), link: pageOf('earlier') };
    channel.postMessage({ ...envelope, type: 'control', text: JSON.stringify(NOTE) });
    channel.postMessage({ ...envelope, type: 'close' });
    channel.postMessage({ ...envelope, type: 'nonsense' });
    await web.pass(20);
    expect([a.peers, a.messages, b.refused]).toEqual([{ b: 'local' }, [], []]);
    expect(a.refused).toEqual(['local: a message within this browser does not parse']);
  });
});

describe('while the server is down', () => {
  it('a third page relays the signaling messages for a new connection', async () => {
    const [a, b] = await connected();
    const c = web.open('c');
    await web.pass(200);
    web.stopServer();
    const link = a.linkTo(b);
    a.mesh.onLink({ type: 'closed', link });
    await web.pass(1000);
    expect([a.peers, a.linkTo(b) === link, c.messages]).toEqual([{ b: 'direct', c: 'direct' }, false, []]);
  });

  it('a new page reaches other devices through another page in its browser', async () => {
    const [a] = await connected();
    web.stopServer();
    const c = web.open('c', { browser: 'b' });
    await web.pass(1000);
    expect([a.peers, c.peers['a']]).toEqual([{ b: 'direct', c: 'direct' }, 'direct']);
  });

  it('a page relays only messages that come directly from their original sender', async () => {
    const [a, b] = await connected();
    const c = web.open('c');
    await web.pass(200);
    for (const from of 'az')
      a.mesh.send(pageOf('b'), { type: 'relay', from: pageOf(from), to: pageOf('c'), payload: 'AAAA' });
    await web.pass(50);
    expect([b.refused, c.refused]).toEqual([
      [],
      [`signal: a signal from ${pageOf('a')} is forged or damaged`],
    ]);
  });
});

describe('in a large cluster', () => {
  const NAMES = 'abcdefghijk';
  const PLACE = { isFull: false, parent: null, isRefused: false };

  /** Only `a` votes. The others have closed the connections that they do not need. */
  async function large(): Promise<[MeshPage, MeshPage, MeshPage, (unheard: string) => void]> {
    const pages = Array.from(NAMES, (name) => web.open(name));
    const setUnheard = (unheard: string): void => {
      const members = Array.from(NAMES, (name) => ({
        id: memberOf(name),
        kind: name === 'a' ? ('voter' as const) : ('learner' as const),
        reachable: name !== unheard,
      }));
      for (const { mesh } of pages) mesh.setMembers(members, PLACE);
    };
    setUnheard('');
    await web.pass(40_000);
    return [...(pages.slice(0, 3) as [MeshPage, MeshPage, MeshPage]), setUnheard];
  }

  it('learners are linked only to the voter, which passes on their messages', async () => {
    const [a, b, c] = await large();
    expect([a.mesh.connectedPages().length, b.mesh.connectedPages()]).toEqual([10, [pageOf('a')]]);
    expect(b.mesh.peers().map(({ page }) => page)).toEqual([pageOf('a')]);
    expect(b.mesh.knownPeers().toSorted((one, other) => one.page.localeCompare(other.page))).toEqual(
      Array.from(NAMES.replace('b', ''), (name) => ({
        page: pageOf(name),
        memberId: memberOf(name),
        isLocal: false,
      })),
    );
    expect(b.mesh.send(pageOf('c'), NOTE)).toBe(true);
    b.mesh.send(pageOf('a'), {
      type: 'forward',
      from: pageOf('d'),
      to: pageOf('c'),
      message: { type: 'forged' },
    });
    a.mesh.send(pageOf('c'), {
      type: 'forward',
      from: pageOf('z'),
      to: pageOf('c'),
      message: { type: 'stranger' },
    });
    await web.pass(20);
    expect([a.messages, c.messages]).toEqual([[], [{ from: 'b', message: NOTE, link: null }]]);
  });

  it('a learner relays no signal to a page that it reaches only through the voter', async () => {
    const [a, , c] = await large();
    a.mesh.send(pageOf('b'), { type: 'relay', from: pageOf('a'), to: pageOf('c'), payload: 'AAAA' });
    await web.pass(50);
    expect([c.messages, c.refused]).toEqual([[], []]);
  });

  it('a learner knows which members the voter can reach, and does not route via an unreachable voter', async () => {
    const [, b, c, setUnheard] = await large();
    const heard = (): boolean[] => Array.from('acdz', (name) => b.mesh.isHeardByOthers(memberOf(name)));
    expect(heard()).toEqual([false, true, true, false]);
    setUnheard('d');
    await web.pass(1100);
    expect(heard()).toEqual([false, true, false, false]);
    c.mesh.close();
    await web.pass(1100);
    expect([heard(), b.mesh.send(pageOf('c'), NOTE)]).toEqual([[false, false, false, false], false]);
    setUnheard('a');
    expect([b.mesh.send(pageOf('e'), NOTE), b.mesh.knownPeers().length]).toEqual([false, 1]);
  });
});

describe('the socket to the server', () => {
  const lost = (detail: string, refusal: string | null = null): object => ({
    state: 'lost',
    detail,
    refusal,
  });
  const NO_RESPONSE = 'ws://signaling.test does not answer';

  it('reconnects with exponential backoff, and at once when the device is back online', async () => {
    web.stopServer();
    const a = web.open('a');
    await web.pass(13_000);
    expect([pausesOf(web.dials), a.signaling.at(-1)]).toEqual([[3, 5, 10, 20, 40, 40], lost(NO_RESPONSE)]);
    web.startServer();
    web.comeOnline();
    await web.pass(20);
    expect(a.signaling.at(-1)).toEqual({ state: 'connected' });
    web.comeOnline();
    expect(web.dials).toHaveLength(8);
    web.stopServer();
    await web.pass(300);
    expect(web.dials).toHaveLength(9);
  });

  it('reconnects at once without reporting an outage if it drops, unless it has just opened', async () => {
    const a = web.open('a');
    await web.pass(6000);
    for (const state of ['connecting', 'lost']) {
      a.signaling.length = 0;
      web.socketOf('a')?.end();
      await web.pass(50);
      expect(a.signaling.map((each) => each.state)).toEqual(
        state === 'lost' ? [state] : [state, 'connected'],
      );
    }
  });

  it.each([
    ['open', 100, 1],
    ['still opening', 0, 1],
    ['closed', 100, 2],
  ])('can be created in advance, and passed in when it is %s', async (state, forMs, dials) => {
    const socket = web.webOf('a').openSocket('ws://signaling.test');
    await web.pass(forMs);
    if (state === 'closed') socket.close();
    const a = web.open('a', { socket });
    await web.pass(50);
    expect([a.signaling, web.dials.length]).toEqual([[{ state: 'connected' }], dials]);
  });

  it('waits longer for a pong over a slow network', async () => {
    web.browserOf('a').extraDelayMs = 3000;
    const a = web.open('a');
    await web.pass(30_000);
    web.browserOf('a').extraDelayMs = 7000;
    await web.pass(60_000);
    expect(a.signaling).toEqual([{ state: 'connected' }]);
  });

  it('times out after ten seconds without a response to its join', async () => {
    web.isServerSilent = true;
    const a = web.open('a');
    await web.pass(9900);
    expect(a.signaling).toEqual([]);
    await web.pass(200);
    expect(a.signaling).toEqual([lost(NO_RESPONSE)]);
  });

  it('pings every ten seconds, and times out five seconds after an unanswered ping', async () => {
    const a = web.open('a');
    await web.pass(25_000);
    web.isServerSilent = true;
    await web.pass(9900);
    expect(a.signaling).toEqual([{ state: 'connected' }]);
    await web.pass(300);
    expect(a.signaling.slice(1)).toEqual([lost('the server has stopped answering')]);
    expect(web.sent.map(({ type }) => type)).toEqual(['join', 'ping', 'ping', 'ping']);
  });

  it('is checked within two seconds after ICE reports a disconnection', async () => {
    const [a, b] = await connected();
    web.isServerSilent = true;
    a.endTo(b).setIceState('disconnected');
    await web.pass(1600);
    expect([a, b].map(({ signaling }) => signaling.at(-1)?.state)).toEqual(['lost', 'connected']);
  });

  it.each([
    ['room-full', 'full'],
    ['too-many-rooms', 'other'],
    ['shutting-down', null],
  ] as const)('reports the rejection %s of its join, and joins later', async (code, rejection) => {
    web.joinRefusal = { type: 'refused', code, reason: 'why' };
    const a = web.open('a');
    await web.pass(100);
    expect([a.signaling, a.refused]).toEqual([[lost('why', rejection)], ['signaling: why']]);
    web.joinRefusal = null;
    await web.pass(300);
    web.stopServer();
    await web.pass(20);
    expect(a.signaling.slice(1)).toEqual([{ state: 'connected' }, lost(NO_RESPONSE)]);
  });

  it('stays open after other rejections and unknown messages, and reports only the serious ones', async () => {
    const a = web.open('a');
    await web.pass(50);
    const socket = web.socketOf('a');
    for (const code of ['no-such-peer', 'unknown-type', 'rate-limited'] as const)
      socket?.tell({ type: 'refused', code, reason: code });
    for (const text of ['{"type":"later"}', 'no JSON']) socket?.tell(text);
    await web.pass(50);
    expect([a.refused, a.signaling]).toEqual([
      ['signaling: rate-limited', 'signaling: not JSON'],
      [{ state: 'connected' }],
    ]);
  });

  it('can leave the room permanently while peer connections stay open', async () => {
    const [a, b] = await connected();
    a.mesh.leaveRoom();
    await web.pass(20_000);
    web.comeOnline();
    expect([b.peers, b.mesh.listedMembers(), web.dials.length]).toEqual([{ a: 'direct' }, [], 2]);
    expect(web.sent).toContainEqual({ type: 'leave' });
  });
});
