import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { startServer } from '../../../../src/cli/serve/http.ts';
import type { SignalingLimits } from '../../../../signaling/index.ts';
import { MAX_PAYLOAD_CHARS } from '../../../../signaling/protocol/messages.ts';
import { GUEST, guestRoom, HOST } from '../../../support/guest-room.ts';
import type { SignalingPeer } from '../../../support/signaling-peer.ts';
import { joinRoom, type Site, startSite } from '../../../support/signaling-site.ts';

const ALICE = 'alice-0123456789abcdef';
const BOB = 'bob-0123456789abcdef';
const CAROL = 'carol-0123456789abcdef';
const LARGE = 'A'.repeat(MAX_PAYLOAD_CHARS);
const RATES = [
  ['connection', 'textConnectionBytesPerSecond'],
  ['address', 'textAddressBytesPerSecond'],
  ['server', 'textServerBytesPerSecond'],
] as const;
const NO_PAUSES = { connection: 0, address: 0, server: 0 };

const relay = (to: string, payload = LARGE) => ({ type: 'relay', to, payload });
const start = (limits: Partial<SignalingLimits> = {}) => startSite({ relay: false, trustProxy: 1, limits });
const from = (address: string) => ({ headers: { 'x-forwarded-for': address } });

/** Stops the refill of all rate limits, so that a test does not depend on the speed of the machine. */
function stopClock(): void {
  const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
  onTestFinished(() => now.mockRestore());
}

describe('a sender of text messages', () => {
  test.each(RATES)(
    'over the rate limit for its %s is throttled and notified, and loses no messages',
    async (scope, limit) => {
      const site = await start({ [limit]: 200_000, violations: 0 });
      const bob = await joinRoom(site, BOB);
      const alice = await joinRoom(site, ALICE);
      const payloads = Array.from({ length: 8 }, (_, number) => `${number}`.padEnd(LARGE.length, 'A'));
      alice.send(...payloads.map((payload) => relay(BOB, payload)));
      for (const payload of payloads) expect(await bob.nextOf('relayed')).toMatchObject({ payload });
      expect(await alice.nextOf('refused')).toMatchObject({
        code: 'rate-limited',
        reason: `the server reads at most 200000 bytes of messages a second for one ${scope}`,
      });
      expect(site.health()).toMatchObject({ peers: 2, refused: { 'rate-limited': 1 } });
      expect(site.metrics()).toMatch(new RegExp(`\ntabraft_text_pauses_total{rate="${scope}"} [1-9]`));
    },
  );

  test.each([
    ['connection', 'textConnectionBytesPerSecond', []],
    ['address', 'textAddressBytesPerSecond', [BOB]],
    ['server', 'textServerBytesPerSecond', [BOB, CAROL]],
  ] as const)(
    'shares the rate limit for its %s only with senders in the same scope',
    async (scope, limit, paused) => {
      const site = await start({ [limit]: 60_000 });
      stopClock();
      const addresses = { [ALICE]: '192.0.2.1', [BOB]: '192.0.2.1', [CAROL]: '192.0.2.2' };
      const noticed: string[] = [];
      for (const [peer, address] of Object.entries(addresses)) {
        const client = await joinRoom(site, peer, { room: peer, ...from(address) });
        client.send(relay(peer));
        if ((await client.next()).type === 'refused') noticed.push(peer);
      }
      expect(noticed).toEqual(paused);
      expect(site.health().text.pauses).toEqual({ ...NO_PAUSES, [scope]: paused.length });
      vi.restoreAllMocks();
    },
  );

  test('is also rate-limited when it hosts guests', async () => {
    const site = await start({ textConnectionBytesPerSecond: 40_000 });
    const host = await joinRoom(site, HOST, guestRoom.asHost);
    await joinRoom(site, GUEST, guestRoom.asGuest);
    host.send(relay(GUEST));
    expect(await host.refusal()).toBe('rate-limited');
  });

  test('can join while the server is over its rate limit', async () => {
    const site = await start({ textServerBytesPerSecond: 100 });
    await joinRoom(site, ALICE);
    expect(site.health().text.pauses.server).toBe(1);
  });

  test('gets one pong for each WebSocket ping', async () => {
    const alice = await joinRoom(await start(), ALICE);
    const pongs: string[] = [];
    alice.socket.on('pong', (data) => pongs.push(String(data)));
    alice.socket.ping('probe');
    await alice.drain();
    expect(pongs).toEqual(['probe']);
  });

  test('has its WebSocket pings counted towards the rate limit', async () => {
    const site = await start({ textConnectionBytesPerSecond: 5000 });
    const alice = await joinRoom(site, ALICE);
    for (let count = 0; count < 50; count += 1) alice.socket.ping('probe');
    expect(await alice.refusal()).toBe('rate-limited');
  });

  test.each(RATES)('is limited to the %s rate in the configuration file', async (scope, limit) => {
    const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
    const configFile = join(folder, 'config.json');
    await writeFile(join(folder, 'index.html'), '');
    await writeFile(configFile, JSON.stringify({ signaling: { [limit]: 40_000 } }));
    const server = await startServer({ port: 0, host: '127.0.0.1', distDir: folder, configFile });
    onTestFinished(() => server.close().then(() => rm(folder, { recursive: true })));
    const alice = await joinRoom(server, ALICE);
    alice.send(relay(ALICE));
    expect((await alice.nextOf('refused')).reason).toContain(
      `40000 bytes of messages a second for one ${scope}`,
    );
  });

  test('is not throttled by the default limits for a full burst of the largest real signaling messages', async () => {
    const site = await start();
    stopClock();
    const alice = await joinRoom(site, ALICE);
    const signals = Array.from({ length: 498 }, () => relay(ALICE, 'A'.repeat(1000)));
    alice.send(...signals);
    expect(await alice.drain()).toHaveLength(signals.length);
    expect(site.health().text.pauses).toEqual(NO_PAUSES);
    vi.restoreAllMocks();
  });
});

