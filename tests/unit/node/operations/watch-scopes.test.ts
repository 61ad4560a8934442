import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CLUSTER_VERSION, FIRST_CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import type { Bounds, KeyRange } from '../../../../src/core/kv/range.ts';
import type { WatchMessage, WatchResponse, WatchScope } from '../../../../src/node/contract/contract.ts';
import { Watches, type WatchPort } from '../../../../src/node/operations/watches.ts';
import { captured, restore } from '../../../support/captured.ts';
import { entryAt } from '../../../support/entry-context.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const keysOf = (list: readonly { key: string }[] = []): string[] => list.map(({ key }) => key);
const bodyOf = (message: WatchMessage) => (message.type === 'state' ? message.items : message.changes);

/** A node that has these keys at revision 2. */
class Rig {
  readonly clock = new ManualClock();
  readonly values = new KeyValueMachine();
  markAt: (revision: number) => number | null | undefined = () => undefined;
  readonly watches = new Watches(this.values, this.clock, (revision) => this.markAt(revision));

  constructor(keys: readonly string[] = ['a', 'b', 'c']) {
    this.values.upgrade(FIRST_CLUSTER_VERSION, CLUSTER_VERSION, 1);
    this.values.listener = this.watches;
    this.set(keys);
  }

  /** Writes the keys in one revision. Their value is that revision, unless it is given. */
  set(keys: readonly string[], given?: string | null): void {
    const revision = this.values.revision + 1;
    const val = given === undefined ? String(revision) : given;
    this.values.transact(
      keys.map((key) => ({ op: 'SET', key, val })),
      entryAt(revision),
    );
  }

  open(scope: WatchScope) {
    const messages: WatchMessage[] = [];
    const port: WatchPort = {
      onmessage: null,
      postMessage: (message: WatchMessage) => messages.push(message),
      close: () => undefined,
    };
    const served = this.watches.add(scope, port);
    /** Sends the responses, and returns the new messages. */
    const say = (...responses: WatchResponse[]): WatchMessage[] => {
      for (const data of responses) port.onmessage?.call(port as never, { data } as MessageEvent);
      this.clock.settle();
      return messages.splice(0);
    };
    return { served, say };
  }

  /** Opens a watch whose reader has consumed the first message. */
  openIdle(scope: WatchScope) {
    const watch = this.open(scope);
    watch.say('more');
    return watch;
  }
}

describe('a watch reports its revision without a change', () => {
  const EMPTY = { type: 'changes', revision: 2, changes: [] };

  it('once for each request', () => {
    const { say } = new Rig().openIdle({ key: 'a' });
    expect([say('now'), say('more')]).toEqual([[EMPTY], []]);
    expect([say('now', 'now'), say('more')]).toEqual([[EMPTY], [EMPTY]]);
  });

  it('after the delay of the newest delayed request, unless it has ended', () => {
    const rig = new Rig();
    const { say } = rig.openIdle({ key: 'a' });
    say(50, 200);
    rig.clock.advance(199);
    expect(say()).toEqual([]);
    rig.clock.advance(1);
    expect(say()).toEqual([EMPTY]);
    say(50, 'end');
    expect(rig.clock.pendingTimers).toBe(0);
  });

  it('if the reader has yet to reach a revision', () => {
    const rig = new Rig();
    const { say } = rig.openIdle({ key: 'a' });
    rig.set(['b']);
    expect(say({ reach: 2 })).toEqual([]);
    expect(say({ reach: 3 })).toMatchObject([{ revision: 3 }]);
    expect(say('now', { reach: 3 }, 'more')).toHaveLength(1);
  });

  it('after many changes to other keys, unless its reader takes a full state or has left', () => {
    const rig = new Rig();
    const watches = [{}, { takesState: true } as const, {}].map((more) =>
      rig.openIdle({ key: 'a', ...more }),
    );
    watches[2]?.say('end', 'more');
    rig.set(['b'], 'x'.repeat(70_000));
    expect(watches.map(({ say }) => say().length)).toEqual([1, 0, 0]);
  });

  it('after many changes to other keys, even if it has sent nothing yet or an older watch is busy', () => {
    const rig = new Rig();
    const busy = rig.openIdle({ key: 'a' });
    const quiet = rig.open({ key: 'z', from: 3 });
    const takesState = rig.open({ key: 'z', from: 3, takesState: true });
    rig.set(['a'], 'x'.repeat(40_000));
    busy.say('more');
    rig.set(['b'], 'x'.repeat(40_000));
    expect([busy, quiet, takesState].map(({ say }) => say().length)).toEqual([0, 1, 0]);
  });
});

