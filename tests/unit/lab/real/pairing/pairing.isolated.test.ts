import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Connection } from '../../../../../src/tab/webrtc/connection.ts';
import type { Entered, ShownCode } from '../../../../../src/lab/model/pairing.ts';
import { toSdp } from '../../../../../src/lab/real/pairing/pairing-code.ts';
import { fragmentWithOffer } from '../../../../../src/tab/net/fragment.ts';
import { Pairing } from '../../../../../src/lab/real/pairing/pairing.ts';
import { createSecret, deriveKeys, type ClusterKeys } from '../../../../../src/tab/net/secret.ts';
import { createId } from '../../../../../src/shared/base/base64url.ts';
import { seedCrypto } from '../../../../support/seeded-crypto.ts';

let keys: ClusterKeys;
beforeEach(async () => {
  // A code's checksum has 16 bits, so a random code that is damaged can pass it.
  seedCrypto();
  keys = await deriveKeys(createSecret());
  vi.stubGlobal('RTCPeerConnection', Object);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 1_800_000_000_000 });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** A connection that opens when the test says so. */
class Carried implements Pick<Connection, 'onSignal' | 'onOpen' | 'onClose' | 'isOpen' | 'signal' | 'close'> {
  onSignal: Connection['onSignal'] = vi.fn();
  onOpen: () => void = vi.fn();
  onClose: () => void = vi.fn();
  isOpen = false;
  isClosed = false;
  signal: (data: unknown) => void = vi.fn();
  /** Resolves with the description of the other side. */
  readonly signalled = new Promise((resolve) => (this.signal = resolve));

  open(): void {
    this.isOpen = true;
    this.onOpen();
  }

  close(): void {
    this.isClosed = true;
    this.onClose();
  }
}

/** `network`: what the browser makes of a new connection. */
function device(network: 'online' | 'silent' | 'unusable' = 'online', ownKeys = keys) {
  const self = createId();
  const connections: Carried[] = [];
  const events: string[] = [];
  const pairing = new Pairing(ownKeys, {
    self,
    createCarried: (initiator) => {
      const connection = new Carried();
      connections.push(connection);
      const fingerprint = crypto.getRandomValues(new Uint8Array(32));
      const candidates = [{ kind: 'host', address: '192.0.2.1', port: 5000 }] as const;
      const sdp = toSdp(
        { fragment: `frag${connections.length}`, password: 'p'.repeat(24), fingerprint, candidates },
        initiator,
      );
      const type = initiator ? 'offer' : 'answer';
      if (network !== 'silent')
        queueMicrotask(() => connection.onSignal({ type, sdp: network === 'online' ? sdp : 'v=0' }));
      return connection as unknown as Connection;
    },
    adopt: (page) => events.push(`adopt ${page}`),
    giveUp: () => events.push('give up'),
  });
  return { self, pairing, connections, events };
}

async function offerOf({ pairing }: ReturnType<typeof device>): Promise<ShownCode> {
  return (await pairing.offer()) ?? expect.fail('no offer');
}

async function answerTo({ text }: ShownCode, { pairing }: ReturnType<typeof device>): Promise<ShownCode> {
  const entered = await pairing.enter(text);
  return entered.kind === 'answer' ? entered.code : expect.fail(JSON.stringify(entered));
}

const rejected = (problem: string): object => ({ kind: 'refused', problem });

describe('two devices', () => {
  async function exchanged() {
    const one = device();
    const other = device();
    const offer = await offerOf(one);
    const answer = await answerTo(offer, other);
    const entering: Promise<Entered> = one.pairing.enter(answer.text);
    await one.connections[0]?.signalled;
    return { one, other, offer, answer, entering };
  }

  it('connect by exchanging an offer and an answer, and do not reuse the offer', async () => {
    const { one, other, offer, answer, entering } = await exchanged();
    expect([await offerOf(one), offer.endsAtMs]).toEqual([offer, Date.now() + 600_000]);
    expect(
      await Promise.all([one, other].map(({ connections }) => connections[0]?.signalled ?? expect.fail())),
    ).toEqual([
      { type: 'answer', sdp: expect.stringContaining('a=setup:active') as unknown },
      { type: 'offer', sdp: expect.stringContaining('a=setup:actpass') as unknown },
    ]);
    for (const { connections } of [one, other]) connections[0]?.open();
    expect([await entering, await offer.connected, await answer.connected]).toEqual([
      { kind: 'connected' },
      true,
      true,
    ]);
    expect([one.events, other.events, vi.getTimerCount()]).toEqual([
      [`adopt ${other.self}`],
      [`adopt ${one.self}`],
      0,
    ]);
    expect((await offerOf(one)).text).not.toBe(offer.text);
    expect(await one.pairing.enter(answer.text)).toEqual(rejected('stale'));
  });

  it('that do not reach each other give up after 15 seconds', async () => {
    const { one, offer, entering } = await exchanged();
    vi.advanceTimersByTime(15_000);
    expect([await entering, await offer.connected, one.events]).toEqual([
      rejected('unreachable'),
      false,
      ['give up'],
    ]);
  });
});

it('a second answer replaces the first', async () => {
  const other = device();
  const first = await answerTo(await offerOf(device()), other);
  await answerTo(await offerOf(device()), other);
  expect([await first.connected, other.connections.map(({ isClosed }) => isClosed)]).toEqual([
    false,
    [true, false],
  ]);
});

it('a device rejects a code that is damaged, its own, or meant for another cluster or device', async () => {
  const one = device();
  const offer = await offerOf(one);
  const foreign = await offerOf(device('online', await deriveKeys(createSecret())));
  const answer = await answerTo(await offerOf(device()), device());
  const codes = ['nonsense', `#c=${keys.secret}`, foreign.text, offer.text, answer.text];
  expect(await Promise.all(codes.map((code) => one.pairing.enter(code)))).toEqual(
    ['damaged', 'damaged', 'foreign', 'own', 'stale'].map(rejected),
  );
});

it('an offer is accepted for two minutes after it expires, to allow for clock skew', async () => {
  const offer = await offerOf(device());
  vi.setSystemTime(offer.endsAtMs + 110_000);
  await answerTo(offer, device());
  vi.setSystemTime(offer.endsAtMs + 130_000);
  expect(await device().pairing.enter(offer.text)).toEqual(rejected('ended'));
});

it('an offer link is answered in the same cluster, and redirects a device from another cluster', async () => {
  const { text } = await offerOf(device());
  const fragment = fragmentWithOffer(keys.secret, text);
  const link = `https://app.test/${fragment} `;
  expect(await device().pairing.enter(link)).toMatchObject({ kind: 'answer' });
  const stranger = device('online', await deriveKeys(createSecret()));
  expect(await stranger.pairing.enter(link)).toEqual({ kind: 'elsewhere', fragment });
  expect(await stranger.pairing.enter(`#c=${keys.secret}`)).toEqual(rejected('damaged'));
});

it('a device without a network shows no code', async () => {
  const { text } = await offerOf(device());
  const silent = device('silent');
  const offering = silent.pairing.offer();
  vi.advanceTimersByTime(5000);
  const unusable = device('unusable');
  expect([await offering, await unusable.pairing.offer(), await unusable.pairing.enter(text)]).toEqual([
    null,
    null,
    rejected('offline'),
  ]);
  expect([silent.events, unusable.events]).toEqual([['give up'], ['give up', 'give up']]);
  vi.stubGlobal('RTCPeerConnection', undefined);
  expect([await device().pairing.offer(), await device().pairing.enter(text)]).toEqual([
    null,
    rejected('offline'),
  ]);
});
