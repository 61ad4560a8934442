import { describe, expect, it, onTestFinished } from 'vitest';
import { withActions, type ActionScope } from '../../../../../src/rooms/library/actions/index.ts';
import type { PredictedSnapshot, PredictingView } from '../../../../../src/tab/api/types.ts';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';

const increment = (count = '0') => String(Number(count) + 1);

/** A predicted entry ends with `?`. */
function textOf({ entries, pending }: PredictedSnapshot<unknown>): string {
  const texts = entries.map((entry) => `${entry.key}=${String(entry.value)}${entry.pending ? '?' : ''}`);
  return [...texts, ...(pending ? ['pending'] : [])].join(' ');
}

/** All that the view shows from now on. */
function record(view: PredictingView<unknown>): string[] {
  const seen: string[] = [];
  view.subscribe((snapshot) => seen.push(textOf(snapshot)));
  return seen;
}

async function setUp(count = 3, seed = 1) {
  const network = createTestNetwork({ seed, latencyMs: 75 });
  onTestFinished(() => network.close());
  const tabs = await network.openTabs(count, { app: 'test' });
  const [first] = tabs;
  const tab = tabs.at(-1);
  if (first === undefined || tab === undefined) throw new Error('no tabs');
  const { cluster } = tab;
  await cluster.put('a', '0');
  const view = cluster.live({ prefix: '', predict: true });
  await network.until(() => view.getSnapshot().loaded);
  return { network, tab, cluster, other: first.cluster, view, now: () => textOf(view.getSnapshot()) };
}

describe.each([
  ['a follower', 3],
  ['the second of two browsers', 2],
  ['a single tab', 1],
])('in %s', (_, count) => {
  it('put, update and delete are visible immediately, and each is confirmed in a single snapshot', async () => {
    const { cluster, view, now } = await setUp(count);
    const plain = cluster.live({ prefix: '' });
    const seen = record(view);
    for (const [call, predicted] of [
      [() => cluster.put('b', 'new'), 'a=0 b=new? pending'],
      [() => cluster.update('a', increment), 'a=1? b=new pending'],
      [() => cluster.delete('b'), 'a=1 pending'],
      [() => cluster.delete({ prefix: '' }), 'pending'],
    ] as const) {
      const before = plain.getSnapshot();
      const written = call();
      expect([now(), plain.getSnapshot()]).toEqual([predicted, before]);
      await written;
      expect(view.getSnapshot()).toMatchObject({ pending: false, entries: plain.getSnapshot().entries });
    }
    expect(seen).toEqual([
      'a=0',
      'a=0 b=new? pending',
      'a=0 b=new',
      'a=1? b=new pending',
      'a=1 b=new',
      'a=1 pending',
      'a=1',
      'pending',
      '',
    ]);
  });
});

it('a predicted entry has revision 0, and the other entries keep their identity', async () => {
  const { cluster, view } = await setUp();
  const [stored] = view.getSnapshot().entries;
  const written = cluster.put('b', 'new');
  const predicted = { key: 'b', value: 'new', revision: 0, createdRevision: 0, version: 0, pending: true };
  expect(view.getSnapshot().entries).toEqual([stored, predicted]);
  const { revision } = await written;
  expect(view.getSnapshot().entries[0]).toBe(stored);
  expect(view.getSnapshot()).toMatchObject({ revision, loaded: true, stale: false });
});

it('a failed write is rolled back before its error reaches the caller, and the next write works', async () => {
  const { network, tab, cluster, now } = await setUp();
  await network.isolate(tab);
  await network.until(() => !cluster.status.hasQuorum);
  for (const call of [
    () => cluster.put('a', 'lost'),
    () => cluster.update('a', increment),
    () => cluster.delete({ prefix: 'a' }),
  ]) {
    const failed = call().catch(now);
    expect(now()).toContain('pending');
    expect(await failed).toBe('a=0');
  }
  await network.heal();
  await cluster.ready();
  await cluster.update('a', increment);
  expect(now()).toBe('a=1');
});

it('a call that is invalid or throws predicts nothing', async () => {
  const { cluster, view } = await setUp();
  const seen = record(view);
  const refuse = () => {
    throw new Error('No.');
  };
  await expect(cluster.put('a', 'x', { timeoutMs: -1 })).rejects.toMatchObject({ code: 'invalid' });
  await expect(cluster.update('a', () => 7 as never)).rejects.toMatchObject({ code: 'invalid' });
  await expect(cluster.update(7 as never, increment)).rejects.toMatchObject({ code: 'invalid' });
  await expect(cluster.update('a', refuse)).rejects.toThrow('No.');
  await expect(cluster.update('a', () => Promise.reject(new Error('No.')))).rejects.toThrow('No.');
  expect(seen).toEqual(['a=0']);
  expect(() => cluster.live({ key: 'a', predict: 'yes' as never })).toThrow(
    'predict: expected true or false',
  );
});