describe('the additional scopes of a watch', () => {
  it('are part of its first state', () => {
    const also = [{ key: 'b' }, { prefix: 'b' }, { key: 'missing' }];
    const [first] = new Rig().open({ key: 'a', also }).say();
    expect(first).toMatchObject({ items: [{ key: 'a' }, { key: 'b' }], also: { scopes: also, items: [] } });
    expect(first).not.toHaveProperty('replacesAlso');
  });

  it('can change, which sends only the keys of new scopes and ends the changes of former ones', () => {
    const rig = new Rig();
    const { say } = rig.openIdle({ key: 'x', also: [{ key: 'a' }, { key: 'b' }] });
    const scopes = [{ key: 'b' }, { key: 'c' }];
    expect(say(scopes, 'more')).toEqual([
      {
        type: 'changes',
        revision: 2,
        changes: [],
        also: { scopes, items: [expect.objectContaining({ key: 'c' })] },
      },
    ]);
    rig.set(['a', 'b', 'c', 'x']);
    const [next] = say();
    expect(next).toMatchObject({ changes: [{ key: 'b' }, { key: 'c' }, { key: 'x' }] });
    expect(next).not.toHaveProperty('also');
  });

  it('are replaced by the first message of a resumed watch, which also has their missed changes', () => {
    const rig = new Rig();
    rig.set(['b', 'c']);
    expect(rig.open({ key: 'a', also: [{ key: 'b' }], from: 3 }).say()).toMatchObject([
      { changes: [{ key: 'b' }], replacesAlso: true, also: { items: [{ key: 'b', value: '3' }] } },
    ]);
  });
});

describe('a resumed watch', () => {
  it.each([
    ['the same mark', 20, 20, 'changes'],
    ['another mark', 20, 21, 'state'],
    ['no mark of its own', 20, undefined, 'changes'],
    ['a node that cannot tell', undefined, 21, 'changes'],
    ['a history that skips its revision', null, undefined, 'state'],
  ])('with %s is compared at the revision that it has seen', (_, own, mark, type) => {
    const rig = new Rig();
    rig.markAt = (revision) => (revision === 2 ? own : null);
    rig.set(['a']);
    const { say } = rig.open({ key: 'a', from: 3, mark });
    const [first] = say('more');
    expect([first?.type, first?.isOtherHistory, first?.mark]).toEqual([
      type,
      type === 'state' || undefined,
      undefined,
    ]);
    rig.markAt = () => null;
    rig.set(['a']);
    expect(say()).toMatchObject([{ type: 'changes' }]);
  });

  it('with a window waits until the node has caught up, checking ten times a second', () => {
    const rig = new Rig();
    const window = { from: '', to: null, limit: 1, isReversed: false };
    const { say } = rig.open({ prefix: '', window, from: 4 });
    rig.set(['z']);
    rig.clock.advance(99);
    expect(say()).toEqual([]);
    rig.clock.advance(1);
    expect(say()).toMatchObject([{ type: 'state', revision: 3, windows: { items: [{ key: 'a' }] } }]);
  });

  it('never loses its standing once it is confirmed, and is told of a standing only once', () => {
    const { served, say } = new Rig().open({ key: 'a', from: 3, standing: 'early' });
    const told = (['unconfirmed', 'unconfirmed', 'confirmed', 'unconfirmed'] as const).map((standing) => {
      served.setStanding(standing);
      return say('more').map((message) => message.standing ?? 'confirmed');
    });
    expect([told, served.needsConfirmation]).toEqual([[['unconfirmed'], [], ['confirmed'], []], false]);
  });
});

it('a watch lists up to 8192 changed keys, and none after a snapshot', () => {
  const rig = new Rig();
  const { say } = rig.openIdle({ key: 'x', listsKeys: true });
  rig.set(Array.from({ length: 8192 }, (_, at) => String(at)));
  expect(say('now', 'more')[0]?.changedKeys).toHaveLength(8192);
  restore(rig.values, captured(new Rig().values, CLUSTER_VERSION), CLUSTER_VERSION);
  expect(say('now').map(({ changedKeys }) => changedKeys)).toEqual([undefined]);
});

describe('a watch with a filter', () => {
  const KEYS = [
    'd/1',
    'd/hidden/1',
    'd/open/1',
    'd/open/deep/1',
    'd/sub/1',
    'd/sub/deep/1',
    'e/1',
    'f/1',
    'g/x/1',
  ];
  const filter = {
    folders: ['d/', 'd/sub/', 'd/open/', 'e/'],
    scopes: [{ key: 'd/1' }, { prefix: 'd/open/' }, { prefix: 'd/open/deep/' }, { prefix: 'f/' }].map(
      (scope) => ({ ...scope, since: 2 }),
    ),
  };
  const VISIBLE = ['d/1', 'd/open/1', 'd/open/deep/1'];

  it.each([
    [[], VISIBLE],
    [[{ prefix: 'g/' }], [...VISIBLE, 'g/x/1']],
  ])(
    'and the additional scopes %j hides the same keys in its state, changes and history',
    (also, expected) => {
      const rig = new Rig(KEYS);
      const scope = { prefix: 'd/', filter, also };
      const { say } = rig.open(scope);
      const state = say('more');
      rig.set(KEYS);
      const all = [...state, ...say(), ...rig.open({ ...scope, from: 3 }).say()];
      expect(all.map((message) => keysOf(bodyOf(message)).sort())).toEqual([expected, expected, expected]);
    },
  );
});

