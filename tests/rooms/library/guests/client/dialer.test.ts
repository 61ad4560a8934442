import { expect, it } from 'vitest';
import { Dialer } from '../../../../../src/rooms/library/guests/client/dialer.ts';
import type { Wire } from '../../../../../src/rooms/library/guests/network/network.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

const WELCOME = `.${JSON.stringify({ type: 'welcome', problems: [], roundTripMs: 0, sighting: {} })}`;

/** The members are named by their ranks. Only the dial number `welcomed` is admitted. Each wire closes after `holdMs`. */
function dial(tabs: SimTabs, ranks: number[], holdMs: (count: number) => number, welcomed = 0) {
  const clock = tabs.openTab().page;
  const start = clock.now();
  const dials: { rank: number; second: number }[] = [];
  const members = ranks.map((rank) => ({ id: String(rank), isLocal: false }));
  const wires: Wire[] = [];
  const unused = [...ranks];
  const open = ({ id }: { id: string }) => {
    const wire = {
      send: (text: string) => text === 'p' && clock.soon(() => wire.onText('q')),
      close: () => undefined,
    } as unknown as Wire;
    wires.push(wire);
    const count = dials.push({ rank: Number(id), second: Math.round((clock.now() - start) / 1000) });
    if (count === welcomed) clock.after(1, () => wire.onText(WELCOME));
    clock.after(holdMs(count), () => wire.onClose());
    return wire;
  };
  const dialer = new Dialer({
    clock,
    hello: () => ({ type: 'hello', version: 1, token: '', secret: '', tab: '' }),
    random: () => unused.shift() ?? 0,
    search: () => ({ members, signaling: 'connected', dial: open, close: () => undefined }),
    earlyRequests: () => [],
    onWelcome: () => Promise.resolve(),
    onMessage: () => undefined,
    onProgress: () => undefined,
    onLockedOut: () => undefined,
    onChange: () => undefined,
  });
  return { dialer, dials, members, wires };
}

it(
  'the backoff after a failed dial doubles up to eight seconds, even after a slow failure',
  inTabs(async (tabs) => {
    const { dialer, dials } = dial(tabs, [0.5], (count) => (count === 5 ? 11_500 : 500));
    await tabs.sleep(45_000);
    dialer.close();
    // Each pause ends at the next whole second.
    expect(dials.map(({ second }) => second)).toEqual([0, 2, 5, 10, 19, 39]);
  }),
);

it(
  'a guest dials members in rank order',
  inTabs(async (tabs) => {
    const { dialer, dials } = dial(tabs, [0.7, 0.2, 0.5], () => 100);
    await tabs.sleep(900);
    dialer.close();
    expect(dials.map(({ rank }) => rank)).toEqual([0.2, 0.5, 0.7]);
  }),
);

it(
  'a guest prefers a member in its browser that the server has listed first',
  inTabs(async (tabs) => {
    const { dialer, dials, members } = dial(tabs, [0.2, 0.5, 0.7], () => 500);
    await tabs.sleep(100);
    members[2] = { id: '0.7', isLocal: true };
    await tabs.sleep(1300);
    dialer.close();
    expect(dials.map(({ rank }) => rank)).toEqual([0.2, 0.7, 0.5]);
  }),
);

it.each([
  { servedMs: 11_200, next: 18 },
  { servedMs: 5200, next: 15 },
])('a member that has served for $servedMs ms is dialled again at $next s', ({ servedMs, next }) =>
  inTabs(async (tabs) => {
    // The third dial is welcomed. Only a long stay cancels the two failures before it.
    const { dialer, dials } = dial(tabs, [0.5], (count) => (count === 3 ? servedMs : 500), 3);
    await tabs.sleep(20_000);
    dialer.close();
    expect(dials.slice(2, 4).map(({ second }) => second)).toEqual([5, next]);
  })(),
);

