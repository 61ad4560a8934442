import { describe, expect, it, onTestFinished } from 'vitest';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import { OrderedCalls } from '../../../../../src/node/calls/ordered-calls.ts';
import { patch } from '../../../../sim/scenarios/tabs/patch.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';
import { frameOf, framesIn, VIEW_KINDS } from '../../../../support/view-frames.ts';

const DISHES = { prefix: 'dish/' };
const LOCAL = { consistency: 'local' } as const;

/** The second browser has a salad in its copy, and is offline. */
async function cutOff(tabs: SimTabs): Promise<[OpenTab, OpenTab]> {
  const [host, other] = await tabs.gather('ab');
  await other.cluster.put('dish/1', 'salad');
  await tabs.sleep(1500);
  other.tab.browser.isOffline = true;
  return [host, other];
}

/** Resolves once the node runs. */
async function reload(tabs: SimTabs, { tab }: OpenTab): Promise<OpenTab> {
  tab.crash();
  const opened = await tabs.open(tab);
  await opened.cluster.get('dish/1', LOCAL);
  return opened;
}

describe.each(VIEW_KINDS)('%s', (_, live) => {
  it(
    'shows local data immediately, loads after a second, and is stale until a majority responds',
    inTabs(async (tabs) => {
      const [, other] = await cutOff(tabs);
      const { tab, cluster } = await reload(tabs, other);
      const view = live(cluster, DISHES);
      const frames = framesIn(view);
      await tabs.sleep(50);
      const [entry] = view.getSnapshot().entries;
      await tabs.sleep(900);
      expect(frames).toEqual(['', 'stale salad']);
      await tabs.sleep(200);
      expect(frames.at(-1)).toBe('loaded stale salad');
      await tabs.sleep(35_000);
      expect(view.getSnapshot().stale).toBe(true);
      tab.browser.isOffline = false;
      await tabs.until(() => !view.getSnapshot().stale);
      expect(frames).toEqual(['', 'stale salad', 'loaded stale salad', 'loaded salad']);
      expect(view.getSnapshot().entries[0]).toBe(entry);
    }),
  );

  it.each([50, 2000])('stays stale until it has caught up if the node restarts after %i ms', (afterMs) =>
    inTabs(async (tabs) => {
      const [host, { tab, cluster }] = await cutOff(tabs);
      await host.cluster.put('dish/1', 'soup');
      const view = live(cluster, DISHES);
      const frames = framesIn(view);
      await tabs.sleep(afterMs);
      tab.worker?.crash();
      await tabs.sleep(5000);
      expect(frames).toEqual(['', 'stale salad', 'loaded stale salad']);
      tab.browser.isOffline = false;
      await tabs.until(() => !view.getSnapshot().stale);
      expect(frames.filter((frame) => !frame.includes('stale'))).toEqual(['', 'loaded soup']);
    })(),
  );

  it(
    'is stale until its own quorum read succeeds, and does not become stale again',
    inTabs(async (tabs) => {
      const [host, { tab, cluster }] = await tabs.gather('ab');
      await cluster.put('dish/1', 'salad');
      const earlier = live(cluster, DISHES);
      await tabs.sleep(1000);
      tab.browser.isOffline = true;
      await host.cluster.put('other', 'key');
      const later = live(cluster, DISHES);
      await tabs.sleep(3000);
      expect(frameOf(earlier.getSnapshot())).toBe('loaded salad');
      expect(frameOf(later.getSnapshot())).toBe('loaded stale salad');
      tab.browser.isOffline = false;
      await cluster.get('other', { timeoutMs: 60_000 });
      await tabs.sleep(200);
      expect(frameOf(later.getSnapshot())).toBe('loaded salad');
    }),
  );

  it.each(['first', 'second'])('does not reuse the %s view’s in-flight quorum read', (which) =>
    inTabs(async (tabs) => {
      const [host, { tab, cluster }] = await tabs.gather('ab');
      await cluster.put('dish/1', 'salad');
      if (which === 'second') live(cluster, DISHES);
      tab.browser.linkDelaysMs.set(host.tab.browser, 300);
      await tabs.sleep(3000);
      live(cluster, DISHES);
      // The leader has responded to that view's read.
      await tabs.sleep(450);
      await host.cluster.put('dish/1', 'soup');
      const frames = framesIn(live(cluster, DISHES));
      await tabs.sleep(3000);
      expect(frames.filter((frame) => !frame.includes('stale'))).toEqual(['', 'loaded soup']);
    })(),
  );

  it(
    'in another tab shows the replica as soon as it arrives, and never an empty one',
    inTabs(async (tabs) => {
      const [first] = await tabs.gather('a');
      await first.cluster.put('dish/1', 'salad');
      await tabs.sleep(1500);
      // The majority's confirmation may arrive together with the copy. The view then has no stale frame.
      const confirmLater = patch(OrderedCalls.prototype, 'read', (read) => (timeoutMs, done) => {
        read(timeoutMs, (failure) => tabs.time.after(100, () => done(failure)));
      });
      onTestFinished(confirmLater());
      const { cluster } = await tabs.open(tabs.openTab(first.tab.browser));
      const frames = framesIn(live(cluster, DISHES));
      await tabs.sleep(3000);
      expect(frames).toEqual(['', 'stale salad', 'loaded salad']);
    }),
  );
});

it(
  'a presence does not emit unconfirmed local data before it has loaded',
  inTabs(async (tabs) => {
    const [, { tab, cluster }] = await cutOff(tabs);
    const present = cluster.presence('others');
    const frames = framesIn(present);
    const startedAt = tabs.time.now;
    await tabs.until(() => present.getSnapshot().loaded);
    expect(tabs.time.now - startedAt).toBeGreaterThanOrEqual(950);
    await tabs.sleep(100);
    tab.browser.isOffline = false;
    await tabs.until(() => !present.getSnapshot().stale);
    expect(frames).toEqual(['', 'loaded stale', 'loaded']);
  }),
);

it(
  'an action view shows a prediction on top of unconfirmed local data',
  inTabs(async (tabs) => {
    const [, { cluster }] = await cutOff(tabs);
    const { run, live } = withActions(cluster, {
      version: 1,
      actions: { bring: (tx) => tx.put('dish/2', 'soup') },
    });
    const view = live(DISHES);
    run('bring').catch(() => undefined);
    await tabs.sleep(50);
    expect(frameOf(view.getSnapshot())).toBe('stale salad soup');
  }),
);

it(
  'a guest’s action view stays stale while the guest is at its watch limit',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    const { guest } = await visit(tabs, await cluster.invite({ read: ['dish/'] }));
    const { live } = withActions(guest, { version: 1, actions: {} });
    const others = Array.from({ length: 99 }, () => guest.live(DISHES));
    await tabs.sleep(3000);
    const view = live(DISHES);
    await tabs.sleep(3000);
    expect(frameOf(view.getSnapshot())).toBe('loaded stale');
    others[0]?.close();
    await tabs.sleep(2000);
    expect(frameOf(view.getSnapshot())).toBe('loaded');
  }),
);
