import * as v from 'valibot';
import { describe, expect, expectTypeOf, it, vi } from 'vitest';
import { withActions, type Actions } from '../../../../src/rooms/library/actions/index.ts';
import { partsOf } from '../../../sim/workload/tab-parts.ts';
import { ClusterError } from '../../../../src/rooms/library/index.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const COUNTER = { version: 1, actions: { add } };
const FAR = { networkMs: [100, 100], portMs: [0, 0], diskMs: [1, 1] } as const;
const upTo = (count: number) => Array.from({ length: count }, (_, at) => at + 1);

describe('an action', () => {
  it(
    'runs in the leader’s tab, and its caller gets the result and sees the writes',
    inTabs(async (tabs) => {
      const where = (at: number) => ({
        version: 1,
        actions: {
          where: (tx: Tx, text: string) => (tx.put('k', text), { at, caller: tx.caller, timer: tx.timer }),
        },
      });
      const [, , { cluster, run }] = await threeWith(tabs, where);
      const view = cluster.live({ key: 'k' });
      const result = await run('where', 'v');
      expectTypeOf(result.at).toBeNumber();
      expect(result).toEqual({ at: 0, caller: cluster.self.id, timer: null });
      expect(view.getSnapshot().entries).toMatchObject([{ value: 'v' }]);
      // @ts-expect-error The argument is a text.
      await run('where', 1);
    }),
  );

  it(
    'takes two round trips from a follower, and 36 concurrent actions take three',
    inTabs(async (tabs) => {
      const all = await threeWith(tabs, () => COUNTER);
      const roundTrips = async (work: () => Promise<unknown>) => {
        const start = tabs.time.now;
        await work();
        return (tabs.time.now - start) / 200;
      };
      await all[0].run('add', 'n');
      expect(await roundTrips(() => all[1].run('add', 'n'))).toBeLessThan(2.05);
      const burst = () =>
        all.flatMap(({ run }) => upTo(12).map((at) => tabs.sleep(at * 10).then(() => run('add', 'n'))));
      expect(await roundTrips(() => Promise.all(burst()))).toBeLessThan(3);
      expect(await all[2].valueOf('n')).toBe(38);
    }, FAR),
  );

  it(
    'takes two round trips from an idle learner of a large cluster',
    inTabs(async (tabs) => {
      const [leader] = await threeWith(tabs, () => COUNTER);
      let last = leader;
      for (let count = 0; count < 9; count += 1) await (last = await openWith(tabs, COUNTER)).cluster.ready();
      await tabs.sleep(3000);
      await leader.run('add', 'n');
      const start = tabs.time.now;
      await last.run('add', 'n');
      expect(tabs.time.now - start).toBeLessThan(410);
    }, FAR),
  );

  it(
    'runs in its tab’s call order, and is serializable with other actions and plain writes',
    inTabs(async (tabs) => {
      const all = await threeWith(tabs, () => COUNTER);
      const updates = upTo(20).map(() => all[2].cluster.update('n', (n = 0) => Number(n) + 1));
      const results = await Promise.all(
        all.map(({ run }) => Promise.all(upTo(300).map(() => run('add', 'n')))),
      );
      const updated = (await Promise.all(updates)).map(({ value }) => Number(value));
      for (const own of results) expect(own).toEqual(own.toSorted((a, b) => a - b));
      expect([...results.flat(), ...updated].sort((a, b) => a - b)).toEqual(upTo(920));
    }),
  );

  it(
    'that throws writes nothing, and its caller gets the error',
    inTabs(async (tabs) => {
      const fail = (tx: Tx, thrown: 'error' | 'text' | 'object') => {
        tx.put('k', 1);
        tx.schedule('t', { action: 'add', args: ['k'], at: 0 });
        const error = Object.assign(new RangeError('Too low.'), { code: 7 });
        throw { error, text: 'no', object: Object.create(null) as object }[thrown] as Error;
      };
      const [, { run, valueOf }] = await threeWith(tabs, () => ({ version: 1, actions: { add, fail } }));
      const [error, text, object, next] = await Promise.allSettled([
        run('fail', 'error'),
        run('fail', 'text'),
        run('fail', 'object'),
        run('add', 'n'),
      ]);
      expect(error).toMatchObject({ reason: { name: 'RangeError', message: 'Too low.', code: 7 } });
      expect([text, object, next]).toMatchObject([
        { reason: { message: 'no' } },
        { status: 'rejected' },
        { value: 1 },
      ]);
      await tabs.sleep(2000);
      expect(await valueOf('k')).toBeUndefined();
    }),
  );

  it(
    'that never returns times out, cannot write later, and does not block the next one',
    inTabs(async (tabs) => {
      let late: unknown;
      const actions = {
        add,
        slow: (tx: Tx) =>
          tabs
            .sleep(1000)
            .then(() => tx.put('k', 1))
            .catch((error: unknown) => (late = error)),
        spin: async (tx: Tx) => {
          for (;;) await tx.get('k');
        },
      };
      const { run, valueOf } = await openWith(tabs, { version: 1, actions, deadlineMs: 300 });
      expect(await Promise.allSettled([run('slow'), run('spin'), run('add', 'n')])).toMatchObject([
        {
          reason: {
            code: 'timed-out',
            outcome: 'failed',
            message: 'The action "slow" did not end within 300 ms.',
          },
        },
        { reason: { code: 'invalid' } },
        { value: 1 },
      ]);
      await tabs.sleep(2000);
      expect([late, await valueOf('k')]).toMatchObject([{ code: 'invalid' }, undefined]);
    }),
  );

  it(
    'cannot set a timer after it has returned',
    inTabs(async (tabs) => {
      const kept: Tx[] = [];
      const { run } = await openWith(tabs, { version: 1, actions: { keep: (tx: Tx) => void kept.push(tx) } });
      await run('keep');
      expect(() => kept[0]?.cancel('timer')).toThrow('has ended');
    }),
  );

  it(
    'does not time out because of slow reads in the node',
    inTabs(async (tabs) => {
      const { tab, run } = await openWith(tabs, { ...COUNTER, deadlineMs: 100 });
      await run('add', 'n');
      tab.portMs = [200, 200];
      expect(await run('add', 'n')).toBe(2);
    }),
  );

  it(
    'conflicts with a key that appears in a range which it has read',
    inTabs(async (tabs) => {
      const join = async (tx: Tx, name: string) => {
        const seats = await tx.entries({ prefix: 'seat/' });
        if (seats.length >= 10) throw new Error('Full.');
        tx.put(`seat/${name}`, seats.length);
      };
      const all = await threeWith(tabs, () => ({ version: 1, actions: { join } }));
      const calls = upTo(12).flatMap((at) => [
        tabs.sleep(at * 30).then(() => all[1].run('join', `${at % 3}a${at}`)),
        tabs
          .sleep(at * 30)
          .then(() => all[2].cluster.runTransaction((tx) => join(tx as Tx, `${at % 3}b${at}`))),
      ]);
      await Promise.allSettled(calls);
      const seats = await all[0].cluster.entries({ prefix: 'seat/' });
      expect(seats.map(({ value }) => Number(value) + 1).sort((a, b) => a - b)).toEqual(upTo(10));
    }, FAR),
  );

  it(
    'is not starved by plain writes to its key',
    inTabs(async (tabs) => {
      const [, b, c] = await threeWith(tabs, () => COUNTER);
      const puts = upTo(200).map((at) => tabs.sleep(at * 50).then(() => c.cluster.put('n', 0)));
      await tabs.sleep(1000);
      const start = tabs.time.now;
      await b.run('add', 'n');
      expect(tabs.time.now - start).toBeLessThan(2000);
      await Promise.all(puts);
    }, FAR),
  );
});

