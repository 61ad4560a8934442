import { afterEach, describe, expect, it, vi } from 'vitest';
import type { KeyChange } from '../../../../../src/tab/api/types.ts';
import { Watch } from '../../../../../src/tab/data/reads/watch.ts';
import { KeyValueMachine } from '../../../../../src/core/kv/machine.ts';
import { CLUSTER_VERSION } from '../../../../../src/core/common/cluster-version.ts';
import type { WatchScope } from '../../../../../src/node/contract/contract.ts';
import { Watches, MAX_BACKLOG, TRIMMED_BACKLOG } from '../../../../../src/node/operations/watches.ts';
import { systemClock } from '../../../../../src/shared/base/clock.ts';
import { entryAt } from '../../../../support/entry-context.ts';
import { captured, restore } from '../../../../support/captured.ts';
import { asChanges, reportingGaps } from '../../../../../src/tab/data/reads/watch-formats.ts';

type Told = KeyChange<string>;
type State = Readonly<Record<string, string>>;
type TextChange = readonly [key: string, value: string | null];

const changeOf = ({ key, value }: Told): TextChange => [key, value];

/** The part of a node that watches need. */
class WatchedNode {
  readonly values = new KeyValueMachine();
  readonly watches = new Watches(this.values, systemClock);

  /** `revision`: of the entry with which the cluster got its cluster version. */
  constructor(
    state: State = {},
    private revision = 1,
  ) {
    this.values.upgrade(1, CLUSTER_VERSION, revision);
    this.values.listener = this.watches;
    for (const [key, value] of Object.entries(state)) this.set(key, value);
  }

  set(key: string, value: string | null): void {
    this.revision += 1;
    this.values.transact([{ op: 'SET', key, val: value }], entryAt(this.revision));
  }

  /** As the leader's snapshot does it. */
  replaceState(state: State): void {
    const { values } = new WatchedNode(state, this.revision + 1000);
    restore(this.values, captured(values, CLUSTER_VERSION), CLUSTER_VERSION);
    this.revision = values.revision;
  }
}

const opened: Watch<Told>[] = [];
afterEach(() => {
  for (const watch of opened.splice(0)) watch.end(null);
});

function follow(watch: Watch<Told>, node: WatchedNode): void {
  watch.follow(new MessageChannel(), (scope, port) => node.watches.add(scope, port));
}

function watchOf(
  node: WatchedNode,
  scope: WatchScope = { prefix: '' },
  onEnd = (): void => undefined,
  onMissed = (): void => undefined,
): Watch<Told> {
  const watch = new Watch(
    scope,
    reportingGaps(
      scope,
      { onMissed },
      asChanges(scope, (change) => change),
    ),
    onEnd,
  );
  opened.push(watch);
  follow(watch, node);
  return watch;
}

async function take(watch: Watch<Told>, count: number): Promise<TextChange[]> {
  const taken: TextChange[] = [];
  while (taken.length < count) {
    const { done, value } = await watch.next();
    if (done === true) break;
    taken.push(changeOf(value));
  }
  return taken;
}

/** The last key of all, since a state is told in the order of the keys. */
const END = '\uffff';

/** All that is told until the key `END` changes: so a test sees also what should not have been told. */
async function takeToEnd(watch: Watch<Told>, node: WatchedNode): Promise<TextChange[]> {
  node.set(END, '');
  const taken: TextChange[] = [];
  for (;;) {
    const { done, value } = await watch.next();
    if (done === true || value.key === END) return taken;
    taken.push(changeOf(value));
  }
}

const nextTask = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

const DONE = { done: true, value: undefined };