describe('a watch with windows', () => {
  const KEYS = Array.from('abcdefghij');
  const key = fc.constantFrom(...KEYS);
  const range = fc.record({
    from: fc.constantFrom('', 'a', 'c', 'e'),
    to: fc.constantFrom(null, 'f', 'i'),
    limit: fc.constantFrom(1, 2, 3, 5, Number.MAX_SAFE_INTEGER),
    isReversed: fc.boolean(),
  });
  const step = fc.record({
    writes: fc.array(fc.tuple(fc.uniqueArray(key, { minLength: 1, maxLength: 5 }), fc.boolean()), {
      maxLength: 3,
    }),
    windows: fc.option(fc.array(range, { maxLength: 2 }), { freq: 2 }),
  });
  const within = ({ from, to }: Bounds, each: string): boolean => each >= from && (to === null || each < to);

  it('keeps its reader’s copy equal to the first keys of each range, and sends no key twice', () => {
    const property = fc.property(fc.subarray(KEYS), range, fc.array(step), (keys, main, steps) => {
      const rig = new Rig(keys);
      const whole = { key: 'j' };
      const { say } = rig.open({ prefix: '', window: main, also: [whole] });
      const copy = new Map<string, string | null>();
      let ranges: KeyRange[] = [main];
      let bounds: readonly Bounds[] = [];
      const isFollowed = (each: string): boolean =>
        each === whole.key || bounds.some((one) => within(one, each));
      const check = (messages: WatchMessage[], hasNewWindows: boolean): void => {
        for (const message of messages) {
          const windows = message.windows ?? expect.unreachable();
          const grown = keysOf(windows.items);
          expect(grown).toEqual([...new Set(grown)]);
          if (!hasNewWindows && ranges.length === 1)
            expect(grown.filter((each) => bounds.some((one) => within(one, each)))).toEqual([]);
          bounds = windows.bounds;
          expect(keysOf(bodyOf(message)).filter((each) => !isFollowed(each))).toEqual([]);
          for (const item of [...bodyOf(message), ...windows.items]) copy.set(item.key, item.value);
          for (const [each, value] of copy) if (value === null || !isFollowed(each)) copy.delete(each);
        }
        const stored = [...rig.values.entries()].sort();
        const wanted = ranges.flatMap((one) => {
          const found = stored.filter(([each]) => within(one, each));
          return (one.isReversed ? found.reverse() : found).slice(0, one.limit);
        });
        expect(copy).toEqual(new Map([...wanted, ...stored.filter(([each]) => each === whole.key)]));
      };
      check(say(), true);
      for (const { writes, windows } of steps) {
        for (const [written, isDeletion] of writes) rig.set(written, isDeletion ? null : undefined);
        if (windows !== null) {
          ranges = [main, ...windows];
          say([whole, ...windows.map((window) => ({ prefix: '', window }))]);
        }
        check(say('now', 'more'), windows !== null);
      }
    });
    fc.assert(property, { numRuns: 200, seed: 1 });
  });

  const FIRST_TWO = { prefix: '', window: { from: '', to: null, limit: 2, isReversed: false } };

  it('sends nothing for a change beyond the window, and does not resend a window that stays', () => {
    const rig = new Rig();
    const { say } = rig.openIdle(FIRST_TWO);
    rig.set(['c']);
    expect(say()).toEqual([]);
    expect(say([{ key: 'c' }])).toMatchObject([{ windows: { items: [] } }]);
  });

  it('sends all keys of a prefix that the reader has had only a window of', () => {
    const { say } = new Rig().openIdle({ key: 'x', also: [FIRST_TWO] });
    const [message] = say([{ prefix: '' }]);
    expect([keysOf(message?.also?.items), message?.windows]).toEqual([['a', 'b', 'c'], undefined]);
  });

  it('sends the whole window again after a snapshot that replaces the history', () => {
    const rig = new Rig();
    const { say } = rig.openIdle(FIRST_TWO);
    const leader = new Rig(['b', 'c', 'd']);
    leader.values.skipTo(50);
    restore(rig.values, captured(leader.values, CLUSTER_VERSION), CLUSTER_VERSION);
    expect(say()).toMatchObject([
      { type: 'state', items: [], windows: { items: [{ key: 'b' }, { key: 'c' }] } },
    ]);
  });
});
