import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import type { ChannelMessage } from '../../../../src/tab/api/types.ts';
import { Channels } from '../../../../src/rooms/library/topics/channels.ts';
import { Topics } from '../../../../src/tab/supervisor/topics.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { inTabs, type OpenTab } from '../../../support/sim-tabs.ts';

function listen({ cluster }: OpenTab, name = 'cursor') {
  const got: ChannelMessage<unknown>[] = [];
  const channel = cluster.channel<unknown>(name);
  return { got, channel, unsubscribe: channel.subscribe((message) => got.push(message)) };
}

it(
  'a channel delivers values to other tabs in order, without a log entry or a quorum',
  inTabs(async (tabs) => {
    const [a, b, c] = await tabs.openThree();
    const own = listen(b);
    const other = listen(c);
    const elsewhere = listen(c, 'other');
    const lastIndex = async () => (await b.cluster.diagnose()).node?.lastIndex;
    const before = await lastIndex();
    const values = [{ x: 1 }, null, 0, '\ud800', [false]];
    for (const value of values) expect(own.channel.send(value)).toBe(true);
    await tabs.sleep(100);
    expect(other.got).toEqual(
      values.map((value) => ({ from: b.cluster.self.id, tab: expect.any(String) as string, value })),
    );
    expect([own.got, elsewhere.got, await lastIndex()]).toEqual([[], [], before]);
    const d = await tabs.open();
    await d.cluster.ready();
    for (const { tab } of [a, b]) tab.close();
    await tabs.until(() => !c.cluster.status.hasQuorum);
    d.cluster.channel('cursor').send('still');
    await tabs.until(() => other.got.at(-1)?.value === 'still');
  }),
);

it(
  'each channel object cancels only its own subscriptions',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('AB');
    const kept = listen(b);
    const closed = listen(b);
    const unsubscribed = listen(b);
    closed.channel.close();
    unsubscribed.unsubscribe();
    a.cluster.channel('cursor').send(1);
    await tabs.sleep(100);
    expect([kept, closed, unsubscribed].map(({ got }) => got.length)).toEqual([1, 0, 0]);
    expect(() => kept.channel.subscribe(5 as never)).toThrow('expected a function');
    await b.cluster.close();
    expect(kept.channel.send(1)).toBe(false);
    expect(() => closed.channel.send(1)).toThrow('This channel was closed.');
  }),
);

it(
  'a tab’s channels share a limit of 100 small values per second, and reject unsupported values',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('AB');
    const { got } = listen(b);
    const sent = (count: number, value: unknown) =>
      Array.from({ length: count }, () => a.cluster.channel<unknown>('cursor').send(value)).filter(Boolean)
        .length;
    expect(sent(150, 'x'.repeat(254))).toBe(100);
    await tabs.sleep(500);
    expect(sent(150, 'x'.repeat(255))).toBe(25);
    await tabs.sleep(5000);
    expect(sent(150, 'x'.repeat(4094))).toBe(6);
    for (const bad of [undefined, NaN, new Map(), 'x'.repeat(4095), 'é'.repeat(2048)])
      expect(() => sent(1, bad)).toThrow(expect.objectContaining({ code: 'invalid' }) as Error);
    for (const bad of ['', 7, 'x'.repeat(129)])
      expect(() => a.cluster.channel(bad as string)).toThrow('expected a name');
    await tabs.sleep(100);
    expect(got).toHaveLength(131);
  }),
);

it('a channel does not retain objects without listeners, or unsubscribed listeners', () => {
  const topics = new Topics(
    () => null,
    () => undefined,
  );
  const channels = new Channels(new ManualClock(), topics, 'self');
  const gc = (setFlagsFromString('--expose-gc'), runInNewContext('gc') as () => void);
  const heapBytes = () => (gc(), process.memoryUsage().heapUsed);
  const before = heapBytes();
  for (let count = 0; count < 100_000; count += 1) {
    channels.open('cursor').send(count);
    channels.open(`room ${count}`).subscribe(() => undefined)();
  }
  expect(heapBytes() - before).toBeLessThan(2e6);
  expect(channels.open('cursor').send(0)).toBe(false);
});
