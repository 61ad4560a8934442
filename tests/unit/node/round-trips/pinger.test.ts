import { describe, expect, it } from 'vitest';
import type { PingMessage } from '../../../../src/core/message.ts';
import { Pinger } from '../../../../src/node/round-trips/pinger.ts';
import { id, nameOf } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const PERIOD_MS = 1000;
const SILENCE_MS = 3000;

/** The pinger of A. Answers come when the test lets them. */
class Scene {
  readonly clock = new ManualClock();
  #sent: PingMessage[] = [];
  readonly pinger = new Pinger(
    { id: id('A'), periodMs: PERIOD_MS, silenceMs: SILENCE_MS },
    this.clock,
    (message) => this.#sent.push(message),
  );

  /** What was sent since the last call. */
  sent(): PingMessage[] {
    return this.#sent.splice(0);
  }

  /** To whom it was sent since the last call. */
  sentTo(): string {
    return this.sent()
      .map(({ type, to }) => `${type} ${nameOf(to)}`)
      .join(', ');
  }

  /** The member's response to this ping. */
  answer(ping: PingMessage | undefined, from = ping?.to): void {
    if (ping === undefined || from === undefined) throw new Error('there is no ping to answer');
    this.pinger.receive({ type: 'pong', from, to: id('A'), nonce: ping.nonce });
  }
}

describe('pings', () => {
  it.each([
    ['a stall', 0, 50],
    ['delays on a slow link', PERIOD_MS, 10_050],
  ])('measure the typical round trip after %s', (_, apartMs, typicalMs) => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    scene.clock.advance(50);
    scene.answer(scene.sent()[0]);
    scene.clock.advance(11 * PERIOD_MS);
    for (const ping of scene.sent().slice(0, 3)) {
      scene.answer(ping);
      scene.clock.advance(apartMs);
    }
    expect(scene.pinger.typicalMs(id('B'))).toBe(typicalMs);
  });

  it('are sent to every connected member immediately, and then periodically', () => {
    const scene = new Scene();
    scene.clock.advance(5 * PERIOD_MS);
    expect(scene.sentTo()).toBe('');
    scene.pinger.setLinks([id('B'), id('C')]);
    expect(scene.sentTo()).toBe('ping B, ping C');
    scene.clock.advance(PERIOD_MS);
    expect(scene.sentTo()).toBe('ping B, ping C');
    scene.pinger.setLinks([id('C'), id('D')]);
    expect(scene.sentTo()).toBe('ping D');
    scene.clock.advance(PERIOD_MS);
    expect(scene.sentTo()).toBe('ping C, ping D');
  });

  it('are sent only every tenth period to a member that sends its own pings, if there are many links', () => {
    const scene = new Scene();
    const pingsInTenPeriods = (names: string): number => {
      scene.pinger.setLinks(Array.from(names, id));
      scene.sent();
      for (let period = 0; period < 10; period += 1) {
        scene.clock.advance(PERIOD_MS / 2);
        scene.pinger.receive({ type: 'ping', from: id('B'), to: id('A'), nonce: period });
        scene.clock.advance(PERIOD_MS / 2);
      }
      return scene.sent().filter(({ type, to }) => type === 'ping' && to === id('B')).length;
    };
    expect(pingsInTenPeriods('BCDEFGHI')).toBe(10);
    expect(pingsInTenPeriods('BCDEFGHIJ')).toBe(1);
  });

  it('are sent only every tenth period to members that send other messages, to measure the round trip', () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B'), id('C')]);
    scene.sent();
    const pinged: string[] = [];
    for (let period = 1; period <= 11; period += 1) {
      scene.clock.advance(PERIOD_MS / 2);
      scene.pinger.heard(id('B'));
      scene.clock.advance(PERIOD_MS / 2);
      if (scene.sentTo().includes('ping B')) pinged.push(`period ${period}`);
    }
    expect(pinged).toEqual(['period 10']);
    scene.clock.advance(PERIOD_MS);
    expect(scene.sentTo()).toBe('ping B, ping C');
  });

  it('end when the pinger is closed', () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    scene.pinger.close();
    scene.sent();
    scene.clock.advance(5 * PERIOD_MS);
    expect(scene.sentTo()).toBe('');
    expect(scene.pinger.isReachable(id('B'))).toBe(false);
  });

  it('are answered to the sender with the same nonce', () => {
    const scene = new Scene();
    scene.pinger.receive({ type: 'ping', from: id('B'), to: id('A'), nonce: 77 });
    expect(scene.sent()).toEqual([{ type: 'pong', from: id('A'), to: id('B'), nonce: 77 }]);
  });
});

