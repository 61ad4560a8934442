import { expect, it, vi } from 'vitest';
import { ClusterError } from '../../../../src/rooms/library/index.ts';
import { partsOf } from '../../../sim/workload/tab-parts.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

/** `errors` has the code of each timer that has failed. */
function appOf(tabs: SimTabs, errors: unknown[] = []) {
  const actions = {
    add,
    start: (tx: Tx, action: string, arg: number | string) =>
      tx.schedule('t', { action, args: [arg], at: tx.now + 100 }),
    async score(tx: Tx, pupils: number) {
      for (let pupil = 0; pupil < pupils; pupil += 1)
        await add(tx, `scores/${pupil}`, (await tx.get(`answers/${pupil}`)) === null ? 0 : 1);
    },
    async listForEver(tx: Tx) {
      for (let limit = 1; ; limit += 1) await tx.entries({ from: 'a', limit });
    },
    async count(tx: Tx, takesMs: number) {
      const people = await tx.entries({ prefix: 'people/' });
      await tabs.sleep(takesMs);
      tx.put('present', people.length);
    },
  };
  return { version: 1, actions, onTimerError: (error: Error) => errors.push(Reflect.get(error, 'code')) };
}

it(
  'on a busy page, a loop over 200 keys takes few frames, and endless reads end at the deadline',
  inTabs(async (tabs) => {
    const [a, b] = await threeWith(tabs, () => appOf(tabs));
    await b.run('add', 'answers/77');
    a.tab.portMs = [15, 15];
    const start = tabs.time.now;
    await b.run('score', 100);
    expect((tabs.time.now - start) / 30).toBeLessThan(15);
    expect([await b.valueOf('scores/76'), await b.valueOf('scores/77')]).toEqual([0, 1]);

    const results = await Promise.allSettled([b.run('listForEver'), b.run('add', 'n')]);
    expect(results).toMatchObject([{ reason: { code: 'timed-out', outcome: 'failed' } }, { value: 1 }]);
  }),
);

it(
  'during presence updates, a slow action commits, one that outlasts its claim fails, and others run',
  inTabs(async (tabs) => {
    const errors: unknown[] = [];
    const app = { ...appOf(tabs, errors), deadlineMs: 10_000, timeoutMs: 120_000 };
    const host = await openWith(tabs, app);
    const link = await host.cluster.invite({ actions: ['add', 'count'], presence: ['people'] });
    const { guest, run } = await visitWith(tabs, link, app);
    const people = guest.presence('people');
    const move = () => {
      void people.set(tabs.time.now);
      tabs.time.after(500, move);
    };
    move();
    await run('count', 1000);
    expect(await host.valueOf('present')).toBe(1);

    await host.run('start', 'count', 7000);
    await tabs.sleep(200);
    expect(await run('add', 'n')).toBe(1);
    expect(errors).toEqual(['conflict']);

    const results = await Promise.allSettled([run('add', 'n'), run('count', 7000), run('add', 'n')]);
    const conflict = {
      code: 'conflict',
      outcome: 'failed',
      message: expect.stringContaining('"count"') as string,
    };
    expect(results).toMatchObject([{ value: 2 }, { reason: conflict }, { value: 3 }]);
  }),
);

it(
  'a timer fails if it blocks each executor until another one takes over',
  inTabs(async (tabs) => {
    const errors: unknown[] = [];
    const { actions, ...options } = appOf(tabs, errors);
    const blocked = async (at: number, forMs: number): Promise<void> => {
      all[at]?.tab.page.freeze();
      await tabs.sleep(forMs);
      all[at]?.tab.page.thaw();
    };
    const all = await threeWith(tabs, (at) => ({
      ...options,
      actions: { ...actions, block: (_: Tx, forMs: number) => blocked(at, forMs) },
    }));
    await all[1].run('start', 'block', 8000);
    await tabs.until(() => errors.length === 3);
    expect(errors).toEqual(['conflict', 'conflict', 'conflict']);
    expect(await all[1].run('add', 'n')).toBe(1);
  }),
);

it(
  'a timer fails if the cluster has no space for its writes',
  inTabs(async (tabs) => {
    const errors: unknown[] = [];
    const { cluster, run } = await openWith(tabs, appOf(tabs, errors));
    const { data } = partsOf(cluster);
    const commit = data.commit.bind(data);
    vi.spyOn(data, 'commit').mockImplementation((instructions, ...rest) =>
      instructions.some(({ key }) => key === 'large')
        ? Promise.reject(new ClusterError('too-large', 'failed', 'No room.'))
        : commit(instructions, ...rest),
    );
    await run('start', 'add', 'large');
    await tabs.sleep(6000);
    expect([errors, await run('add', 'n')]).toEqual([['too-large'], 1]);
  }),
);
