import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { CLUSTER_VERSION } from '../../src/core/common/cluster-version.ts';
import { Mesh } from '../../src/tab/mesh/mesh.ts';
import { Pairing } from '../../src/lab/real/pairing/pairing.ts';
import type { LinkHost } from '../../src/tab/mesh/remote/remote-context.ts';
import { createSecret, deriveKeys, type ClusterKeys } from '../../src/tab/net/secret.ts';
import { createId } from '../../src/shared/base/base64url.ts';
import { browserMeshWeb } from '../../src/tab/browser/mesh-web.ts';

/** Finding a path takes some seconds, and machines are slow and shared. */
const PATIENCE = { timeout: 45_000 };

/** A page of the cluster without a node. */
interface Page {
  readonly mesh: Mesh;
  readonly memberId: string;
  /** The page's end of each connection, by its link. */
  readonly ends: Map<string, RTCPeerConnection>;
  /** The links whose members the worker was told to ask for a response. */
  readonly probed: string[];
  readonly messages: object[];
  /** The sender and the body of each message of a topic. */
  readonly topics: [string, unknown][];
  /** What it rejected, by kind. */
  readonly refused: string[];
  /** What the nodes of the other pages read, by link. */
  readonly reads: Map<string, unknown>;
}

let keys: ClusterKeys;
let newest: RTCPeerConnection | null = null;

beforeEach(async () => {
  keys = await deriveKeys(createSecret());
  const Original = RTCPeerConnection;
  globalThis.RTCPeerConnection = class extends Original {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      // oxlint-disable-next-line typescript/no-this-alias -- the test looks at it later
      newest = this;
    }
  };
  onTestFinished(() => {
    globalThis.RTCPeerConnection = Original;
  });
});

function openPage(): Page {
  const page = {
    ends: new Map<string, RTCPeerConnection>(),
    probed: [] as string[],
    messages: [] as object[],
    topics: [] as [string, unknown][],
    refused: [] as string[],
    reads: new Map<string, unknown>(),
  };
  const ignore = (): void => undefined;
  const host: LinkHost = {
    addChannel: (link) => {
      if (newest !== null) page.ends.set(link, newest);
      queueMicrotask(() => mesh.onLink({ type: 'taken', link }));
      return 'worker';
    },
    addPort: () => null,
    addLocal: ignore,
    removeLink: ignore,
    setCapabilities: (link, reads) => page.reads.set(link, reads),
    probeLink: (link) => page.probed.push(link),
  };
  const options = { signalingUrl: null, reconnectMs: [250, 5000] } as const;
  const memberId = createId();
  const mesh = new Mesh(browserMeshWeb(), { keys, memberId, iceServers: [], ...options }, host, {
    onChange: ignore,
    onSignaling: ignore,
    onConnected: ignore,
    onMessage: (_page, message) => !('isLater' in message) && page.messages.push(message) > 0,
    onTopic: (from, { body }) => page.topics.push([from, body]),
    onRejected: (what) => page.refused.push(what),
  });
  onTestFinished(() => mesh.close());
  return { mesh, memberId, ...page };
}

/** Connects two pages by codes. */
async function connect(one: Page, other: Page): Promise<void> {
  const offering = new Pairing(keys, one.mesh);
  const offer = await offering.offer();
  const response = await new Pairing(keys, other.mesh).enter(offer?.text ?? '');
  if (response.kind !== 'answer') throw new Error(JSON.stringify(response));
  expect(await offering.enter(response.code.text)).toEqual({ kind: 'connected' });
  expect(await response.code.connected).toBe(true);
}

/** The WebRTC connection from one page to another. */
function endOf(page: Page, other: Page): { link: string; connection: RTCPeerConnection } {
  const { link } = page.mesh.peers().find((peer) => peer.page === other.mesh.self) ?? {};
  const connection = page.ends.get(link?.id ?? '');
  if (link === null || link === undefined || connection === undefined) throw new Error('no connection');
  return { link: link.id, connection };
}