describe('a reachable member', () => {
  it('has sent a message or connected within the silence timeout', () => {
    const scene = new Scene();
    const { pinger, clock } = scene;
    expect(pinger.isReachable(id('B'))).toBe(false);
    pinger.setLinks([id('B')]);
    clock.advance(SILENCE_MS);
    expect(pinger.isReachable(id('B'))).toBe(true);
    clock.advance(1);
    expect(pinger.isReachable(id('B'))).toBe(false);
    pinger.heard(id('B'));
    expect(pinger.isReachable(id('B'))).toBe(true);
  });

  it('must have a link, even if its messages are received', () => {
    const { pinger } = new Scene();
    pinger.heard(id('B'));
    expect(pinger.isReachable(id('B'))).toBe(false);
  });

  it('is pinged again after its link reconnects', () => {
    const scene = new Scene();
    const { pinger, clock } = scene;
    pinger.setLinks([id('B')]);
    clock.advance(40);
    scene.answer(scene.sent()[0]);
    expect(pinger.roundTripMs(id('B'))).toBe(40);
    pinger.setLinks([]);
    expect([pinger.isReachable(id('B')), pinger.roundTripMs(id('B'))]).toEqual([false, null]);
    pinger.setLinks([id('B')]);
    expect([pinger.isReachable(id('B')), pinger.roundTripMs(id('B'))]).toEqual([true, null]);
  });
});

describe('round trips', () => {
  it('are measured from each ping to its own response, in any order of arrival', () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    const [first] = scene.sent();
    scene.clock.advance(PERIOD_MS);
    const [second] = scene.sent();
    scene.clock.advance(30);
    scene.answer(second);
    expect(scene.pinger.roundTripMs(id('B'))).toBe(30);
    scene.answer(first);
    expect(scene.pinger.roundTripMs(id('B'))).toBe(PERIOD_MS + 30);
  });

  it('are not measured twice, nor from another member’s answer', () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B'), id('C')]);
    const [toB] = scene.sent();
    scene.clock.advance(20);
    scene.answer(toB, id('C'));
    scene.answer(toB, id('X'));
    expect([scene.pinger.roundTripMs(id('B')), scene.pinger.roundTripMs(id('C'))]).toEqual([null, null]);
    scene.answer(toB);
    scene.clock.advance(500);
    scene.answer(toB);
    expect(scene.pinger.roundTripMs(id('B'))).toBe(20);
  });

  it('are not measured for old pings: only 64 unanswered ones are remembered', () => {
    const measuredBy = (at: number): number | null => {
      const scene = new Scene();
      scene.pinger.setLinks([id('B')]);
      scene.clock.advance(64 * PERIOD_MS);
      scene.answer(scene.sent()[at]);
      return scene.pinger.roundTripMs(id('B'));
    };
    expect([measuredBy(0), measuredBy(1)]).toEqual([null, 63 * PERIOD_MS]);
  });
});

describe('the typical round-trip time', () => {
  it('ignores outliers, follows a lasting change within three periods, and extends the silence timeout', () => {
    const scene = new Scene();
    const { pinger, clock } = scene;
    pinger.setLinks([id('B')]);
    const respondAfter = (ms: number): number => {
      const ping = scene.sent().at(-1);
      clock.advance(ms);
      scene.answer(ping);
      clock.advance(PERIOD_MS - ms);
      return pinger.typicalMs(id('B'));
    };
    expect([20, 900, 20, 600, 600, 600].map(respondAfter)).toEqual([20, 20, 20, 20, 20, 600]);
    clock.advance(2 * SILENCE_MS);
    expect(pinger.isReachable(id('B'))).toBe(true);
    clock.advance(SILENCE_MS);
    expect(pinger.isReachable(id('B'))).toBe(false);
  });
});