it('a view opened later shows pending writes, and a closed view stops updating', async () => {
  const { network, cluster, view, now } = await setUp();
  view.close();
  const written = Promise.all([cluster.put('b', 'new'), cluster.update('a', increment)]);
  const later = cluster.live({ prefix: '', predict: true });
  expect(later.getSnapshot()).toMatchObject({ loaded: false, stale: false, pending: true });
  await network.until(() => later.getSnapshot().stale);
  expect([later.getSnapshot().loaded, textOf(later.getSnapshot())]).toEqual([false, 'a=1? b=new? pending']);
  await written;
  expect([textOf(later.getSnapshot()), now()]).toEqual(['a=1 b=new', 'a=0']);
});

it('an update callback runs only once if no view predicts its key', async () => {
  const { cluster, view } = await setUp();
  view.close();
  cluster.live({ key: 'other', predict: true });
  let runs = 0;
  await cluster.update('a', () => String((runs += 1)));
  expect(runs).toBe(1);
});

it('an async update is visible once it has read its key, and a random update shows the value it stores', async () => {
  const { cluster, view } = await setUp();
  const seen = record(view);
  await cluster.update('a', (count) => Promise.resolve(increment(count)));
  let draws = 10;
  await cluster.update('a', () => String((draws += 1)));
  expect(seen).toEqual(['a=0', 'a=1? pending', 'a=1', 'a=11? pending', 'a=12? pending', 'a=12']);
});

it('closing the cluster rolls back its predictions', async () => {
  const { cluster, view } = await setUp(1);
  const written = cluster.put('a', 'x').catch(() => undefined);
  await cluster.close();
  await written;
  expect(view.getSnapshot()).toMatchObject({ pending: false, error: null });
});

describe.each([1, 2, 3, 4, 5, 6])('seed %i', (seed) => {
  it('rapid writes to one key never revert to an older value', async () => {
    const { network, cluster, view } = await setUp(3, seed);
    const seen = record(view);
    const toggle = (done?: string) => (done === undefined ? null : done === 'no' ? 'yes' : 'no');
    const writes = [cluster.put('b', 'no'), cluster.update('b', toggle)];
    await network.sleep(20 * seed);
    writes.push(cluster.update('b', toggle));
    await network.sleep(40 * seed);
    writes.push(cluster.delete('b'));
    await Promise.all(writes);
    const values = seen.map((text) => /b=(\w+)/.exec(text)?.[1] ?? '-');
    expect(values.filter((value, at) => value !== values[at - 1])).toEqual(['-', 'no', 'yes', 'no', '-']);
  });

  it('updates concurrent with another tab’s are each applied once', async () => {
    const { network, cluster, other, view } = await setUp(3, seed);
    const writes = [];
    const counts: number[] = [];
    view.subscribe(({ entries }) => counts.push(Number(entries[0]?.value)));
    for (let click = 1; click <= 8; click += 1) {
      writes.push(cluster.update('a', increment));
      expect((counts.at(-1) ?? 0) % 100).toBe(click);
      if (click % 2 === 0) writes.push(other.update('a', (count) => String(Number(count) + 100)));
      await network.sleep(25 * seed);
    }
    await Promise.all(writes);
    await network.until(() => counts.at(-1) === 408);
    expect(counts).toEqual(counts.toSorted((one, next) => one - next));
  });
});

it('an update whose result is lost is not reapplied on top of a later write', async () => {
  const { network, tab, cluster, other, view } = await setUp();
  const seen = record(view);
  const written = cluster.update('a', increment);
  await network.sleep(20);
  const fault = await network.drop({ to: tab });
  await network.sleep(300);
  await other.update('a', (count) => String(Number(count) + 100));
  await fault.heal();
  await written;
  await network.sleep(1000);
  expect(seen).toEqual(['a=0', 'a=1? pending', 'a=101']);
});

it('a view keeps its predictions when another one closes', async () => {
  const { cluster, now } = await setUp();
  const other = cluster.live({ key: 'a', predict: true });
  const written = [cluster.put('a', '5')];
  other.close();
  written.push(cluster.update('a', increment));
  expect(now()).toBe('a=6? pending');
  await Promise.all(written);
});