/** What a page sees when one of the devices has moved to another network. */
function disturb(connection: RTCPeerConnection): void {
  Object.defineProperty(connection, 'iceConnectionState', { configurable: true, value: 'disconnected' });
  connection.dispatchEvent(new Event('iceconnectionstatechange'));
}

describe('a connection with network problems', () => {
  /** Two connected pages, and a third one that passes signals on. */
  async function openThree(): Promise<{ dialling: Page; dialled: Page }> {
    const relay = openPage();
    const one = openPage();
    const other = openPage();
    for (const { mesh } of [one, other])
      await vi.waitFor(() => expect(mesh.connectedPages()).toContain(relay.mesh.self), PATIENCE);
    await connect(one, other);
    const [dialling, dialled] = one.mesh.self > other.mesh.self ? [one, other] : [other, one];
    return { dialling, dialled };
  }

  test('is kept while the member responds, or while ICE gets responses', async () => {
    const { dialling, dialled } = await openThree();
    const { link, connection } = endOf(dialling, dialled);
    await sinceStarted();
    const attempts = dialling.ends.size;
    dialling.mesh.onLink({ type: 'silent', link });
    expect(dialling.ends.size).toBe(attempts);
    disturb(connection);
    expect(dialling.probed).toEqual([link]);
    expect(dialling.ends.size).toBe(attempts);
    expect(connection.connectionState).toBe('connected');
  });

  test.each([
    ['dialling', 'ICE gets no answers'],
    ['dialled', 'ICE gets no answers'],
    ['dialling', 'the network has changed'],
    ['dialled', 'the network has changed'],
  ] as const)('is replaced if the %s side sees that %s and that the member is silent', async (side, sign) => {
    const { dialling, dialled } = await openThree();
    const before = [endOf(dialling, dialled), endOf(dialled, dialling)];
    await sinceStarted();
    const [page, other] = side === 'dialling' ? [dialling, dialled] : [dialled, dialling];
    const { link, connection } = endOf(page, other);
    if (sign === 'ICE gets no answers') disturb(connection);
    else dispatchEvent(new Event('online'));
    expect(page.probed).toContain(link);
    page.mesh.onLink({ type: 'silent', link });
    await vi.waitFor(() => {
      const now = [endOf(dialling, dialled), endOf(dialled, dialling)];
      expect(now.map((end) => end.connection.connectionState)).toEqual(['connected', 'connected']);
      expect(before.map((end) => end.connection.connectionState)).toEqual(['closed', 'closed']);
    }, PATIENCE);
  });
});

/** A sign of trouble that comes within a second of a connection's start is taken for one about the connection before. */
async function sinceStarted(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, 1100));
}

test('without WebRTC, pages connect within their browser but have no path to other browsers', async () => {
  Reflect.deleteProperty(globalThis, 'RTCPeerConnection');
  // Signals between any two of them could go through the third.
  const pages = [openPage(), openPage(), openPage()];
  for (const { mesh } of pages)
    await vi.waitFor(() => expect(mesh.connectedPages()).toHaveLength(2), PATIENCE);
  for (const { mesh } of pages)
    expect(mesh.peers().map(({ link }) => link?.channel)).toEqual(['local', 'local']);
  expect(await new Pairing(keys, openPage().mesh).offer()).toBeNull();
});

