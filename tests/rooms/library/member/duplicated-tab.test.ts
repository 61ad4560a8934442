import { describe, expect, it, vi } from 'vitest';
import { AppHandle } from '../../../../src/rooms/library/member/app-handle.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const isOpenTabLock = (name: string): boolean => name.startsWith('open-tab/');

function duplicate(tabs: SimTabs, original: SimTab): SimTab {
  const copy = tabs.openTab(original.browser);
  for (const [key, value] of original.sessionStorage) copy.sessionStorage.set(key, value);
  return copy;
}

/** Opens the room, and returns the member's name and the virtual time until its first read. */
async function openAndRead(tabs: SimTabs, tab: SimTab): Promise<{ name: string | null; tookMs: number }> {
  const start = tabs.time.now;
  const { cluster } = await tabs.open(tab);
  await cluster.get('key');
  const tookMs = tabs.time.now - start;
  await cluster.ready();
  return { name: cluster.status.name, tookMs };
}

/** A browser may take a while to end a worker, which keeps its lock until then. */
function delayWorkerEnd(tabs: SimTabs, tab: SimTab): void {
  const { thread } = tab.worker ?? expect.unreachable();
  const kill = thread.kill.bind(thread);
  thread.kill = () => tabs.time.after(2000, kill);
}

describe('a duplicated tab becomes a new member without waiting', () => {
  it.each<[string, (original: OpenTab, tabs: SimTabs) => unknown]>([
    ['is idle', () => undefined],
    ['is blocked by a dialog', ({ tab }) => tab.page.freeze()],
    ['has restarted its worker', ({ tab }) => tab.worker?.crash()],
    ['was frozen earlier', ({ tab }, tabs) => tabs.time.after(100, tab.freeze())],
  ])('if the original %s', (_, prepare) =>
    inTabs(async (tabs) => {
      const [, original] = await tabs.gather('aa');
      prepare(original, tabs);
      await tabs.sleep(3000);
      const { name, tookMs } = await openAndRead(tabs, duplicate(tabs, original.tab));
      expect([original.cluster.status.name, name]).toEqual(['B', 'C']);
      expect(tookMs).toBeLessThan(1000);
    })(),
  );
});

describe('a tab gets its own member back', () => {
  it.each<[string, (opened: OpenTab) => unknown]>([
    ['a reload', ({ tab }) => tab.closeWithGoodbye()],
    ['a crash', ({ tab }) => tab.crash()],
    ['an unawaited close()', ({ cluster }) => cluster.close()],
  ])('after %s, although the previous worker still holds the lock', (_, end) =>
    inTabs(async (tabs) => {
      const [, second] = await tabs.gather('ab');
      delayWorkerEnd(tabs, second.tab);
      // Stalling the first worker's four ports keeps close() pending.
      second.tab.stallPorts(500, (port) => port <= 4);
      end(second);
      expect(await openAndRead(tabs, second.tab)).toMatchObject({ name: 'B' });
    })(),
  );

  it(
    'if it is a duplicate that reloads together with its original',
    inTabs(async (tabs) => {
      const [{ tab: original }] = await tabs.gather('a');
      const copy = duplicate(tabs, original);
      await openAndRead(tabs, copy);
      for (const tab of [copy, original]) tab.closeWithGoodbye();
      const reloaded = await Promise.all([copy, original].map((tab) => openAndRead(tabs, tab)));
      expect(reloaded).toMatchObject([{ name: 'B' }, { name: 'A' }]);
    }),
  );
});

describe('the Web Lock that marks a tab as open', () => {
  it(
    'is requested once, however often the status changes',
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      const acquire = vi.spyOn(tab.browser.locks, 'acquire');
      await tabs.open(tab);
      await tabs.gather('b');
      expect(acquire.mock.calls.filter(([, name]) => isOpenTabLock(name))).toHaveLength(1);
    }),
  );

  it.each([
    ['visible', true],
    ['departing', false],
  ] as const)(
    'is held or released after the %s event while the node keeps running (held: %s)',
    (event, isHeld) =>
      inTabs(async (tabs) => {
        const [{ tab }] = await tabs.gather('a');
        const depart = vi.spyOn(AppHandle.prototype, 'depart').mockReturnValue();
        tab.dispatch(event);
        await tabs.sleep(5);
        depart.mockRestore();
        expect(tab.browser.locks.query().held.some(isOpenTabLock)).toBe(isHeld);
      })(),
  );
});