describe('bad input', () => {
  const actions = {
    add,
    echo: (_: Tx, ...args: unknown[]) => args,
    map: () => new Map(),
    many: (tx: Tx, count: number) => upTo(count).forEach((at) => tx.put(`k${at}`, at)),
    ephemeral: (tx: Tx) => (tx.put as (...args: unknown[]) => void)('k', 1, { ephemeral: true }),
    timer: (tx: Tx, id: string, timer: object) => tx.schedule(id, timer as never),
  };
  const args = { add: [v.pipe(v.string(), v.trim()), v.optional(v.number('no number'))] };

  it(
    'fails with `invalid`, and has no side effects',
    inTabs(async (tabs) => {
      const { run, cluster } = await openWith(tabs, { version: 1, actions, args });
      const cases: [unknown[], string][] = [
        [['toString'], 'There is no action "toString".'],
        [['add', 'n', '1'], 'Argument 2 of "add": no number'],
        [['add', 'n', 1, 2], 'expected at most 2'],
        [['echo', NaN], 'JSON cannot hold the NaN'],
        [['echo', 'x'.repeat(70_000)], 'at most 65536 bytes'],
        [['map'], 'The result of "map"'],
        [['many', 4097], 'at most 4096 changes'],
        [['ephemeral'], 'no ephemeral keys'],
        [['timer', 't', { action: 'none', at: 1 }], 'There is no action "none".'],
        [['timer', 't', { action: 'add', at: 'soon' }], 'expected a time'],
        [['timer', 't', { action: 'add', at: 1, args: 'n' }], 'a list in args'],
        [['timer', 't', { action: 'add', in: 1 }], 'there is no "in"'],
        [['timer', 7, { action: 'add', at: 1 }], 'id: expected a string'],
        [['timer', 'x'.repeat(2000), { action: 'add', at: 1 }], 'at most 1000 bytes'],
      ];
      for (const [given, message] of cases) {
        const error = await (run as (...args: unknown[]) => Promise<unknown>)(...given).catch(
          (thrown: unknown) => thrown,
        );
        expect(error).toBeInstanceOf(ClusterError);
        expect(error).toMatchObject({
          code: 'invalid',
          outcome: 'failed',
          message: expect.stringContaining(message) as string,
        });
      }
      expect(await run('echo', null, undefined, 0, undefined)).toEqual([null, null, 0]);
      expect(await run('add', ' n ', undefined)).toBe(1);
      expect(await cluster.entries()).toMatchObject([{ key: 'n' }]);
      await run('many', 4096);
    }),
  );

  it(
    'in the options throws a `TypeError`',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const bad = [
        { version: 1.5 },
        { version: -1 },
        { actions: null },
        { actions: { add: 1 } },
        { action: {} },
        { args: { other: [] } },
        { args: { add: v.string() } },
        { args: { add: [{}] } },
        { timeoutMs: 0 },
        { deadlineMs: Infinity },
        { deadlineMs: 3_600_001 },
        { onTimerError: 1 },
      ];
      for (const each of bad)
        expect(() => withActions(cluster, { ...COUNTER, ...each } as never)).toThrow(/^withActions: /);
      expect(() => withActions(Promise.resolve(cluster) as never, { version: 0, actions: {} })).toThrow(
        'an open cluster',
      );
      expect(() => withActions(cluster, { version: 0, actions: {}, args: { bid: [] } })).toThrow(
        'no action "bid"',
      );
      const first = withActions(cluster, { version: 0, actions: { name: () => 'first' } });
      expect(withActions(cluster, { version: 0, actions: { name: () => 'second' } })).toBe(first);
      expect(await first.run('name')).toBe('second');
    }),
  );
});

