import { expect, it, vi } from 'vitest';
import { PageLife } from '../../../../src/rooms/library/app/page-life.ts';
import { inTabs, votersIn, type OpenTab } from '../../../support/sim-tabs.ts';

const SUSPENDED_MS = 1000;
const PAUSED = { phase: 'starting', hasQuorum: false, message: expect.stringContaining('hidden') as unknown };
const SILENT = /Another tab in this browser is not responding/;

const hasWorker = ({ tab }: OpenTab): boolean => tab.worker?.thread.isAlive === true;

it.each([
  ['the only voter', 'a', 0],
  ['a leader', 'abc', 0],
  ['a follower', 'abc', 1],
  ['a learner', 'ab', 1],
] as const)('the foreground tab reads and writes while %s of its browser is suspended', (_, letters, at) =>
  inTabs(async (tabs) => {
    const first = (await tabs.gather(letters))[at] ?? expect.fail();
    const view = first.cluster.live({ key: 'count' });
    let show = first.tab.suspend(SUSPENDED_MS);
    // An app saves when it is hidden.
    await first.cluster.update('count', () => '0');
    await tabs.sleep(2000);
    expect(first.cluster.status).toMatchObject(PAUSED);
    const second = await tabs.open(tabs.openTab(first.tab.browser));
    for (const [turn, front] of [second, first, second, first].entries()) {
      expect((await front.cluster.get('count'))?.value).toBe(String(turn));
      await front.cluster.put('count', String(turn + 1));
      await tabs.sleep(turn * 10_000);
      expect([first, second].filter(hasWorker)).toHaveLength(1);
      show();
      show = front.tab.suspend(SUSPENDED_MS);
    }
    expect(view.getSnapshot().entries).toMatchObject([{ value: '4', version: 5 }]);
  })(),
);

it(
  'a hidden tab releases its member and locks immediately, and stays paused even if its timers run',
  inTabs(async (tabs) => {
    const [laptop, phone] = await tabs.gather('ab');
    const held = phone.cluster.locks.request('oven', () => tabs.sleep(60_000)).catch(String);
    await tabs.sleep(1000);
    const show = phone.tab.suspend(60_000);
    await tabs.sleep(10);
    expect(hasWorker(phone)).toBe(false);
    expect(await held).toMatch(/AbortError/);
    await laptop.cluster.locks.request('oven', () => undefined);
    phone.tab.dispatch('departing');
    const write = phone.cluster.put('dish', 'Salad');
    const { worker } = phone.tab;
    await tabs.sleep(3500);
    expect(phone.tab.worker === worker).toBe(true);
    expect(phone.cluster.status).toMatchObject(PAUSED);
    show();
    await write;
  }),
);

it(
  'a stuck call delays pausing until half a second after the tab was last hidden',
  inTabs(async (tabs) => {
    const [, phone] = await tabs.gather('ab');
    phone.tab.browser.isOffline = true;
    const write = phone.cluster.put('dish', 'Salad').catch((error: unknown) => error);
    for (const visibleMs of [0, 1000]) {
      const show = phone.tab.suspend(SUSPENDED_MS);
      await tabs.sleep(400);
      expect(hasWorker(phone)).toBe(true);
      show();
      await tabs.sleep(visibleMs);
    }
    expect(hasWorker(phone)).toBe(true);
    phone.tab.suspend(SUSPENDED_MS);
    await tabs.sleep(510);
    expect(hasWorker(phone)).toBe(false);
    expect(await write).toMatchObject({ outcome: 'unknown' });
  }),
);

it.each([0, 20, 100, 200])(
  'a tab that is hidden %i ms after resuming or crashing releases its member',
  (afterMs) =>
    inTabs(async (tabs) => {
      const [phone] = await tabs.gather('a');
      let show = (): void => phone.tab.worker?.crash();
      for (let turn = 0; turn < 2; turn += 1) {
        show();
        await tabs.sleep(afterMs);
        show = phone.tab.suspend(SUSPENDED_MS);
        await tabs.sleep(2000);
        expect(phone.tab.browser.locks.query().held).toEqual([]);
      }
      show();
      await phone.cluster.put('dish', 'Salad');
    })(),
);

it(
  'a tab that is hidden while it leaves finishes its hand-over',
  inTabs(async (tabs) => {
    const [phone, laptop] = await tabs.gather('ab');
    phone.tab.browser.extraDelayMs = 200;
    const leaving = phone.cluster.leave();
    phone.tab.suspend(10_000);
    await leaving;
    await laptop.cluster.put('dish', 'Salad');
    expect(votersIn(laptop)).toBe('B');
  }),
);

it.each(['a', 'aa', 'ab'] as const)(
  'a tab suspended before it can release its member is reported by the foreground tab (%s)',
  (letters) =>
    inTabs(async (tabs) => {
      const [first, other] = await tabs.gather(letters);
      await first.cluster.put('seat', 'Ada');
      const show = first.tab.suspend(0);
      const second = letters === 'aa' && other ? other : await tabs.open(tabs.openTab(first.tab.browser));
      await expect(second.cluster.get('seat')).rejects.toMatchObject({ outcome: 'failed' });
      expect(second.cluster.status.message).toMatch(SILENT);
      if (letters === 'ab') expect(other?.cluster.status.message).not.toMatch(SILENT);
      show();
      await tabs.sleep(1000);
      first.tab.suspend(SUSPENDED_MS);
      expect((await second.cluster.update('seat', (seat) => `${seat} and Bob`)).value).toBe('Ada and Bob');
    })(),
);

it(
  'a tab does not blame an unresponsive tab in its browser if resuming that tab would not help',
  inTabs(async (tabs) => {
    const [laptop, first, second] = await tabs.gather('abb');
    first.tab.suspend(0);
    laptop.tab.closeWithGoodbye();
    await tabs.sleep(10_000);
    expect(second.cluster.status.message).toMatch(/^Tab A has left/);
  }),
);

it(
  'a tab that is hidden while it waits for its former member stops waiting',
  inTabs(async (tabs) => {
    const [first] = await tabs.gather('a');
    const show = first.tab.suspend(SUSPENDED_MS);
    await tabs.sleep(2000);
    await tabs.open(tabs.openTab(first.tab.browser));
    show();
    await tabs.sleep(500);
    expect(hasWorker(first)).toBe(true);
    first.tab.suspend(SUSPENDED_MS);
    await tabs.sleep(2000);
    expect(hasWorker(first)).toBe(false);
  }),
);

it(
  'a paused page stops polling for its calls to finish',
  inTabs(async (tabs) => {
    const { page } = tabs.openTab();
    const life = new PageLife({ clock: page, supervisor: { run: null }, waits: { isIdle: false } } as never);
    life.onEvent('suspending');
    await tabs.sleep(SUSPENDED_MS);
    const after = vi.spyOn(page, 'after');
    await tabs.sleep(SUSPENDED_MS);
    expect(after).not.toHaveBeenCalled();
  }),
);
