import { createDecipheriv, createECDH, hkdfSync } from 'node:crypto';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { Mesh } from '../../../../../src/tab/mesh/mesh.ts';
import { sealBytes, unsealBytes } from '../../../../../src/tab/net/secret.ts';
import { MeshPages, pageOf, type MeshPage } from '../../../../support/mesh-pages.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease } from '../../../../support/release-tabs.ts';

// A server that records, and later obtains the cluster's secret. Page `b` opens the circuit, and page `a` answers.

const OPEN = 0;
const ANSWER = 1;
const SEALED = 2;
const ONE_WAY_MS = 100;
/** The first record of each end. It is a constant, which asks for an ack. */
const PROOF = '\x80';
const NOTHING = Buffer.alloc(0);
const NONCE = Buffer.alloc(16, 7);

let web: MeshPages;
/** The shares as the server delivered them. */
let delivered: Uint8Array[];
beforeEach(async () => {
  web = await MeshPages.create();
  web.hasRelay = true;
  web.hasPath = () => false;
  delivered = [];
  relay();
});

const isShare = ([type]: Uint8Array): boolean => type === OPEN || type === ANSWER;
const sharesSent = (type: number): Buffer[] =>
  web.payloads
    .filter(({ payload }) => payload[0] === type)
    .map(({ payload }) => Buffer.from(payload.slice(1)));

function open(name: string, meshClass?: typeof Mesh): MeshPage {
  return web.open(name, { code: { comparesCopies: true, ...(meshClass && { meshClass }) } });
}

interface Tampering {
  readonly opening?: (share: Buffer) => Uint8Array;
  readonly answer?: (share: Buffer, opening: Buffer) => Uint8Array;
}

function relay({ opening, answer }: Tampering = {}): void {
  web.links.server.forward = (from, to, sent) => {
    let share: Uint8Array = sent.slice(1);
    if (sent[0] === OPEN) share = opening?.(Buffer.from(share)) ?? share;
    if (sent[0] === ANSWER) share = answer?.(Buffer.from(share), sharesSent(OPEN).at(-1) ?? NOTHING) ?? share;
    if (isShare(sent)) delivered.push(share);
    web.time.after(ONE_WAY_MS, () => to.pass(from, Buffer.concat([sent.slice(0, 1), share])));
  };
}

function decrypt(key: Uint8Array, number: number, sealed: Uint8Array): string[] {
  const iv = Buffer.alloc(12);
  iv.writeDoubleBE(number);
  const decipher = createDecipheriv('aes-256-gcm', key, iv).setAuthTag(sealed.slice(-16));
  try {
    return [Buffer.concat([decipher.update(sealed.slice(0, -16)), decipher.final()]).toString('latin1')];
  } catch {
    return [];
  }
}

/** Returns the records that decrypt with the cluster's secret, any two recorded shares, and `shared`. */
function readRecording(shared: Uint8Array = NOTHING): string[] {
  const material = Buffer.concat([Buffer.from(web.keys.secret, 'base64url'), shared]);
  const shares = [...sharesSent(OPEN), ...sharesSent(ANSWER), ...delivered];
  const salts = new Set(
    shares.flatMap((one) => shares.map((other) => Buffer.concat([one, other]).toString('hex'))),
  );
  const counts = new Map<string, number>();
  return web.payloads.flatMap(({ from, to, payload }) => {
    if (isShare(payload)) counts.set(from, 0);
    if (payload[0] !== SEALED) return [];
    const number = counts.get(from) ?? 0;
    counts.set(from, number + 1);
    const info = `tabraft 1 circuit ${web.keys.clusterId} ${from} ${to}`;
    return [...salts].flatMap((salt) => {
      const key = hkdfSync('sha256', material, Buffer.from(salt, 'hex'), info, 32);
      return decrypt(new Uint8Array(key), number, payload.slice(1));
    });
  });
}

/** Sends a message and a frame each way, and checks that they arrive. */
async function talk(a: MeshPage, b: MeshPage): Promise<void> {
  expect([a.peers, b.peers]).toEqual([{ b: 'server' }, { a: 'server' }]);
  const before = [a, b].map(({ messages, frames }) => [messages.length + 1, frames.length + 1]);
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    from.mesh.send(to.mesh.self, { type: 'note', text: 'private note' });
    from.carriers.get(from.linkTo(to))?.send(new TextEncoder().encode('private frame'));
  }
  await web.pass(2 * ONE_WAY_MS);
  expect([a, b].map(({ messages, frames }) => [messages.length, frames.length])).toEqual(before);
}