it(
  'a guest dials another member after 1.5 s without a response, and at most three at a time',
  inTabs(async (tabs) => {
    const { dialer, dials } = dial(tabs, [0.1, 0.2, 0.3, 0.4], () => 60_000);
    await tabs.sleep(9000);
    dialer.close();
    // The first attempt stops counting after seven seconds.
    expect(dials.map(({ second }) => second)).toEqual([0, 2, 4, 7]);
  }),
);

it(
  'a guest stays with its member if dialling a preferred member fails',
  inTabs(async (tabs) => {
    // The best member fails at once, so the other one serves.
    const { dialer, dials } = dial(tabs, [0.1, 0.5], (count) => (count === 2 ? 600_000 : 100), 2);
    await tabs.sleep(1000);
    const { stream } = dialer;
    await tabs.sleep(30_000);
    expect(dials.map(({ rank }) => rank).slice(0, 3)).toEqual([0.1, 0.5, 0.1]);
    expect([stream === null, dialer.stream === stream]).toEqual([false, true]);
    dialer.close();
  }),
);

it(
  'a member that refused while the current one was unresponsive is redialled when that one times out',
  inTabs(async (tabs) => {
    const { dialer, dials } = dial(tabs, [0.1, 0.5], (count) => (count === 1 ? 600_000 : 100), 1);
    await tabs.sleep(100);
    Object.assign(dialer.stream?.wire ?? {}, { send: () => undefined });
    dialer.onCall();
    await tabs.sleep(7400);
    dialer.close();
    expect(dials.filter(({ rank }) => rank === 0.5).map(({ second }) => second)).toEqual([1, 2, 5, 7]);
  }),
);

it(
  'a guest cancels dialling another member as soon as its current member responds again',
  inTabs(async (tabs) => {
    const { dialer, dials } = dial(tabs, [0.1, 0.5], () => 600_000, 1);
    await tabs.sleep(100);
    Object.assign(dialer.stream?.wire ?? {}, { send: () => undefined });
    dialer.onCall();
    await tabs.sleep(800);
    expect(dialer.hasFreshAttempt).toBe(true);
    dialer.stream?.wire.onText('q');
    await tabs.sleep(2000);
    expect(dialer.hasFreshAttempt).toBe(false);
    expect(dials).toHaveLength(2);
    dialer.close();
  }),
);

it(
  'after failover, a guest disconnects from the unresponsive member even if messages are still queued',
  inTabs(async (tabs) => {
    const { dialer, wires } = dial(tabs, [0.1, 0.5], () => 600_000, 1);
    await tabs.sleep(100);
    const former = dialer.stream ?? expect.unreachable();
    former.wire.send = () => undefined;
    former.send('x'.repeat(200_000));
    dialer.onCall();
    await tabs.sleep(800);
    wires[1]?.onText(WELCOME);
    await tabs.sleep(10);
    expect(former.isClosed).toBe(true);
    dialer.close();
  }),
);

it(
  'a ping to another member does not mark the current member as unresponsive',
  inTabs(async (tabs) => {
    // The best member fails at once, and never admits the guest when it is dialled again.
    const { dialer, dials } = dial(tabs, [0.1, 0.5, 0.9], (count) => (count === 1 ? 100 : 600_000), 2);
    for (let second = 0; second < 40; second += 1) {
      await tabs.sleep(second === 0 ? 900 : 1000);
      dialer.stream?.wire.onText('p');
    }
    expect(dials.map(({ rank }) => rank)).toEqual([0.1, 0.5, 0.1]);
    dialer.close();
  }),
);

it(
  'a guest does not use a member that is too old to send a sighting',
  inTabs(async (tabs) => {
    const { dialer, wires } = dial(tabs, [0.5], () => 60_000);
    await tabs.sleep(100);
    wires[0]?.onText('.{"type":"welcome"}');
    await tabs.sleep(100);
    expect(dialer.stream).toBeNull();
    dialer.close();
  }),
);
