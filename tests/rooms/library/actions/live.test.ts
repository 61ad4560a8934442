import { expect, it } from 'vitest';
import { withActions, type ActionView } from '../../../../src/rooms/library/actions/index.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const FAR = { networkMs: [100, 100], portMs: [0, 5] } as const;
const actions = {
  add,
  addIfLucky: async (tx: Tx, key: string) => {
    if (!tx.isPrediction) throw new Error('Unlucky.');
    await add(tx, key, 100);
  },
  append: async (tx: Tx, text: string) => tx.put(`list/${await add(tx, 'length')}`, text),
  clear: async (tx: Tx) => {
    for (const { key } of await tx.entries({ from: 'list/1', to: 'list/9' })) tx.delete(key);
  },
};
const OPTIONS = { version: 1, actions };

/** Each snapshot as one line. A star marks a pending entry, and a last star a pending snapshot. */
async function framesOf(tabs: SimTabs, view: ActionView<unknown>): Promise<string[]> {
  const frames: string[] = [];
  await tabs.until(() => view.getSnapshot().loaded && !view.getSnapshot().stale);
  view.subscribe(({ entries, pending }) => {
    const shown = entries.map((entry) => `${String(entry.value)}${entry.pending ? '*' : ''}`);
    frames.push([...shown, ...(pending ? ['*'] : [])].join(' '));
  });
  return frames;
}

it(
  'a view shows a pending action immediately, and then its confirmed result without flicker',
  inTabs(async (tabs) => {
    const [, b] = await threeWith(tabs, () => OPTIONS);
    const frames = await framesOf(tabs, b.live({ key: 'n' }));
    const calls = [b.run('add', 'n'), b.run('add', 'other')];
    await tabs.sleep(0);
    expect(frames).toEqual(['', '1* *']);
    await tabs.sleep(100);
    calls.push(b.run('add', 'n'));
    await Promise.all(calls);
    expect(frames).toEqual(['', '1* *', '2* *', '2']);
  }, FAR),
);

it(
  'a rejected action is rolled back, including in the predictions that depended on it',
  inTabs(async (tabs) => {
    const [, b] = await threeWith(tabs, () => OPTIONS);
    const frames = await framesOf(tabs, b.live({ key: 'n' }));
    const rejected = b.run('addIfLucky', 'n').catch(() => [...frames]);
    await tabs.sleep(150);
    await b.run('add', 'n');
    expect(await rejected).toEqual(['', '100* *', '101* *', '1* *']);
    expect(frames.at(-1)).toBe('1');
  }, FAR),
);

it(
  'a prediction reads keys outside the view, and is rebased on other tabs’ writes without duplicates',
  inTabs(async (tabs) => {
    const [a, b] = await threeWith(tabs, () => OPTIONS);
    const frames = await framesOf(tabs, b.live({ prefix: 'list/' }));
    await Promise.all([a.run('append', 'theirs'), b.run('append', 'mine')]);
    expect(frames).toEqual(['', 'mine* *', 'theirs mine* *', 'theirs mine']);
    const cleared = b.run('clear');
    await tabs.sleep(0);
    expect(frames.at(-1)).toBe('*');
    await cleared;
    expect(frames.slice(4)).toEqual(['*', '']);
  }, FAR),
);

it(
  'an action that awaits external work is not predicted, and does not block views',
  inTabs(async (tabs) => {
    let runs = 0;
    const slow = async (tx: Tx) => {
      runs += 1;
      await tabs.sleep(1000);
      return add(tx, 'n', 10);
    };
    const [a, b] = await threeWith(tabs, () => ({ version: 1, actions: { add, slow } }));
    const frames = await framesOf(tabs, b.live({ prefix: '' }));
    const calls = [b.run('slow'), b.run('add', 'm'), a.cluster.put('k', 'v')];
    await tabs.sleep(700);
    expect(frames).toEqual(['', '1* *', 'v 1* *']);
    await Promise.all(calls);
    expect([frames.at(-1), runs]).toEqual(['v 1 10', 2]);
  }, FAR),
);

it(
  'a view reuses its snapshot while its keys are unchanged, survives a node restart, and can be closed',
  inTabs(async (tabs) => {
    const { tab, cluster, run, live } = await openWith(tabs, OPTIONS);
    await cluster.put('k/a', 1);
    const view = live({ prefix: 'k/' });
    const closed = live({ prefix: 'k/' });
    const frames = await framesOf(tabs, closed);
    const before = view.getSnapshot();
    closed.close();
    await run('add', 'other');
    tab.worker?.crash();
    await run('add', 'other');
    expect(view.getSnapshot()).toBe(before);
    await cluster.put('k/b', 2);
    expect(view.getSnapshot().entries).toMatchObject([{ value: 1 }, { value: 2 }]);
    expect(view.getSnapshot().entries[0]).toBe(before.entries[0]);
    expect(frames).toEqual(['1']);
    expect(() => live({ key: '' })).toThrow('key: expected');
  }),
);

it.each([
  ['seat/', 'seat/'],
  ['seat/', 'seat/1'],
  ['other', 'seat/'],
])('after a view of %s, a view of %s omits keys deleted in between', (first, prefix) =>
  inTabs(async (tabs) => {
    const { tab, cluster, live } = await openWith(tabs, { version: 1, actions: { add } });
    await cluster.put('seat/1', 'taken');
    const earlier = live({ prefix: first });
    await tabs.until(() => earlier.getSnapshot().loaded);
    // The node sends no further message until the page has taken this one.
    tab.stallPorts(1000, (_, message) => 'changes' in Object(message));
    const brief = [live({ prefix: 'unused' }), live({ prefix: 'seat/' })];
    await tabs.sleep(100);
    void cluster.put('seat/2', 'taken');
    await tabs.sleep(100);
    for (const each of [earlier, ...brief]) each.close();
    await tabs.sleep(100);
    void cluster.delete({ prefix: 'seat/' });
    await tabs.sleep(100);
    const view = live({ prefix });
    await tabs.sleep(2000);
    expect(view.getSnapshot()).toMatchObject({ loaded: true, entries: [] });
  })(),
);

it(
  'a view reopened while the restarted node lags omits keys deleted in the meantime',
  inTabs(async (tabs) => {
    const [host, { tab, cluster }] = await tabs.openThree();
    const { live } = withActions(cluster, { version: 1, actions: {} });
    const first = live({ prefix: 'k/' });
    await tabs.sleep(1000);
    await cluster.transact({ then: ['k/kept', 'k/deleted'].map((key) => ({ put: key, value: 'v' })) });
    tab.browser.isOffline = true;
    tab.worker?.crash();
    first.close();
    await host.cluster.delete('k/deleted');
    await tabs.sleep(2000);
    const second = live({ prefix: 'k/' });
    tab.browser.isOffline = false;
    await tabs.until(() => second.getSnapshot().loaded && !second.getSnapshot().stale);
    expect(second.getSnapshot().entries.map(({ key }) => key)).toEqual(['k/kept']);
  }),
);