describe('an on-demand ping', () => {
  it('measures the time to its own response, not another ping’s', async () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    const [periodic] = scene.sent();
    scene.clock.advance(10);
    const asked = scene.pinger.ping(id('B'), 5000);
    const [onDemand] = scene.sent();
    scene.clock.advance(25);
    scene.answer(periodic);
    scene.clock.advance(5);
    scene.answer(onDemand);
    expect(await asked).toBe(30);
  });

  it('is measured correctly, however many run at once', async () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    scene.sent();
    const asked = Array.from({ length: 20 }, () => scene.pinger.ping(id('B'), 5000));
    scene.clock.advance(7);
    for (const ping of scene.sent()) scene.answer(ping);
    scene.clock.advance(5000);
    expect(await Promise.all(asked)).toEqual(asked.map(() => 7));
  });

  it('returns null immediately and sends nothing if there is no link', async () => {
    const scene = new Scene();
    expect(await scene.pinger.ping(id('B'), 5000)).toBeNull();
    expect(scene.sentTo()).toBe('');
  });

  it('returns null after its timeout, and ignores a late response', async () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    scene.sent();
    const asked = scene.pinger.ping(id('B'), 500);
    const [onDemand] = scene.sent();
    scene.clock.advance(500);
    expect(await asked).toBeNull();
    scene.answer(onDemand);
    expect(await asked).toBeNull();
  });

  it('keeps no timer once it is answered', async () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    scene.sent();
    const before = scene.clock.pendingTimers;
    const asked = scene.pinger.ping(id('B'), 60_000);
    scene.answer(scene.sent()[0]);
    expect(await asked).toBe(0);
    expect(scene.clock.pendingTimers).toBe(before);
  });

  it('is answered even if many periodic ones follow it', async () => {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    scene.sent();
    const asked = scene.pinger.ping(id('B'), 60_000);
    const [onDemand] = scene.sent();
    scene.clock.advance(20 * PERIOD_MS);
    scene.answer(onDemand);
    expect(await asked).toBe(20 * PERIOD_MS);
  });
});

describe('a peer’s temporary silence', () => {
  /** B has responded at once three times, and is then heard again after `silentMs`. */
  function silentFor(silentMs: number): Scene {
    const scene = new Scene();
    scene.pinger.setLinks([id('B')]);
    for (let count = 0; count < 3; count += 1) {
      scene.answer(scene.sent().at(-1));
      scene.pinger.pingAll();
    }
    scene.clock.advance(silentMs);
    scene.sent();
    scene.pinger.heard(id('B'));
    return scene;
  }
  const estimatesOf = ({ pinger }: Scene) => [pinger.typicalMs(id('B')), pinger.cautiousMs(id('B'))];

  it('is ignored if it is as short as a normal gap between pings', () => {
    const scene = silentFor(1800);
    expect([estimatesOf(scene), scene.sentTo()]).toEqual([[0, 0], '']);
  });

  it('is used as the round-trip estimate until a fast pong arrives', () => {
    const scene = silentFor(2000);
    expect(estimatesOf(scene)).toEqual([0, 2000]);
    scene.clock.advance(30);
    scene.answer(scene.sent().at(-1));
    expect(estimatesOf(scene)).toEqual([0, 30]);
  });

  it('is used as the estimate until the typical round-trip time has adapted to slow pongs', () => {
    const scene = silentFor(2000);
    scene.pinger.pingAll();
    scene.pinger.pingAll();
    const pings = scene.sent();
    for (let left = 4; left > 0; left -= 1) {
      scene.clock.advance(1000);
      scene.pinger.heard(id('B'));
    }
    const estimates = pings.map((ping) => (scene.answer(ping), estimatesOf(scene)));
    expect(estimates).toEqual([
      [0, 2000],
      [0, 2000],
      [4000, 4000],
    ]);
  });

  it('is discarded if no pong arrives, so that a later crash does not delay the election', () => {
    const scene = silentFor(2000);
    scene.clock.advance(5999);
    expect(estimatesOf(scene)).toEqual([0, 2000]);
    scene.clock.advance(1);
    expect(estimatesOf(scene)).toEqual([0, 0]);
  });
});
