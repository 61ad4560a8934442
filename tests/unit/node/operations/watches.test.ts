import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../../src/shared/base/clock.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { FIRST_CLUSTER_VERSION, CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import type { WatchResponse, WatchMessage, WatchScope } from '../../../../src/node/contract/contract.ts';
import { Watches, type WatchPort } from '../../../../src/node/operations/watches.ts';
import { captured, restore } from '../../../support/captured.ts';
import { entryAt } from '../../../support/entry-context.ts';

const NO_OWNERS = { value: 0, previous: 0 };

/** The watches of a node, with ports that the test reads and answers. */
class Rig {
  readonly values = new KeyValueMachine();
  readonly planned: (() => void)[] = [];
  readonly watches = new Watches(
    this.values,
    {
      ...systemClock,
      soon: (callback) => this.planned.push(callback),
    },
    () => this.mark,
  );
  mark: number | undefined;
  #revision = 1;

  constructor(clusterVersion = CLUSTER_VERSION) {
    this.values.upgrade(FIRST_CLUSTER_VERSION, clusterVersion, 1);
    this.values.listener = this.watches;
  }

  set(key: string, val: string | null): void {
    this.#revision += 1;
    this.values.transact([{ op: 'SET', key, val }], entryAt(this.#revision));
  }

  /** Reports a change of this size, as the node counts it, without storing it. */
  pretend(key: string, size: number): void {
    const half = Math.floor((size - 64 - key.length) / 2);
    this.watches.onSet(key, 'x'.repeat(half), 'x'.repeat(size - 64 - key.length - half), NO_OWNERS);
  }

  open(scope: WatchScope) {
    const messages: WatchMessage[] = [];
    const port = { onmessage: null, isClosed: false } as WatchPort & { isClosed: boolean };
    port.postMessage = (message: WatchMessage) => void messages.push(message);
    port.close = () => (port.isClosed = true);
    this.watches.add(scope, port);
    return {
      port,
      messages,
      answer: (data: WatchResponse): unknown => port.onmessage?.call(port as never, { data } as MessageEvent),
      /** The new messages: type, revision, and the keys. */
      take: (): string[] => {
        for (const callback of this.planned.splice(0)) callback();
        return messages.splice(0).map((message) => {
          const keys = (message.type === 'state' ? message.items : message.changes).map(({ key }) => key);
          return [message.type, message.revision, ...keys].join(' ');
        });
      },
    };
  }
}

const MEBI = 1024 * 1024;

describe('the node side of a watch', () => {
  it('lists all changed keys on request unless there are too many, and cleans up when it ends', () => {
    const rig = new Rig();
    const listing = rig.open({ key: 'own', listsKeys: true });
    const plain = rig.open({ key: 'own' });
    const keysAfter = (keys: string[]) => {
      for (const key of keys) rig.set(key, '1');
      for (const { answer } of [listing, plain]) answer('more');
      return [listing, plain].map(({ messages }) => messages.at(-1)?.changedKeys);
    };
    expect(listing.messages[0]?.changedKeys).toBeUndefined();
    expect(keysAfter(['a', 'b', 'a', 'own'])).toEqual([['a', 'b', 'own'], undefined]);
    expect(keysAfter(Array.from({ length: 8193 }, (_, at) => String(at)))).toEqual([undefined, undefined]);
    expect(keysAfter(['c', 'own'])).toEqual([['c', 'own'], undefined]);
    for (const { answer } of [listing, plain]) answer('end');
    expect(rig.watches.isIdle).toBe(true);
  });

  it('restarts once for a reader from a different history, and resumes for one from the same history', () => {
    const rig = new Rig();
    rig.mark = 7;
    rig.set('a', '1');
    rig.set('b', '1');
    const own = rig.open({ prefix: '', from: 3, mark: 7 });
    const other = rig.open({ prefix: '', from: 3, mark: 8 });
    expect(other.messages).toMatchObject([{ mark: 7, isOtherHistory: true }]);
    expect([own.take(), other.take()]).toEqual([['changes 3 b'], ['state 3 a b']]);
    rig.mark = 9;
    rig.set('c', '1');
    for (const { answer, messages } of [own, other]) {
      answer('more');
      expect(messages).toMatchObject([{ type: 'changes', mark: 9 }]);
      expect(messages[0]).not.toHaveProperty('isOtherHistory');
    }
  });

  it('batches a task’s changes into one message, and sends the next only when the reader requests it', () => {
    const rig = new Rig();
    const { take, answer } = rig.open({ prefix: 'a' });
    expect(take()).toEqual(['state 1']);
    answer('more');
    rig.set('b', '1');
    expect(rig.planned).toHaveLength(0);
    for (const key of ['a1', 'a2']) rig.set(key, '1');
    expect(rig.planned).toHaveLength(1);
    expect(take()).toEqual(['changes 4 a1 a2']);
    rig.set('a3', '1');
    expect(take()).toEqual([]);
    answer('more');
    expect(take()).toEqual(['changes 5 a3']);
  });

  it('buffers up to 32 million characters for a busy reader, and resets the count after each message', () => {
    const rig = new Rig();
    const { take, answer } = rig.open({ key: 'a' });
    take();
    const sent = [0, 0, 1, 0].flatMap((extra) => {
      rig.pretend('a', 16 * MEBI);
      rig.pretend('a', 16 * MEBI + extra);
      answer('more');
      return take();
    });
    expect(sent).toEqual(['changes 1 a a', 'changes 1 a a', 'state 1', 'changes 1 a a']);
  });

  it('sends a waiting reader all of a task’s changes, regardless of size', () => {
    const rig = new Rig();
    const { take, answer } = rig.open({ key: 'a' });
    take();
    answer('more');
    rig.pretend('a', 33 * MEBI);
    expect(take()).toEqual(['changes 1 a']);
  });

  it('reports its revision whenever other keys have changed by more than 64 K characters', () => {
    const rig = new Rig();
    const { take, answer } = rig.open({ key: 'a' });
    take();
    for (let round = 0; round < 2; round += 1) {
      answer('more');
      rig.pretend('b', 65_536 - 65);
      rig.watches.onSet('b', null, null, NO_OWNERS);
      expect(take()).toEqual([]);
      rig.watches.onSet('b', null, null, NO_OWNERS);
      expect(take()).toEqual(['changes 1']);
    }
  });

  it('starts exactly at its revision, in the past or in the future', () => {
    const rig = new Rig();
    for (const key of ['a2', 'a3']) rig.set(key, '1');
    const past = rig.open({ prefix: 'a', from: 3 });
    const future = rig.open({ prefix: 'a', from: 5 });
    expect([past.take(), future.take()]).toEqual([['changes 3 a3'], []]);
    for (const key of ['a4', 'a5']) rig.set(key, '1');
    expect(future.take()).toEqual(['changes 5 a5']);
  });

  it('continues after a snapshot is installed, and sends the changes that the reader has not seen', () => {
    const rig = new Rig();
    const leader = new Rig();
    for (const each of [rig, leader]) each.set('a2', '1');
    const { take, answer } = rig.open({ prefix: 'a' });
    expect(take()).toEqual(['state 2 a2']);
    answer('more');
    for (const key of ['a3', 'b', 'a5']) leader.set(key, '1');
    restore(rig.values, captured(leader.values, CLUSTER_VERSION), CLUSTER_VERSION);
    expect(take()).toEqual(['changes 5 a3 a5']);
  });

  it.each([
    [CLUSTER_VERSION, 2],
    [FIRST_CLUSTER_VERSION, 0],
  ])(
    'on cluster version %i gives keys the revision %i, for a key and for a prefix',
    (clusterVersion, revision) => {
      const rig = new Rig(clusterVersion);
      rig.set('a', '1');
      for (const scope of [{ key: 'a' }, { prefix: '' }])
        expect(rig.open(scope).messages).toMatchObject([{ type: 'state', items: [{ key: 'a', revision }] }]);
    },
  );

  it('starts with the current state in a cluster without revisions, whichever revision is requested', () => {
    const rig = new Rig(FIRST_CLUSTER_VERSION);
    rig.set('a', '1');
    expect(rig.open({ key: 'a', from: 2 }).take()).toEqual(['state 2 a']);
  });

  it('closes its port and does no more work once the reader or the node has stopped', () => {
    const rig = new Rig();
    const left = rig.open({ key: 'a' });
    const stayed = rig.open({ key: 'b' });
    left.take();
    rig.set('a', '1');
    left.answer('end');
    expect([left.take(), left.port.isClosed, stayed.port.isClosed]).toEqual([[], true, false]);
    rig.watches.close();
    rig.set('b', '1');
    expect([stayed.port.isClosed, rig.planned]).toEqual([true, []]);
  });
});

it('a node that is behind its reader sends the keys of additional scopes only after catching up', () => {
  const rig = new Rig();
  rig.set('b', 'old');
  const { messages, answer } = rig.open({ key: 'a', also: [{ key: 'b' }], from: 4 });
  expect(messages).toEqual([]);
  rig.set('b', 'new');
  answer('now');
  expect(messages.map(({ also }) => also?.items.map(({ value }) => value))).toEqual([['new']]);
  answer('end');
});