/** Returns after how many one-way trips each page is connected, and has the other's capabilities. */
async function countTrips(a: MeshPage, b: MeshPage): Promise<Record<string, number>> {
  const trips: Record<string, number> = {};
  await web.pass(ONE_WAY_MS / 2);
  for (let trip = 1; trip <= 6; trip += 1) {
    await web.pass(ONE_WAY_MS);
    for (const { name, mesh, links } of [a, b]) {
      if (mesh.connectedPages().length > 0) trips[`${name} connects`] ??= trip;
      if ([...links.values()].some(Boolean)) trips[`${name} is greeted`] ??= trip;
    }
  }
  return trips;
}

const TRIPS = { 'b connects': 2, 'b is greeted': 2, 'a connects': 3, 'a is greeted': 3 };

describe('two pages of this release', () => {
  it('send nothing that a recording and the secret decrypt', async () => {
    const a = open('a');
    const b = open('b');
    await web.pass(1000);
    await talk(a, b);
    expect(readRecording()).toEqual([]);
  });

  it('connect in one and a half round trips', async () => {
    expect(await countTrips(open('a'), open('b'))).toEqual(TRIPS);
  });

  it('generate a key for each circuit, which cannot be exported', async () => {
    const pairs: CryptoKeyPair[] = [];
    const watched = (subtle: SubtleCrypto): SubtleCrypto => {
      const generateKey = async (...given: Parameters<SubtleCrypto['generateKey']>) => {
        pairs.push((await subtle.generateKey(...given)) as CryptoKeyPair);
        return pairs.at(-1);
      };
      return new Proxy(subtle, {
        get: (_, name) => (name === 'generateKey' ? generateKey : (Reflect.get(subtle, name) as unknown)),
      });
    };
    open('a');
    web.open('b', { web: ({ crypto }) => ({ crypto: { ...crypto, subtle: watched(crypto.subtle) } }) });
    await web.pass(1000);
    web.socketOf('b')?.pass(pageOf('a'), NOTHING);
    await web.pass(2000);
    expect(pairs.map(({ privateKey }) => privateKey.extractable)).toEqual([false, false]);
  });
});

describe('a server cannot make two pages of this release connect without ephemeral keys', () => {
  const flipped = (share: Buffer): Uint8Array => share.map((byte, at) => (at === 20 ? byte ^ 1 : byte));
  const first = (share: Buffer): Uint8Array => share.subarray(0, NONCE.length);

  async function expectRecovery(a: MeshPage, b: MeshPage): Promise<void> {
    relay();
    await web.time.until(() => a.mesh.connectedPages().length > 0 && a.greetings.length > 0, 20_000);
    await web.pass(2 * ONE_WAY_MS);
    await talk(a, b);
    expect(readRecording().filter((record) => record !== PROOF)).toEqual([]);
  }

  it.each<[string, Tampering]>([
    ['shortens the opening to a nonce', { opening: first }],
    ['shortens the answer to a nonce', { answer: first }],
    ['shortens both shares to nonces', { opening: first, answer: first }],
    ['keeps the ends of the salt', { opening: first, answer: (share) => share.subarray(-NONCE.length) }],
    ['removes both shares', { opening: () => NOTHING, answer: () => NOTHING }],
    ['alters the opening', { opening: flipped }],
    ['alters the answer', { answer: flipped }],
    ['returns the opening as the answer', { answer: (_, opening) => opening }],
    [
      'pads both shares so that the salts are equal',
      { opening: (share) => Buffer.concat([share, NONCE]), answer: (share) => Buffer.concat([NONCE, share]) },
    ],
  ])('if it %s', async (_, tampering) => {
    relay(tampering);
    const a = open('a');
    const b = open('b');
    await web.pass(2000);
    expect([a.greetings, b.greetings, sharesSent(ANSWER).length > 1]).toEqual([[], [], true]);
    await expectRecovery(a, b);
  });

  it.each([15, 17])('if it passes off %i bytes as a nonce', async (length) => {
    relay({ opening: () => Buffer.alloc(length), answer: () => Buffer.alloc(length) });
    open('a');
    open('b');
    await web.pass(1000);
    expect([readRecording(), web.payloads.some(({ payload }) => payload[0] === SEALED)]).toEqual([[], true]);
  });

  it('if it presents a sealed signal as the opening', async () => {
    const envelope = { from: pageOf('b'), to: pageOf('a') };
    const signal = await sealBytes(web.keys, envelope, new TextEncoder().encode('{"type":"dial-me"}'));
    relay({ opening: () => signal });
    const a = open('a');
    const b = open('b');
    await web.pass(2000);
    expect([a.greetings, b.greetings]).toEqual([[], []]);
    await expectRecovery(a, b);
  });

  it.each<[string, (opening: Buffer, answer: Buffer) => Tampering]>([
    ['opening', (opening) => ({ opening: () => opening })],
    ['answer', (_, answer) => ({ answer: () => answer })],
    ['opening and answer', (opening, answer) => ({ opening: () => opening, answer: () => answer })],
  ])('if it replays an earlier %s', async (_, replay) => {
    const a = open('a');
    const b = open('b');
    await web.pass(1000);
    relay(replay(sharesSent(OPEN)[0] ?? NOTHING, sharesSent(ANSWER)[0] ?? NOTHING));
    web.socketOf('b')?.pass(pageOf('a'), NOTHING);
    await web.pass(2000);
    expect([a.mesh.connectedPages(), b.mesh.connectedPages(), a.greetings.length]).toEqual([[], [], 2]);
    await expectRecovery(a, b);
  });

  it.each([0, 1, 2, 3, 4, 5])('if it delivers payload %i after the next circuit has begun', async (late) => {
    const forward = web.links.server.forward.bind(web.links.server);
    let count = 0;
    let deliverLate: (() => void) | null = null;
    web.links.server.forward = (...given) => {
      if (count++ === late) {
        deliverLate = () => forward(...given);
        return;
      }
      forward(...given);
      if (given[2][0] !== OPEN) return;
      deliverLate?.();
      deliverLate = null;
    };
    const a = open('a');
    const b = open('b');
    await web.pass(20_000);
    expect([deliverLate, sharesSent(OPEN).length > 1]).toEqual([null, true]);
    await expectRecovery(a, b);
  });

  it('if openings arrive at once, and at both pages', async () => {
    const a = open('a');
    const b = open('b');
    await web.pass(ONE_WAY_MS / 2);
    for (const share of [NONCE, ...sharesSent(OPEN), NONCE]) {
      web.socketOf('a')?.pass(pageOf('b'), Buffer.concat([Buffer.of(OPEN), share]));
      web.socketOf('b')?.pass(pageOf('a'), Buffer.concat([Buffer.of(OPEN), share]));
    }
    delivered.push(NONCE);
    await web.pass(2000);
    await expectRecovery(a, b);
  });
});