it('an update that conflicts is predicted from the new value, and does not hide a later put', async () => {
  const { network, cluster, other, view, now } = await setUp();
  const seen = record(view);
  const written = [other.put('a', '100'), cluster.update('a', increment)];
  await network.until(() => now() === 'a=101? pending');
  written.push(cluster.put('a', '200'));
  expect(now()).toBe('a=200? pending');
  await Promise.all(written);
  expect(seen.slice(0, 4)).toEqual(['a=0', 'a=1? pending', 'a=101? pending', 'a=200? pending']);
});

it('an action view opened later shows the pending actions for its keys', async () => {
  const { network, tab, cluster } = await setUp();
  const { live, run } = withActions(cluster, {
    version: 1,
    actions: { set: (tx, key: string) => tx.put(key, 'x') },
  });
  const first = live({ prefix: '' });
  await run('set', 'a');
  const fault = await network.hold({ from: tab });
  const written = Promise.all([run('set', 'b'), run('set', 'c')]);
  await network.until(() => first.getSnapshot().pending);
  const later = live({ key: 'b' });
  await network.until(() => later.getSnapshot().loaded);
  expect(textOf(later.getSnapshot())).toBe('b=x? pending');
  await fault.heal();
  await written;
});

it('an action view shows pending plain writes only with the predict option', async () => {
  const { network, cluster } = await setUp();
  const actions = withActions(cluster, { version: 1, actions: { set: (tx) => tx.put('c', 'action') } });
  const views = [actions.live({ prefix: '' }), actions.live({ prefix: '', predict: true })];
  await network.until(() => views.every((view) => view.getSnapshot().loaded));
  const now = () => views.map((view) => textOf(view.getSnapshot()));
  const written = Promise.all([cluster.update('a', increment), actions.run('set')]);
  expect(now()).toEqual(['a=0', 'a=1? pending']);
  await network.sleep(20);
  expect(now()).toEqual(['a=0 c=action? pending', 'a=1? c=action? pending']);
  await written;
  expect(now()).toEqual(['a=1 c=action', 'a=1 c=action']);
});

describe('a view that predicts actions and writes', () => {
  async function setUpActions() {
    const { network, cluster, other } = await setUp();
    const rules = {
      version: 1,
      actions: {
        add: async (tx: ActionScope<string>, text: string) =>
          tx.put('a', `${(await tx.get('a'))?.value}${text}`),
        list: async (tx: ActionScope<string>) =>
          tx.put('a', (await tx.entries({ prefix: 'b' })).map(({ value }) => value).join()),
      },
    };
    await withActions(other, rules).run('add', '');
    const { live, run } = withActions(cluster, rules);
    const view = live({ key: 'a', predict: true });
    await network.sleep(1000);
    const soon = () => network.sleep(15).then(() => textOf(view.getSnapshot()));
    return { cluster, live, run, soon };
  }

  it('applies them in call order', async () => {
    const { cluster, run, soon } = await setUpActions();
    const written: Promise<unknown>[] = [run('add', '1'), cluster.update('a', (text) => `${text}2`)];
    expect(await soon()).toBe('a=012? pending');
    written.push(run('add', '3'));
    expect(await soon()).toBe('a=0123? pending');
    written.push(cluster.put('a', 'x'));
    expect(await soon()).toBe('a=x? pending');
    await Promise.all(written);
  });

  it('lets an action read earlier pending writes in a range until they are rolled back', async () => {
    const { cluster, live, run, soon } = await setUpActions();
    await cluster.put('b0', 'deleted');
    live({ key: 'other', predict: true }).close();
    const written = [cluster.delete({ prefix: 'b' }), cluster.put('b1', 'x')];
    // It times out after the first look at the view, and before a round trip has passed.
    const failed = cluster.put('b2', 'y', { timeoutMs: 30 }).catch(() => undefined);
    const later = [run('list'), cluster.put('b3', 'z')];
    expect(await soon()).toBe('a=x,y? pending');
    await failed;
    expect(await soon()).toBe('a=x? pending');
    await Promise.all([...written, ...later]);
  });
});

it('a burst of writes triggers only a few notifications, and the snapshot is always current', async () => {
  const { network, cluster, view } = await setUp(1);
  const views = [view, withActions(cluster, { version: 1, actions: {} }).live({ prefix: '', predict: true })];
  await network.sleep(1000);
  const seen = views.map(record);
  const written = Array.from({ length: 300 }, (_, at) => {
    const write = cluster.put(`b${at}`, 'x');
    expect(views.map((each) => each.getSnapshot().entries.length)).toEqual([at + 2, at + 2]);
    return write;
  });
  await Promise.resolve();
  for (const texts of seen) expect(texts.at(-1)).toContain('b299=x?');
  await Promise.all(written);
  for (const texts of seen) {
    expect(texts.length).toBeLessThan(15);
    expect(texts.at(-1)).not.toContain('pending');
  }
});
