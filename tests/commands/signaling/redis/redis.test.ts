import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { certificateFor } from '../../../../src/cli/serve/certificate.ts';
import { type Bus, openRedis } from '../../../../signaling/redis/redis.ts';
import { REDIS_SERVER, RedisServer } from '../../../support/redis-server.ts';
import { SilentProxy } from '../../../support/silent-proxy.ts';

const CHANNEL = 'news';
const PING_MS = 5000;

/** A bus, with everything that it reports. */
class ObservedBus {
  readonly bus: Bus;
  readonly logged: string[] = [];
  readonly #events: string[] = [];
  #onEvent = (): void => undefined;

  constructor(url: string) {
    const report = (event: string): void => {
      this.#events.push(event);
      this.#onEvent();
    };
    const write = (line: string): void => void this.logged.push(line);
    const handlers = { onText: report, onFrame: () => report('frame'), onReady: () => report('ready') };
    this.bus = openRedis(url, { texts: [CHANNEL], frames: 'frames' }, handlers, {
      info: write,
      warn: write,
      error: write,
    });
    onTestFinished(() => this.bus.close());
  }

  /** The next message, or `ready`. Polling would advance the fake timers. */
  async next(): Promise<string | undefined> {
    if (this.#events.length === 0) await new Promise<void>((resolve) => (this.#onEvent = resolve));
    return this.#events.shift();
  }

  async expectEcho(): Promise<void> {
    await this.bus.publish(CHANNEL, 'echo');
    expect(await this.next()).toBe('echo');
  }
}

describe.skipIf(REDIS_SERVER === undefined)('the Redis bus', () => {
  let redis: RedisServer;
  let proxy: SilentProxy;
  let url: string;

  beforeEach(async () => {
    redis = new RedisServer();
    await redis.start();
    proxy = new SilentProxy(redis.port);
    url = `redis://127.0.0.1:${await proxy.start()}`;
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  });

  afterEach(async () => {
    vi.useRealTimers();
    proxy.close();
    await redis.stop();
  });

  test('logs and replaces an unresponsive connection, even while it keeps publishing', async () => {
    const observed = new ObservedBus(url);
    expect(await observed.next()).toBe('ready');
    await observed.expectEcho();
    proxy.silence(/publish/i);
    const outcomes: Promise<string>[] = [];
    for (let tick = 0; tick < 4; tick += 1) {
      outcomes.push(
        observed.bus.publish(CHANNEL, 'lost').then(
          () => 'sent',
          () => 'rejected',
        ),
      );
      vi.advanceTimersByTime(PING_MS);
      if (observed.logged.length > 0) break;
      await redis.command('PUBLISH', CHANNEL, 'the listener works');
      expect(await observed.next()).toBe('the listener works');
    }
    expect(observed.logged).toEqual([expect.stringMatching(/^Redis cannot be reached.*no reply/)]);
    expect(new Set(await Promise.all(outcomes))).toEqual(new Set(['rejected']));
    expect(await observed.next()).toBe('ready');
    expect(observed.logged.slice(1)).toEqual(['Redis can be reached again.']);
    await observed.expectEcho();
    expect(proxy.counts).toEqual({ accepted: 3, open: 2 });
  });

  test('resubscribes after it replaces an unresponsive subscriber connection', async () => {
    const observed = new ObservedBus(url);
    expect(await observed.next()).toBe('ready');
    proxy.silence(/subscribe/i);
    for (let tick = 0; tick < 4; tick += 1) {
      await observed.bus.publish(CHANNEL, 'lost');
      vi.advanceTimersByTime(PING_MS);
    }
    expect(observed.logged).toEqual([expect.stringMatching(/^Redis cannot be reached.*no reply/)]);
    expect(await observed.next()).toBe('ready');
    await observed.expectEcho();
    expect(proxy.counts).toEqual({ accepted: 3, open: 2 });
  });

  test('keeps connections that reply, and leaves no timer when it closes', async () => {
    const observed = new ObservedBus(url);
    expect(await observed.next()).toBe('ready');
    for (let tick = 0; tick < 20; tick += 1) {
      vi.advanceTimersByTime(PING_MS);
      await observed.expectEcho();
    }
    expect([observed.logged, proxy.counts.accepted]).toEqual([[], 2]);
    observed.bus.close();
    expect(vi.getTimerCount()).toBe(0);
  });
});

test.each([
  ['localhost', ['localhost']],
  ['127.0.0.1', []],
])('rediss://%s sends the server names %j, and checks the certificate', async (host, expected) => {
  const directory = await mkdtemp(join(tmpdir(), 'tabraft-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const { cert, key } = await certificateFor([host], { directory, nowMs: Date.now() });
  const names = new Set<string>();
  const server = createServer({
    cert,
    key,
    SNICallback: (name, done) => {
      names.add(name);
      done(null);
    },
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, host), 'listening');
  const { logged } = new ObservedBus(`rediss://${host}:${(server.address() as AddressInfo).port}`);
  await expect.poll(() => logged, { timeout: 20_000 }).toEqual([expect.stringContaining('certificate')]);
  expect([...names]).toEqual(expected);
});
