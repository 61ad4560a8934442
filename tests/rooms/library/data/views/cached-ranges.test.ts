import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import type { Range } from '../../../../../src/rooms/library/index.ts';
import { openWith, type Tx } from '../../../../support/sim-actions.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';
import { frameOf, framesIn, VIEW_KINDS } from '../../../../support/view-frames.ts';

const ACTIONS = { version: 1, actions: { set: (tx: Tx, key: string, value: number) => tx.put(key, value) } };
const prefix = 'talk/';
// A view of actions also loads spare keys after its limit, so these pages have bounds, which make it need the cache.
const FIRST = { to: 'talk/4' };
const SECOND = { from: 'talk/4' };

type OpenView = (typeof VIEW_KINDS)[number][1];
/** New values by the number of the talk. Null deletes it. */
type Changes = Record<string, unknown>;

/** A guest caches the range `cached` of six talks, moves to `shown`, receives the changes there, and goes offline. */
async function goOffline(tabs: SimTabs, open: OpenView, cached: Range, shown: Range, changes: Changes) {
  const host = await openWith(tabs, ACTIONS);
  for (const value of [1, 2, 3, 4, 5, 6]) await host.cluster.put(`${prefix}${value}`, value);
  const link = await host.cluster.invite({ read: [prefix], actions: ['set'] });
  const options = { cache: true, schemas: { [prefix]: z.number() }, logger: () => undefined };
  const { guest, tab } = await visit(tabs, link, tabs.openTab(), options);
  const replaces = open(guest, { prefix, ...cached });
  await tabs.sleep(2000);
  const view = open(guest, { prefix, ...shown, replaces });
  await tabs.sleep(2000);
  for (const [talk, value] of Object.entries(changes))
    await (value === null ? host.cluster.delete(prefix + talk) : host.cluster.put(prefix + talk, value));
  await tabs.sleep(2000);
  tab.browser.isOffline = true;
  await tabs.sleep(15_000);
  return { guest, browser: tab.browser, view };
}

describe.each(VIEW_KINDS)('an offline guest that changes the range of %s', (_, open) => {
  it.each<[string, Range, Range, Changes, string]>([
    ['sees the next page', SECOND, FIRST, { 1: 7 }, '4 5 6'],
    ['sees the page before a limited one', { limit: 2 }, { limit: 2, from: 'talk/3' }, { 3: 7 }, '1 2'],
    ['sees the previous page', FIRST, SECOND, { 5: 7 }, '1 2 3'],
    ['sees the other end of the list', { limit: 3, reverse: true }, FIRST, { 1: 7 }, '6 5 4'],
    [
      'sees an overlapping page whose common rows are unchanged',
      { from: 'talk/3' },
      FIRST,
      { 1: 7 },
      '3 4 5 6',
    ],
    ['sees a longer list after a write that changed no row', { limit: 5 }, FIRST, { 0: null }, '1 2 3 4 5'],
    ['sees the next page although this one hides a row', SECOND, FIRST, { 1: 'not a number' }, '4 5 6'],
    [
      'sees a short list reversed, with its newest rows',
      { reverse: true },
      {},
      { 1: 7, 4: null },
      '6 5 3 2 7',
    ],
    ['sees a shorter list with its newest rows', { limit: 2 }, FIRST, { 1: 7 }, '7 2'],
    ['does not see an old value return', { limit: 5 }, FIRST, { 1: 7 }, '7 2 3'],
    ['does not see a deleted row return', { limit: 5 }, FIRST, { 2: null }, '1 3'],
    ['does not see a new row disappear', { limit: 5 }, FIRST, { 0: 7 }, '7 1 2 3'],
  ])('%s', (_name, cached, shown, changes, values) =>
    inTabs(async (tabs) => {
      const { guest, browser, view: replaces } = await goOffline(tabs, open, cached, shown, changes);
      const view = open(guest, { prefix, ...cached, replaces });
      const frames = framesIn(view);
      await tabs.sleep(20_000);
      expect(new Set(frames.map((frame) => frame.replace('loaded ', '')))).toEqual(
        new Set([`stale ${values}`]),
      );

      browser.isOffline = false;
      await tabs.until(() => view.getSnapshot().loaded && !view.getSnapshot().stale);
    })(),
  );
});