describe('a receiver that does not read its messages', () => {
  const FAST = { ...Object.fromEntries(RATES.map(([, limit]) => [limit, 1e9])), messagesBurst: 10_000 };

  /** Sends to a paused peer until `isFull`. The kernel's buffers take some megabytes first. */
  async function flood(sender: SignalingPeer, to: string, isFull: () => boolean): Promise<void> {
    for (let count = 0; count < 2000 && !isFull(); count += 1) {
      sender.send(relay(to));
      await sender.drain();
    }
    expect(isFull()).toBe(true);
  }
  const queuedBytes = (site: Site): number => site.health().text.queuedBytes;

  test('is closed if its queue is the longest when the total limit is reached, and others stay open', async () => {
    const site = await start({ ...FAST, textServerBufferBytes: 900_000 });
    const bob = await joinRoom(site, BOB);
    const carol = await joinRoom(site, CAROL);
    const alice = await joinRoom(site, ALICE);
    carol.socket.pause();
    bob.socket.pause();
    await flood(alice, BOB, () => queuedBytes(site) > 700_000);
    await flood(alice, CAROL, () => site.health().text.closedReaders > 0);
    expect(queuedBytes(site)).toBeLessThan(450_000);
    carol.socket.resume();
    expect(await carol.nextOf('peer-left')).toEqual({ type: 'peer-left', peer: BOB });
    await expect.poll(() => queuedBytes(site)).toBe(0);
    expect(site.metrics()).toContain('\ntabraft_text_closed_readers_total 1\n');
  });

  test('frees its queue when it leaves', async () => {
    const site = await start(FAST);
    const bob = await joinRoom(site, BOB);
    const alice = await joinRoom(site, ALICE);
    bob.socket.pause();
    await flood(alice, BOB, () => queuedBytes(site) > 300_000);
    expect(site.metrics()).toContain(`\ntabraft_text_queued_bytes ${queuedBytes(site)}\n`);
    bob.socket.terminate();
    await alice.nextOf('peer-left');
    await expect.poll(() => queuedBytes(site)).toBe(0);
  });

  test('cannot grow its queue with WebSocket pings', async () => {
    const site = await start({ ...FAST, sendBufferBytes: 100_000 });
    const bob = await joinRoom(site, BOB);
    const alice = await joinRoom(site, ALICE);
    bob.socket.pause();
    await flood(alice, BOB, () => queuedBytes(site) > 0);
    for (let count = 0; count < 20_000; count += 1) bob.socket.ping('x'.repeat(125));
    expect(await alice.nextOf('peer-left')).toEqual({ type: 'peer-left', peer: BOB });
  });

  test('is the only kind of receiver that counts towards the total queue limit', async () => {
    const site = await start({ textServerBufferBytes: 1 });
    const alice = await joinRoom(site, ALICE);
    alice.send(relay(ALICE, 'c2VhbGVk'));
    expect(await alice.drain()).toMatchObject([{ type: 'relayed' }]);
  });
});