describe('the queue', () => {
  it(
    'sends one request per call, and none for other tabs’ calls',
    inTabs(async (tabs) => {
      const [a, b] = await threeWith(tabs, () => COUNTER);
      const transmit = vi.spyOn(partsOf(b.cluster).topics, 'transmit');
      await b.run('add', 'n');
      await a.run('add', 'n');
      await tabs.sleep(3000);
      expect(transmit.mock.calls.filter(([, { topic }]) => topic === 'actions')).toHaveLength(1);
    }),
  );

  it(
    'is bounded, and a tab with one call does not wait for a tab with a thousand',
    inTabs(async (tabs) => {
      const slow = async (tx: Tx) => (await tabs.sleep(5), add(tx, 'n'));
      const [, b, c] = await threeWith(tabs, () => ({ version: 1, actions: { slow } }));
      const flood = upTo(1024).map(() => b.run('slow'));
      await expect(b.run('slow')).rejects.toMatchObject({ code: 'overloaded', outcome: 'failed' });
      await tabs.sleep(100);
      expect(await c.run('slow')).toBeLessThan(40);
      expect(Math.max(...(await Promise.all(flood)))).toBe(1025);
    }),
  );

  it(
    'forwards large arguments and results a few at a time',
    inTabs(async (tabs) => {
      const [, { run }] = await threeWith(tabs, () => ({
        version: 1,
        actions: { echo: (_: Tx, text: string) => text },
      }));
      const texts = upTo(20).map((at) => String(at).padEnd(60_000));
      expect(await Promise.all(texts.map((text) => run('echo', text)))).toEqual(texts);
    }),
  );
});