describe.each(VIEW_KINDS)('an offline guest that passes through other ranges of %s', (_, open) => {
  const cached = { to: 'talk/6' };

  it.each<[string, Changes, string]>([
    ['does not see an old value return', { 1: 7 }, 'stale'],
    ['does not see a deleted row return', { 2: null }, 'stale'],
    ['does not see a new row disappear', { 0: 7 }, 'stale'],
    ['sees a cached range whose rows are unchanged', { 0: null }, 'stale 1 2 3 4 5'],
  ])('%s', (_name, changes, frame) =>
    inTabs(async (tabs) => {
      const { guest, browser, view: first } = await goOffline(tabs, open, cached, FIRST, changes);
      let view = first;
      // These ranges are empty, and each makes the one before it redundant, so they cannot evict the first.
      for (let left = 40; left > 0; left -= 1)
        view = open(guest, { prefix, from: 'talk/35', to: 'talk/36', replaces: view });
      view = open(guest, { prefix, ...cached, replaces: view });
      await tabs.sleep(1000);
      expect(frameOf(view.getSnapshot())).toBe(frame);

      browser.isOffline = false;
      await tabs.until(() => view.getSnapshot().loaded && !view.getSnapshot().stale);
    })(),
  );
});

it(
  'an offline guest does not see an old value return after an older cached page',
  inTabs(async (tabs) => {
    const open: OpenView = (client, scope) => client.live(scope);
    const { guest, browser, view: second } = await goOffline(tabs, open, { limit: 5 }, SECOND, {});
    browser.isOffline = false;
    let view = open(guest, { prefix, ...FIRST, replaces: second });
    await tabs.until(() => view.getSnapshot().loaded);
    await withActions(guest, ACTIONS).run('set', 'talk/1', 7);
    browser.isOffline = true;
    await tabs.sleep(15_000);
    const frames = [SECOND, { limit: 5 }, FIRST].map((range) => {
      view = open(guest, { prefix, ...range, replaces: view });
      return frameOf(view.getSnapshot());
    });
    expect(frames).toEqual(['stale 4 5 6', 'stale 4 5 6', 'stale 7 2 3']);
  }),
);

it.each<[Range, string]>([
  [{ limit: 3, from: 'talk/4' }, 'stale 4 5 6'],
  [{ limit: 3, reverse: true }, 'stale 6 5 4'],
])('an offline guest leaves a page that only its limit ends, for %j', (cached, frame) =>
  inTabs(async (tabs) => {
    const open: OpenView = (client, scope) => client.live(scope);
    const { guest, view: replaces } = await goOffline(
      tabs,
      open,
      cached,
      { limit: 3 },
      { 1: 'not a number' },
    );
    expect(frameOf(open(guest, { prefix, ...cached, replaces }).getSnapshot())).toBe(frame);
  })(),
);

it(
  'an offline guest’s cached range hides no prediction, and appears when that has ended',
  inTabs(async (tabs) => {
    const open: OpenView = (client, scope) => withActions(client as never, ACTIONS).live(scope);
    const { guest, view: replaces } = await goOffline(tabs, open, { to: 'talk/6' }, { to: 'talk/3' }, {});
    const outcome = withActions(guest, ACTIONS)
      .run('set', 'talk/1', 7)
      .catch(() => 'rejected');
    await tabs.sleep(100);
    const view = open(guest, { prefix, to: 'talk/6', replaces });
    await tabs.sleep(100);
    expect(frameOf(view.getSnapshot())).toBe('stale 7 2');
    expect(await outcome).toBe('rejected');
    await tabs.sleep(100);
    expect(frameOf(view.getSnapshot())).toBe('stale 1 2 3 4 5');
    expect(view.getSnapshot()).toHaveProperty('pending', false);
  }),
);

it(
  'an offline guest’s call does not make a cached view of actions render again',
  inTabs(async (tabs) => {
    const open: OpenView = (client, scope) => withActions(client as never, ACTIONS).live(scope);
    const { guest, view: replaces } = await goOffline(tabs, open, SECOND, FIRST, {});
    const view = open(guest, { prefix, ...SECOND, replaces });
    const snapshot = view.getSnapshot();
    await expect(withActions(guest, ACTIONS).run('set', 'talk/1', 7)).rejects.toThrow();
    await tabs.sleep(100);
    expect(view.getSnapshot()).toBe(snapshot);
  }),
);