test('in a large cluster, only voters stay connected to all pages, and they forward the others’ messages', async () => {
  Reflect.deleteProperty(globalThis, 'RTCPeerConnection'); // links within the browser cost less
  // One thread delivers every message to every page, so the cost is cubic. connections.test.ts simulates 30 pages.
  const pages = Array.from({ length: 14 }, openPage);
  const voters = pages.slice(0, 3);
  const learners = pages.slice(3);
  const members = pages.map(({ memberId: id }, position) => {
    return { id, kind: position < 3 ? 'voter' : 'learner', reachable: true } as const;
  });
  for (const { mesh } of pages) mesh.setMembers(members, { isFull: false, parent: null, isRefused: false });
  const idsOf = (some: readonly Page[]): string[] => some.map(({ mesh }) => mesh.self).sort();
  for (const page of pages) {
    const linked = voters.includes(page) ? pages : voters;
    const others = idsOf(linked.filter((other) => other !== page));
    await vi.waitFor(() => expect(page.mesh.connectedPages().sort()).toEqual(others), PATIENCE);
  }
  const [one, other] = learners;
  if (one === undefined || other === undefined) throw new Error('no learners');
  for (const { mesh } of pages) await vi.waitFor(() => expect(mesh.knownPeers()).toHaveLength(13), PATIENCE);
  expect(one.mesh.knownPeers()).toContainEqual({
    page: other.mesh.self,
    memberId: other.memberId,
    isLocal: true,
  });
  expect(one.mesh.isHeardByOthers(other.memberId)).toBe(true);
  const message = { type: 'of tests', text: 'x'.repeat(100_000) };
  expect(one.mesh.send(other.mesh.self, message)).toBe(true);
  await vi.waitFor(() => expect(other.messages).toEqual([message]), PATIENCE);
  // A channel's value reaches each other page once.
  for (const { mesh } of pages)
    for (const { page } of mesh.knownPeers())
      mesh.send(page, { type: 'topic', topic: 'channel', body: mesh.self, lossy: true });
  for (const page of pages) {
    const expected = idsOf(pages.filter((each) => each !== page)).map((id) => [id, id]);
    await vi.waitFor(() => expect(page.topics.toSorted()).toEqual(expected), PATIENCE);
  }
  // The voters leave together, and so do some learners. The others find each other again.
  for (const { mesh } of [...learners.splice(9), ...voters]) mesh.close();
  for (const { mesh } of learners)
    await vi.waitFor(
      () =>
        expect(mesh.connectedPages().sort()).toEqual(idsOf(learners.filter((each) => each.mesh !== mesh))),
      PATIENCE,
    );
});

test('a control message of any size arrives, and leaves the connection open', async () => {
  const one = openPage();
  const other = openPage();
  await connect(one, other);
  const message = { type: 'of tests', text: '"🙂\\'.repeat(200_000) };
  expect(one.mesh.send(other.mesh.self, message)).toBe(true);
  await vi.waitFor(() => expect(other.messages).toEqual([message]), PATIENCE);
  expect(one.reads.get(endOf(one, other).link)).toEqual({
    joins: true,
    observers: true,
    batches: true,
    level: CLUSTER_VERSION,
  });
  // One that only a later release knows is answered as such.
  one.mesh.send(other.mesh.self, { type: 'dance', isLater: true });
  await vi.waitFor(() => expect(one.refused).toEqual(['release']), PATIENCE);
  expect(other.refused).toEqual([]);
  expect(endOf(one, other).connection.connectionState).toBe('connected');
});

test('lossy messages are batched in order, and a burst drops the oldest without delaying other messages', async () => {
  const one = openPage();
  const other = openPage();
  await connect(one, other);
  await vi.waitFor(() => expect(one.mesh.peers()).toMatchObject([{ link: { channel: 'worker' } }]), PATIENCE);
  await vi.waitFor(() => expect(one.mesh.hasGreeted(other.mesh.self)).toBe(true), PATIENCE);
  const send = (body: string, lossy: boolean): boolean =>
    one.mesh.send(other.mesh.self, { type: 'topic', topic: 'test', body, lossy });
  const expectToArrive = (bodies: string[]) =>
    vi.waitFor(() => expect(other.topics.map(([, body]) => body)).toEqual(bodies), PATIENCE);
  const sends = vi.spyOn(RTCDataChannel.prototype, 'send');
  onTestFinished(() => sends.mockRestore());

  const few = ['one', 'two\nlines', 'three'];
  for (const body of few) send(body, true);
  await expectToArrive(few);
  expect(
    sends.mock.calls.flat().filter((data) => (data as unknown as string).includes('"topic"')),
  ).toHaveLength(1);

  const burst = Array.from({ length: 1000 }, (_, at) => `${at}`.padEnd(1000));
  for (const body of burst) send(body, true);
  send('urgent', false);
  await expectToArrive([...few, 'urgent', ...burst.slice(-62)]);
});