describe('each call takes effect once', () => {
  it.each(upTo(8).map((at) => at * 50))('if the executor crashes %i ms after it', (afterMs) =>
    inTabs(async (tabs) => {
      const [a, b, c] = await threeWith(tabs, () => COUNTER);
      const calls = [b.run('add', 'n'), b.run('add', 'n')];
      await tabs.sleep(afterMs);
      a.tab.close();
      expect([await Promise.all(calls), await c.valueOf('n')]).toEqual([[1, 2], 2]);
    }, FAR)(),
  );

  it(
    'if requests are lost, duplicated or delayed, even after their receipt is deleted',
    inTabs(async (tabs) => {
      const [a, b] = await threeWith(tabs, () => COUNTER);
      const { topics } = partsOf(b.cluster);
      const transmit = topics.transmit.bind(topics);
      const copies: Parameters<typeof transmit>[1][] = [];
      topics.transmit = (page, message) => {
        if (message.topic !== 'actions' || copies.push(message) > 1) transmit(page, message);
      };
      expect(await b.run('add', 'n')).toBe(1);
      const repeat = async ({ cluster }: typeof a) => {
        await tabs.sleep(7000); // The executor has forgotten the caller.
        for (const copy of copies) partsOf(cluster).topics.receive(topics.page ?? '', copy);
        await tabs.sleep(1000);
        expect(await b.valueOf('n')).toBe(1);
      };
      await repeat(a);
      const receipts = () =>
        partsOf(b.cluster).data.items(
          {
            from: '\ufffftabraft/transient/actions/receipts/',
            to: '\ufffftabraft/transient/actions/receipts0',
            limit: 9,
            isReversed: false,
          },
          {},
        );
      expect(await receipts()).toHaveLength(1);
      for (const { tab } of [a, b]) tab.browser.epochMs += 3 * 3_600_000;
      const d = await openWith(tabs, COUNTER);
      partsOf(a.cluster).sharedClock.bootstrap();
      await d.cluster.ready();
      withActions(a.cluster, { ...COUNTER, version: 2 });
      await tabs.until(async () => (await receipts()).length === 0);
      for (const copy of copies) Object.assign(copy.body as object, { version: 2 });
      await repeat(a);
      withActions(b.cluster, { ...COUNTER, version: 2 });
      expect(await b.run('add', 'n')).toBe(2);
    }),
  );

  it(
    'and fails as `unknown` without a quorum, or when the cluster closes',
    inTabs(async (tabs) => {
      const [a, b, c] = await threeWith(tabs, () => ({ ...COUNTER, timeoutMs: 8000 }));
      for (const { tab } of [a, c]) tab.close();
      await expect(b.run('add', 'n')).rejects.toMatchObject({ code: 'no-leader', outcome: 'unknown' });
      const pending = expect(b.run('add', 'n')).rejects.toMatchObject({ code: 'closed', outcome: 'unknown' });
      await tabs.sleep(10);
      await Promise.all([b.cluster.close(), pending]);
      await expect(b.run('add', 'n')).rejects.toMatchObject({ code: 'closed', outcome: 'failed' });
    }),
  );
});

describe('the executor', () => {
  const where = (at: number, version = 1) => ({ version, actions: { add, where: () => at } });

  it(
    'is a follower if the leader has no actions, and another follower after that one closes',
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      const first = withActions(all[1].cluster, { version: 1, actions: { where: () => 1 } });
      expect(await first.run('where')).toBe(1);
      const second = withActions(all[2].cluster, { version: 1, actions: { where: () => 2 } });
      expect(await second.run('where')).toBe(1);
      await all[1].cluster.close();
      const start = tabs.time.now;
      expect(await second.run('where')).toBe(2);
      expect(tabs.time.now - start).toBeLessThan(2500);
    }),
  );

  it(
    'moves to the next leader immediately, even just after startup',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.openThree();
      const [, { run }] = [a, b, c].map(({ cluster }) =>
        withActions(cluster, { version: 1, actions: { none: () => 0 } }),
      ) as [unknown, Actions<{ none(): number }, string>];
      await run('none');
      await tabs.sleep(100);
      const start = tabs.time.now;
      a.tab.closeWithGoodbye();
      await run('none');
      expect(tabs.time.now - start).toBeLessThan(500);
    }),
  );

  it(
    'is replaced while its page does not respond, and the next one runs the waiting calls',
    inTabs(async (tabs) => {
      const [a, b] = await threeWith(tabs, where);
      const { topics } = partsOf(a.cluster);
      const receive = topics.receive.bind(topics);
      topics.receive = () => undefined;
      expect(await b.run('where')).toBe(1);
      topics.receive = receive;
      await tabs.until(async () => (await b.run('where')) === 0);
    }),
  );

  it(
    'has the highest version, and older tabs are asked to reload even after it has left',
    inTabs(async (tabs) => {
      const [a, b] = await threeWith(tabs, where);
      const calls = upTo(100).map((at) => tabs.sleep(at * 30).then(() => b.run('add', 'n')));
      const ended = Promise.allSettled(calls);
      const d = await openWith(tabs, where(3, 2));
      expect(await d.run('where')).toBe(3);
      const failures = (await ended).flatMap((each) =>
        each.status === 'rejected' ? [each.reason as unknown] : [],
      );
      const outdated = {
        code: 'outdated',
        outcome: 'failed',
        message: expect.stringContaining('Reload') as string,
      };
      expect(failures.length).toBeGreaterThan(0);
      for (const failure of failures) expect(failure).toMatchObject(outdated);
      expect(await a.valueOf('n')).toBe(100 - failures.length);
      const lastIndex = async () => (await a.cluster.diagnose()).node?.lastIndex;
      const before = await lastIndex();
      await tabs.sleep(15_000);
      expect(await lastIndex()).toBe(before);
      await d.cluster.close();
      await tabs.sleep(15_000);
      await expect(a.run('where')).rejects.toMatchObject(outdated);
    }),
  );
});