describe('a page sends its greeting early', () => {
  /** Opens a circuit to page `a` with the test's own key, and returns the records that this key decrypts. */
  async function readWithOwnKey(toShare: (key: Uint8Array<ArrayBuffer>) => Promise<Uint8Array>) {
    const own = createECDH('prime256v1');
    const share = await toShare(new Uint8Array(own.generateKeys()));
    relay({ opening: () => share });
    open('a');
    open('b');
    await web.pass(3 * ONE_WAY_MS);
    const [answer = NOTHING] = sharesSent(ANSWER);
    const envelope = { from: pageOf('a'), to: pageOf('b') };
    const key = await unsealBytes(web.keys, envelope, new Uint8Array(answer));
    return [own.computeSecret(key ?? NOTHING), NOTHING, Buffer.alloc(32)].flatMap((shared) =>
      readRecording(shared),
    );
  }

  it('to the author of a sealed key', async () => {
    const envelope = { from: pageOf('b'), to: pageOf('a') };
    const records = await readWithOwnKey((key) => sealBytes(web.keys, envelope, key));
    expect(records).toEqual([PROOF, expect.stringContaining('member-a')]);
  });

  it('but not to a server that substitutes its own key, and obtains the secret later', async () => {
    expect(await readWithOwnKey((key) => Promise.resolve(key))).toEqual([]);
  });

  it('and starts no link to its worker in response to a nonce', async () => {
    relay({ opening: () => NONCE });
    const a = open('a');
    open('b');
    await web.pass(3 * ONE_WAY_MS);
    expect([readRecording(), a.carriers.size]).toEqual([[PROOF], 0]);
  });
});

describe.skipIf(!hasReleases())('with release 2.0.0', () => {
  let OldMesh: typeof Mesh;
  beforeAll(async () => {
    OldMesh = (await loadRelease('2.0.0')).Mesh;
  }, 120_000);

  it.each([
    ['both pages', 'ab', TRIPS],
    ['the page that answers', 'a', TRIPS],
    ['the page that opens', 'b', { ...TRIPS, 'b is greeted': 4 }],
  ])('in %s, a circuit works, and a recording and the secret decrypt it', async (_, old, trips) => {
    const openOne = (name: string): MeshPage => open(name, old.includes(name) ? OldMesh : undefined);
    const a = openOne('a');
    const b = openOne('b');
    expect(await countTrips(a, b)).toEqual(trips);
    await talk(a, b);
    expect(readRecording().filter((record) => record.includes('private'))).toHaveLength(4);
  });
});