describe('a watch', () => {
  it('reports the initial state, and then each change in order', async () => {
    const node = new WatchedNode({ 'seat/1': 'Ada', 'seat/2': 'Bo', other: 'x' });
    const watch = watchOf(node, { prefix: 'seat/' });
    expect(await take(watch, 2)).toEqual([
      ['seat/1', 'Ada'],
      ['seat/2', 'Bo'],
    ]);
    const changes: TextChange[] = [
      ['seat/2', 'Cleo'],
      ['seat/1', null],
      ['seat/2', 'Dan'],
      ['seat/1', 'Eve'],
    ];
    for (const [key, value] of changes) {
      node.set(key, value);
      node.set('other', value);
    }
    node.set('seat/end', '');
    expect(await take(watch, 5)).toEqual([...changes, ['seat/end', '']]);
  });

  it('on keys that do not exist waits until one is created', async () => {
    const node = new WatchedNode({ other: 'x' });
    const first = take(watchOf(node, { prefix: 'seat/' }), 1);
    await nextTask();
    node.set('seat/1', 'Ada');
    expect(await first).toEqual([['seat/1', 'Ada']]);
  });

  it('on one key reports null if the key does not exist, and ignores other keys', async () => {
    const node = new WatchedNode({ 'seat/12': 'Ada' });
    const watch = watchOf(node, { key: 'seat/1' });
    expect(await take(watch, 1)).toEqual([['seat/1', null]]);
    node.set('seat/12', 'Bo');
    node.set('seat/1', 'Cleo');
    expect(await take(watch, 1)).toEqual([['seat/1', 'Cleo']]);
    expect(await take(watchOf(node, { key: 'seat/1' }), 1)).toEqual([['seat/1', 'Cleo']]);
  });

  it('reports only the differences, including deletions, when a snapshot replaces the state', async () => {
    const node = new WatchedNode({ same: '1', changed: '2', gone: '3' });
    const watch = watchOf(node);
    await take(watch, 3);
    // Nobody has read this change when the snapshot comes, and the snapshot takes it back.
    node.set('same', 'for a moment');
    node.replaceState({ same: '1', changed: '5', added: '4' });
    expect(await takeToEnd(watch, node)).toEqual([
      ['gone', null],
      ['added', '4'],
      ['changed', '5'],
    ]);
  });

  it('resumes on another node, and reports only the differences', async () => {
    const former = new WatchedNode({ same: '1', changed: '2', gone: '3' });
    const next = new WatchedNode({ same: '1', changed: '5' }, 1000);
    const all = watchOf(former);
    const one = watchOf(former, { key: 'none' });
    await Promise.all([take(all, 3), take(one, 1)]);
    const waiting = all.next();
    await nextTask();
    for (const watch of [all, one]) follow(watch, next);
    former.set('same', 'from the former node');
    expect(await waiting).toMatchObject({ done: false, value: { key: 'gone', value: null } });
    expect(await takeToEnd(all, next)).toEqual([['changed', '5']]);
    next.set('none', 'there');
    expect(await take(one, 1)).toEqual([['none', 'there']]);
  });
});

describe('a watch from a revision', () => {
  it('reports every change since then with its previous value, even on a restarted node', async () => {
    const node = new WatchedNode({ a: '1' });
    const { revision } = node.values;
    node.set('a', '2');
    node.set('b', '3');
    node.set('a', null);
    const other = new WatchedNode();
    restore(other.values, captured(node.values, CLUSTER_VERSION), CLUSTER_VERSION);
    for (const source of [node, other]) {
      const watch = watchOf(source, { prefix: 'a', from: revision + 1 });
      expect([await watch.next(), await watch.next()]).toEqual([
        { done: false, value: { revision: revision + 1, key: 'a', value: '2', previous: '1' } },
        { done: false, value: { revision: revision + 3, key: 'a', value: null, previous: '2' } },
      ]);
    }
  });

  it('resumes after a node restart without missing a change', async () => {
    const former = new WatchedNode({ a: '1' });
    const watch = watchOf(former);
    await take(watch, 1);
    const next = new WatchedNode();
    for (const value of ['2', '1', '2', '3']) former.set('a', value);
    restore(next.values, captured(former.values, CLUSTER_VERSION), CLUSTER_VERSION);
    follow(watch, next);
    expect(await take(watch, 4)).toEqual([
      ['a', '2'],
      ['a', '1'],
      ['a', '2'],
      ['a', '3'],
    ]);
  });

  it('does not repeat changes on a node that is lagging behind it', async () => {
    const node = new WatchedNode({ a: '1' });
    const watch = watchOf(node, { prefix: '', from: node.values.revision + 3 });
    const first = watch.next();
    await nextTask();
    for (const value of ['2', '3', '4']) {
      node.set('a', value);
      await nextTask();
    }
    expect(await first).toMatchObject({ value: { key: 'a', value: '4' } });
  });

  it('that is no longer retained reports the gap, and continues from the current state', async () => {
    const node = new WatchedNode({ a: '1' }, 10);
    const onMissed = vi.fn();
    const watch = watchOf(node, { prefix: '', from: 10 }, undefined, onMissed);
    expect(await take(watch, 1)).toEqual([['a', '1']]);
    expect(onMissed).toHaveBeenCalledExactlyOnceWith(11, ['a']);
  });
});

