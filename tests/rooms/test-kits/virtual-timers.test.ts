import { performance as realPerformance } from 'node:perf_hooks';
import { expect, onTestFinished, test } from 'vitest';
import { createTestNetwork, explore } from '../../../src/rooms/test-kits/index.ts';

const APP = { app: 'test' };
const globals = () => [setTimeout, clearTimeout, setInterval, clearInterval, Date, performance];
const wait = (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs));

function start() {
  const network = createTestNetwork({ virtualTimers: true });
  onTestFinished(() => network.close());
  return network;
}

test('timers, dates and performance.now follow virtual time until the network closes', async () => {
  const originals = globals();
  const network = start();
  const date = Date.now();
  const at = performance.now();
  const realAt = realPerformance.now();
  const fired: unknown[] = [];
  const interval = setInterval((value) => fired.push(value) === 2 && clearInterval(interval), 1000, 'tick');
  clearTimeout(Number(setTimeout(() => fired.push('cancelled'), 10)));
  await wait(3_600_000);
  expect(fired).toEqual(['tick', 'tick']);
  expect([network.now, Date.now() - date, new Date().getTime() - date, performance.now() - at]).toEqual(
    Array(4).fill(3_600_000),
  );
  expect(realPerformance.now() - realAt).toBeLessThan(3_600_000);
  expect([new Date(5).getTime(), new Date() instanceof Date, Date.UTC(1970)]).toEqual([5, true, 0]);
  expect(() => createTestNetwork({ virtualTimers: true })).toThrow('Call its close() first');
  const kept = setTimeout;
  network.close();
  expect(globals().filter((each, index) => each !== originals[index])).toEqual([]);
  await new Promise((resolve) => kept(resolve, 1));
});

test('an app’s timers freeze and end with its page, while the test’s timers keep running', async () => {
  const network = start();
  const [a, b] = await network.openTabs(2, APP);
  const ticks = { a: 0, b: 0, test: 0 };
  const count = (name: keyof typeof ticks) => void setInterval(() => (ticks[name] += 1), 1000);
  await a.run(async () => {
    await wait(10);
    count('a');
  });
  // A callback of the library belongs to its page, even if the test has subscribed.
  b.cluster.channel('go').subscribe(() => count('b'));
  a.cluster.channel('go').send(0);
  count('test');
  await wait(2500);
  await a.freeze();
  await b.crash();
  await wait(3000);
  expect(ticks).toEqual({ a: 2, b: 2, test: 5 });
  await a.reload();
  await wait(2500);
  expect(ticks).toMatchObject({ a: 4, b: 2 });
});

test('an app reads the date of its own device', async () => {
  const tab = start().openTab();
  tab.browser.setDate(Date.UTC(2040, 0));
  expect(await tab.run(() => new Date().toISOString())).toBe('2040-01-01T00:00:00.000Z');
  expect(new Date().getUTCFullYear()).toBe(2001);
});

test('a run() interrupted by a reload resolves with the result of its rerun in the new page', async () => {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const tab = network.openTab();
  const ended: number[] = [];
  let pages = 0;
  const result = tab.run(async () => {
    const page = (pages += 1);
    await network.sleep(1000);
    ended.push(page);
    return page;
  });
  await network.sleep(500);
  await tab.reload();
  expect([await result, ended]).toEqual([2, [2]]);
  await expect(tab.run(() => Promise.reject(new Error('Broken.')))).rejects.toThrow('Broken.');
});

test('explore reports a timer’s error, and restores the globals even after an invalid option', async () => {
  const original = setTimeout;
  const scenario = () => {
    setTimeout(() => {
      throw new Error('Broken.');
    }, 5000);
    return wait(6000);
  };
  await expect(explore(scenario, { virtualTimers: true })).rejects.toThrow(
    /Broken[^]*5\.000 s {2}the failure/,
  );
  await expect(explore(scenario, { virtualTimers: true, faults: [] })).rejects.toThrow('faults: expected');
  expect(setTimeout).toBe(original);
});
