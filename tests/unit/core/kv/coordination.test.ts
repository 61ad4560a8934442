import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeTransaction,
  encodeTransaction,
  type Instruction,
} from '../../../../src/core/kv/instruction.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { boundsOfPrefix } from '../../../../src/core/kv/range.ts';
import { decodeResult, type MachineResult } from '../../../../src/core/kv/transaction.ts';
import { FIRST_CLUSTER_VERSION, CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { encodeInSession } from '../../../../src/core/session/client.ts';
import { decodeReply, encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { entryAt } from '../../../support/entry-context.ts';
import { captured, restore } from '../../../support/captured.ts';

/** A state machine that gets one transaction an entry. */
class Store {
  readonly machine = new KeyValueMachine();
  revision = 10;
  sessions = [1, 2, 3];

  constructor() {
    this.machine.upgrade(1, CLUSTER_VERSION, this.revision);
  }

  apply(...instructions: Instruction[]): MachineResult {
    this.revision += 1;
    const at = entryAt(this.revision, CLUSTER_VERSION, this.sessions);
    return decodeResult(this.machine.apply(encodeTransaction(instructions), at));
  }

  set(key: string, val: string | null): number {
    expect(this.apply({ op: 'SET', key, val })).toMatchObject({ applied: true });
    return this.revision;
  }

  end(session: number): void {
    this.revision += 1;
    this.sessions = this.sessions.filter((id) => id !== session);
    this.machine.end([session], this.revision);
  }

  bytes(): Uint8Array {
    return captured(this.machine, CLUSTER_VERSION);
  }
}

const copyOf = (store: Store): Store => {
  const copy = new Store();
  restore(copy.machine, store.bytes(), CLUSTER_VERSION);
  copy.revision = store.revision;
  return copy;
};

const lock = (
  key: string,
  owner: number,
  wish: Partial<Extract<Instruction, { op: 'LOCK' }>> = {},
): Instruction => ({
  op: 'LOCK',
  key,
  owner,
  mode: 'exclusive',
  ifAvailable: false,
  steal: false,
  ...wish,
});

describe('revisions', () => {
  it('record when a key was created, when it last changed, and how often it changed', () => {
    const store = new Store();
    const created = store.set('a', '1');
    const changed = store.set('a', '2');
    expect(store.machine.item('a')).toMatchObject({ value: '2', created, modified: changed, version: 2 });
    store.set('a', null);
    const again = store.set('a', '2');
    expect(store.machine.item('a')).toMatchObject({ created: again, modified: again, version: 1 });
  });

  it('can be asserted in a transaction, and reflect its earlier instructions', () => {
    const store = new Store();
    const revision = store.set('a', '1');
    expect(
      store.apply({ op: 'ASSERT_REVISION', key: 'a', revision }, { op: 'SET', key: 'b', val: '1' }),
    ).toEqual({ applied: true });
    const rejected = store.apply(
      { op: 'ASSERT_REVISION', key: 'a', revision: 3 },
      { op: 'SET', key: 'c', val: '1' },
    );
    expect(rejected).toEqual({ applied: false, key: 'a', measure: 'revision', actual: revision });
    expect(store.machine.get('c')).toBeNull();
    expect(store.apply({ op: 'ASSERT_REVISION', key: 'c', revision: 0 })).toMatchObject({ applied: true });
    expect(store.apply({ op: 'ASSERT_VERSION', key: 'a', version: 1 })).toMatchObject({ applied: true });
    expect(store.apply({ op: 'ASSERT_VERSION', key: 'a', version: 2 })).toMatchObject({
      applied: false,
      measure: 'version',
      actual: 1,
    });
    const both = store.apply(
      { op: 'SET', key: 'a', val: '2' },
      { op: 'ASSERT_REVISION', key: 'a', revision: store.revision + 1 },
      { op: 'ASSERT_VERSION', key: 'a', version: 2 },
    );
    expect(both).toMatchObject({ applied: true });
  });

  it('in the response to a retried command match the first attempt, even after a restart', () => {
    const set = encodeTransaction([{ op: 'SET', key: 'a', val: '1' }]);
    const responsesOf = (clusterVersion: number): unknown[] => {
      const machine = new SessionMachine(new KeyValueMachine());
      if (clusterVersion > FIRST_CLUSTER_VERSION) machine.upgrade(clusterVersion, 1);
      machine.apply(encodeEnvelope({ kind: 'open', ttlMs: 1000 }), 2, 0);
      const command = encodeInSession({ id: 2, sequence: 1, lowestPending: 1 }, set);
      const restarted = new SessionMachine(new KeyValueMachine());
      const replies = [machine.apply(command, 3, 0), machine.apply(command, 4, 0)];
      restarted.restore(machine.snapshot());
      return [...replies, restarted.apply(command, 5, 0)].map((reply) => {
        const { kind, index } = decodeReply(reply) as { kind: string; index?: number };
        return [kind, index];
      });
    };
    expect(responsesOf(CLUSTER_VERSION)).toEqual([
      ['done', undefined],
      ['done', 3],
      ['done', 3],
    ]);
    expect(responsesOf(FIRST_CLUSTER_VERSION)).toEqual([
      ['done', undefined],
      ['done', undefined],
      ['done', undefined],
    ]);
  });

  it('are the same on all nodes after a cluster version upgrade', () => {
    const old = new KeyValueMachine();
    const restored = new KeyValueMachine();
    old.transact([{ op: 'SET', key: 'a', val: '1' }], entryAt(3, 1));
    old.transact([{ op: 'SET', key: 'a', val: '2' }], entryAt(4, 1));
    restore(restored, captured(old, 1), 1);
    for (const machine of [old, restored]) machine.upgrade(1, CLUSTER_VERSION, 5);
    const [one, other] = [old, restored].map((machine) => captured(machine, CLUSTER_VERSION));
    expect(one).toEqual(other);
    expect(restored.item('a')).toMatchObject({ value: '2', created: 5, modified: 5, version: 1 });
  });
});

describe('a transaction with an else branch', () => {
  const swap = (expected: string): Instruction[] => [
    { op: 'ASSERT', key: 'a', val: expected },
    { op: 'SET', key: 'a', val: 'then' },
    { op: 'ELSE', key: '' },
    { op: 'SET', key: 'b', val: 'else' },
  ];

  it('applies one branch and reports which', () => {
    const store = new Store();
    store.set('a', '1');
    expect(store.apply(...swap('1'))).toMatchObject({ applied: true });
    expect([store.machine.get('a'), store.machine.get('b')]).toEqual(['then', null]);
    expect(store.apply(...swap('1'))).toMatchObject({ applied: false, key: 'a', actual: 'then' });
    expect([store.machine.get('a'), store.machine.get('b')]).toEqual(['then', 'else']);
  });

  it('changes nothing if a condition in the else branch also fails', () => {
    const store = new Store();
    const rejected = store.apply(...swap('1'), { op: 'ASSERT', key: 'c', val: '1' });
    expect(rejected).toMatchObject({ applied: false, key: 'a' });
    expect([...store.machine.entries()]).toEqual([]);
  });
});

describe('a range query', () => {
  const keyOf = fc.string({
    maxLength: 3,
    unit: fc.constantFrom('a', 'b', '/', '\uffff', '\ud83d', '😀', 'é'),
  });

  it('matches a sorted list in both directions after any sets and deletes', () => {
    fc.assert(
      fc.property(
        fc.array(fc.tuple(keyOf, fc.boolean()), { maxLength: 60 }),
        ...([keyOf, fc.option(keyOf), fc.integer({ min: 0, max: 9 }), fc.boolean()] as const),
        (changes, from, to, limit, isReversed) => {
          const store = new Store();
          const range = { from, to, limit, isReversed };
          const there = new Set<string>();
          for (const [at, [key, isSet]] of changes.entries()) {
            if (at === 20) store.machine.range(range);
            store.machine.apply(
              encodeTransaction([{ op: 'SET', key, val: isSet ? key : null }]),
              entryAt(at),
            );
            // A command is UTF-8, so only the bounds of a range can have half of a surrogate pair.
            there[isSet ? 'add' : 'delete'](Buffer.from(key).toString());
          }
          const within = [...there].filter((key) => key >= from && (to === null || key < to)).sort();
          if (isReversed) within.reverse();
          expect(store.machine.range(range).map(([key]) => key)).toEqual(within.slice(0, limit));
        },
      ),
    );
  });

  it('for a prefix returns exactly the keys with that prefix', () => {
    fc.assert(
      fc.property(fc.array(keyOf), keyOf, (keys, prefix) => {
        const { from, to } = boundsOfPrefix(prefix);
        for (const key of keys) expect(key >= from && (to === null || key < to)).toBe(key.startsWith(prefix));
      }),
    );
  });

  it('keeps ten thousand keys in order', () => {
    const store = new Store();
    const all = { from: '', to: null, limit: 20_000, isReversed: false };
    store.machine.range(all);
    for (let at = 0; at < 10_000; at += 1)
      store.machine.transact([{ op: 'SET', key: `${(at * 7919) % 10_000}`, val: '' }], entryAt(at));
    const keys = store.machine.range(all).map(([key]) => key);
    expect(keys).toHaveLength(10_000);
    expect(keys).toEqual([...keys].sort());
  });
});

describe('the history', () => {
  it('lists each change since a revision once, with the previous value, even after a restart', () => {
    const store = new Store();
    const first = store.set('a', '1');
    const second = store.set('a', '2');
    store.apply({ op: 'SET', key: 'a', val: null }, { op: 'SET', key: 'b', val: '3' });
    const expected = [
      { revision: second, key: 'a', value: '2', previous: '1' },
      { revision: store.revision, key: 'a', value: null, previous: '2' },
      { revision: store.revision, key: 'b', value: '3', previous: null },
    ];
    for (const { machine } of [store, copyOf(store)]) {
      expect(machine.changesFrom(first + 1)).toEqual(expected);
      expect(machine.changesFrom(store.revision + 1)).toEqual([]);
      // Nothing is known of the time before the cluster version rose.
      expect(machine.changesFrom(10)).toBeNull();
      expect(machine.changesFrom(11)).toHaveLength(4);
    }
  });

  it('is bounded in count and size, and reports when revisions were discarded', () => {
    const store = new Store();
    const first = store.set('a', '0');
    for (let at = 0; at < 10_000; at += 1) store.set('a', `${at}`);
    expect(store.machine.changesFrom(first)).toBeNull();
    const known = store.machine.changesFrom(store.revision - 4095);
    expect(known).toHaveLength(4096);
    expect(store.machine.changesFrom(store.revision - 4096)).toBeNull();
    for (let at = 0; at < 100; at += 1) store.set('large', 'x'.repeat(50_000));
    expect(store.bytes().length).toBeLessThan(500_000);
    expect(store.machine.changesFrom(store.revision)).toHaveLength(1);
  });
});

describe('session-owned state', () => {
  const own = (key: string, owner: number): Instruction => ({ op: 'OWN', key, val: 'here', owner });

  it('is deleted when the session ends, unless another client has overwritten it', () => {
    const store = new Store();
    store.apply(own('a', 1), own('b', 1), own('c', 2), own('d', 1));
    store.set('d', 'for good');
    store.apply(own('b', 3));
    expect([...new Set(store.machine.owners())].sort()).toEqual([1, 2, 3]);
    store.end(1);
    expect(Object.fromEntries(store.machine.entries())).toEqual({ b: 'here', c: 'here', d: 'for good' });
    expect(store.machine.changesFrom(store.revision)).toMatchObject([
      { key: 'a', value: null, previous: 'here' },
    ]);
    const copy = copyOf(store);
    copy.sessions = [3];
    copy.end(2);
    expect(Object.fromEntries(copy.machine.entries())).toEqual({ b: 'here', d: 'for good' });
  });

  it('is deleted in the same order on all nodes, including one restored from a snapshot', () => {
    const store = new Store();
    for (const key of ['a', 'b', 'c']) store.set(key, 'somebody');
    store.apply(own('c', 1), own('a', 1), own('b', 1));
    const copy = copyOf(store);
    for (const each of [store, copy]) each.end(1);
    expect(copy.bytes()).toEqual(store.bytes());
  });

  it('cannot be written after the session has ended, and the else branch does not run', () => {
    const store = new Store();
    store.end(1);
    const alternative = [
      { op: 'ELSE', key: '' },
      { op: 'SET', key: 'b', val: 'else' },
    ] as const;
    expect(store.apply(own('a', 1), ...alternative)).toMatchObject({ measure: 'session' });
    const failing = { op: 'ASSERT', key: 'c', val: 'there' } as const;
    expect(store.apply(failing, { op: 'ELSE', key: '' }, own('a', 1))).toMatchObject({ measure: 'session' });
    expect([...store.machine.entries()]).toEqual([]);
  });

  it('cannot include a new lock after the session has ended', () => {
    const store = new Store();
    store.end(1);
    expect(store.apply(own('a', 1))).toMatchObject({ applied: false, measure: 'session', actual: 1 });
    expect(store.apply(lock('job', 1))).toMatchObject({ applied: false, measure: 'session' });
    expect(store.machine.get('a')).toBeNull();
  });

  it('is released immediately by DISOWN', () => {
    const store = new Store();
    store.apply(own('a', 1), own('b', 2), lock('job', 1));
    store.apply({ op: 'DISOWN', key: '', owner: 1 });
    expect(Object.fromEntries(store.machine.entries())).toEqual({ b: 'here' });
    expect([...new Set(store.machine.owners())]).toEqual([2]);
  });
});

describe('a lock', () => {
  const holders = (store: Store, name = 'job'): [number, number | null][] =>
    store.machine.locks.queueOf(name).map(({ owner, token }) => [owner, token]);

  it('is granted in request order, with increasing fencing tokens', () => {
    const store = new Store();
    store.apply(lock('job', 1));
    const first = store.revision;
    store.apply(lock('job', 2));
    const second = store.revision;
    store.apply(lock('job', 3));
    expect(holders(store)).toEqual([
      [1, first],
      [2, null],
      [3, null],
    ]);
    store.apply({ op: 'UNLOCK', key: 'job', id: second });
    store.apply({ op: 'UNLOCK', key: 'job', id: first });
    expect(holders(store)).toEqual([[3, store.revision]]);
    expect(store.revision).toBeGreaterThan(first);
  });

  it('is granted to consecutive shared requests together, up to the next exclusive request', () => {
    const store = new Store();
    const shared = { mode: 'shared' } as const;
    store.apply(lock('job', 1, shared));
    store.apply(lock('job', 2, shared));
    store.apply(lock('job', 3));
    store.apply(lock('job', 1, shared));
    expect(holders(store).map(([owner, token]) => [owner, token !== null])).toEqual([
      [1, true],
      [2, true],
      [3, false],
      [1, false],
    ]);
    store.end(1);
    expect(holders(store).map(([owner, token]) => [owner, token !== null])).toEqual([
      [2, true],
      [3, false],
    ]);
    store.end(2);
    expect(holders(store)).toEqual([[3, store.revision]]);
  });

  it('does not queue an ifAvailable request', () => {
    const store = new Store();
    store.apply(lock('job', 1, { ifAvailable: true }));
    store.apply(lock('job', 2, { ifAvailable: true }));
    expect(holders(store).map(([owner]) => owner)).toEqual([1]);
  });

  it('can be stolen from its holder, ahead of all waiters', () => {
    const store = new Store();
    store.apply(lock('job', 1));
    const token = store.revision;
    store.apply(lock('job', 2));
    store.apply(lock('job', 3, { steal: true }));
    expect(holders(store)).toEqual([
      [3, store.revision],
      [2, null],
    ]);
    expect(store.apply({ op: 'ASSERT_LOCK', key: 'job', token })).toMatchObject({
      applied: false,
      measure: 'lock',
    });
  });

  it('allows a fenced transaction only with the current holder’s token', () => {
    const store = new Store();
    store.apply(lock('job', 1));
    const token = store.revision;
    const write = (): MachineResult =>
      store.apply({ op: 'ASSERT_LOCK', key: 'job', token }, { op: 'SET', key: 'a', val: '1' });
    expect(write()).toMatchObject({ applied: true });
    store.apply(lock('job', 2));
    store.end(1);
    expect(write()).toEqual({ applied: false, key: 'job', measure: 'lock', actual: store.revision - 1 });
  });

  it('never has conflicting holders, and its tokens always increase', () => {
    const step = fc.record({
      what: fc.constantFrom('lock', 'unlock', 'end'),
      owner: fc.integer({ min: 1, max: 3 }),
      at: fc.nat(9),
      wish: fc.record({ ifAvailable: fc.boolean(), steal: fc.boolean(), isShared: fc.boolean() }),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const store = new Store();
        let newest = 0;
        for (const { what, owner, at, wish } of steps) {
          const { isShared, ...rest } = wish;
          const queue = store.machine.locks.queueOf('job');
          if (what === 'lock')
            store.apply(
              lock('job', owner, { ...rest, mode: isShared && !rest.steal ? 'shared' : 'exclusive' }),
            );
          else if (what === 'unlock')
            store.apply({ op: 'UNLOCK', key: 'job', id: queue[at % (queue.length + 1)]?.id ?? 0 });
          else store.machine.end([owner], (store.revision += 1));
          const held = store.machine.locks.queueOf('job').filter(({ token }) => token !== null);
          if (held.some(({ mode }) => mode === 'exclusive')) expect(held).toHaveLength(1);
          const tokens = held.map(({ token }) => token ?? 0);
          const exclusive = held.find(({ mode }) => mode === 'exclusive');
          if (exclusive !== undefined) expect(exclusive.token).toBeGreaterThanOrEqual(newest);
          newest = Math.max(newest, ...tokens);
          // Nobody waits for a lock that is free.
          if (held.length === 0) expect(store.machine.locks.queueOf('job')).toEqual([]);
          expect(copyOf(store).bytes()).toEqual(store.bytes());
        }
      }),
    );
  });
});

it('every kind of transaction instruction round-trips', () => {
  const all: Instruction[] = [
    { op: 'ASSERT', key: 'a', val: null },
    { op: 'SET', key: 'a', val: '' },
    { op: 'ASSERT_REVISION', key: 'a', revision: 2 ** 40 },
    { op: 'ASSERT_VERSION', key: 'a', version: 1 },
    { op: 'ASSERT_LOCK', key: 'a', token: 7 },
    { op: 'OWN', key: 'a', val: 'b', owner: 5 },
    lock('job', 5, { mode: 'shared', ifAvailable: true }),
    { op: 'UNLOCK', key: 'job', id: 6 },
    { op: 'DISOWN', key: '', owner: 5 },
    { op: 'ELSE', key: '' },
  ];
  expect(decodeTransaction(encodeTransaction(all))).toEqual(all);
  for (const instruction of all.slice(2))
    expect(() => decodeTransaction(encodeTransaction([instruction]), 1)).toThrow('an older version');
});