describe('a reader that falls behind', () => {
  /** `a`, `b` and `c` in turn, each time with another value. */
  const changes = (count: number): TextChange[] =>
    Array.from({ length: count }, (_, index) => ['abc'.charAt(index % 3), String(index)]);

  /** As they come from a leader, and not all at once. */
  async function setInManyTasks(node: WatchedNode, all: readonly TextChange[]): Promise<void> {
    for (const [index, [key, value]] of all.entries()) {
      node.set(key, value);
      if (index % 500 === 0) await nextTask();
    }
  }

  it('gets every change that fits its backlog, and otherwise the current state and an onMissed call', async () => {
    const node = new WatchedNode({ a: 'first' });
    const onMissed = vi.fn();
    const watch = watchOf(node, undefined, undefined, onMissed);
    await take(watch, 1);
    await setInManyTasks(node, changes(5002));
    expect(await take(watch, 5002)).toEqual(changes(5002));
    expect(onMissed).not.toHaveBeenCalled();
    const large = 'x'.repeat(MAX_BACKLOG / 512);
    for (let count = 0; count < 256; count += 1) node.set('a', large);
    await setInManyTasks(node, changes(5003));
    // The other two have the value that was told last.
    expect(await take(watch, 1)).toEqual([['b', '5002']]);
    expect(onMissed).toHaveBeenCalledExactlyOnceWith(node.values.revision, ['a', 'b', 'c']);
  });

  it('keeps a smaller backlog after `trim`, until its next message', async () => {
    const node = new WatchedNode({ a: 'first' });
    const onMissed = vi.fn();
    const watch = watchOf(node, undefined, undefined, onMissed);
    const large = Array.from({ length: 9 }, (_, at): TextChange => [
      'a',
      String(at).repeat(TRIMMED_BACKLOG / 16),
    ]);
    await take(watch, 1);
    watch.trim();
    await nextTask();
    await setInManyTasks(node, large);
    expect(await take(watch, 1)).toEqual(large.slice(-1));
    await setInManyTasks(node, large);
    expect(await take(watch, large.length)).toEqual(large);
    expect(onMissed).toHaveBeenCalledOnce();
  });

  it('misses no key, however many change', async () => {
    const node = new WatchedNode({ first: '' });
    const watch = watchOf(node);
    const seen = new Map(await take(watch, 1));
    for (const round of ['1', '2', '3'])
      for (let key = 0; key < 6000; key += 1) node.set(`key ${key}`, key % 2 === 0 ? round : null);
    for (const [key, value] of await takeToEnd(watch, node)) seen.set(key, value);
    const existing = [...seen].filter(([, value]) => value !== null);
    node.set(END, null);
    expect(new Map(existing)).toEqual(new Map(node.values.entries()));
  });
});

describe('ending a watch', () => {
  it('by leaving the loop stops the node’s updates, and does not affect other readers', async () => {
    const node = new WatchedNode({ a: '1', b: '2' });
    const onEnd = vi.fn();
    const left = watchOf(node, undefined, onEnd);
    const other = watchOf(node);
    for await (const { key } of left) if (key === 'a') break;
    expect(await left.next()).toEqual(DONE);
    expect(onEnd).toHaveBeenCalledTimes(1);
    expect(await take(other, 2)).toHaveLength(2);
    node.set('a', '3');
    expect(await take(other, 1)).toEqual([['a', '3']]);
    await other.return();
  });

  it('resolves all pending reads', async () => {
    const watch = watchOf(new WatchedNode());
    const reads = [watch.next(), watch.next()];
    await watch.return();
    expect(await Promise.all(reads)).toEqual([DONE, DONE]);
  });

  it('with an error rejects the first pending read, and ends the others', async () => {
    const watch = watchOf(new WatchedNode());
    const reads = Promise.allSettled([watch.next(), watch.next()]);
    const reason = new Error('The node has stopped.');
    watch.end(reason);
    const ended = { status: 'fulfilled', value: DONE };
    expect(await reads).toEqual([{ status: 'rejected', reason }, ended]);
    expect(await watch.next()).toEqual(DONE);
  });

  it('with an error delivers the earlier changes first, and then throws once', async () => {
    const watch = watchOf(new WatchedNode({ a: '1', b: '2' }));
    await take(watch, 1);
    watch.end(new Error('The node has stopped.'));
    watch.end(null);
    expect(await take(watch, 1)).toEqual([['b', '2']]);
    await expect(watch.next()).rejects.toThrow('The node has stopped.');
    expect(await watch.next()).toEqual(DONE);
  });
});
