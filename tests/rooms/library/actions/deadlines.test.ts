import { expect, it, vi } from 'vitest';
import { Watch } from '../../../../src/tab/data/reads/watch.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

/** `order` has the name of each action that has taken effect. */
function appOf(tabs: SimTabs) {
  const note = async (tx: Tx, name: string, takesMs = 0) => {
    if (takesMs > 0 && !tx.isPrediction) await tabs.sleep(takesMs);
    tx.put('order', [...(((await tx.get('order'))?.value ?? []) as string[]), name]);
    return { now: tx.now, arrivedAt: tx.arrivedAt };
  };
  const set = (tx: Tx, inMs: number, id = 'timer') => {
    tx.schedule(id, { action: 'ring', args: [id], at: tx.now + inMs });
    return tx.now + inMs;
  };
  const ring = async (tx: Tx, id: string) => tx.put(`rung/${id}`, await note(tx, id));
  return { version: 1, actions: { add, note, set, ring } };
}

it(
  'a timer runs after calls that arrived before it was due, and before later ones',
  inTabs(async (tabs) => {
    const [a, b, c] = await threeWith(tabs, () => appOf(tabs));
    const at = await a.run('set', 1000);
    await tabs.sleep(at - a.cluster.now() - 200);
    const early = [b.run('note', 'b1', 300), b.run('note', 'b2', 300), b.run('note', 'b3', 300)];
    await tabs.sleep(300);
    const late = await c.run('note', 'late');
    expect(await a.valueOf('order')).toEqual(['b1', 'b2', 'b3', 'timer', 'late']);

    const [first, , last] = await Promise.all(early);
    expect(last?.arrivedAt).toBe(first?.arrivedAt);
    expect(last?.arrivedAt).toSatisfy((time: number) => time >= at - 200 && time < at - 150);
    expect(last?.now).toBeGreaterThan(at + 400);
    expect(late.arrivedAt).toSatisfy((time: number) => time >= at + 100 && time < at + 150);
    expect(await a.valueOf('rung/timer')).toMatchObject({ arrivedAt: at });
  }),
);

it.each([
  { overMs: 1, counts: true },
  { overMs: 1500, counts: true },
  { overMs: 20_000, counts: false },
])(
  'calls blocked by a task until $overMs ms after a deadline count as on time: $counts',
  ({ overMs, counts }) =>
    inTabs(async (tabs) => {
      const host = await openWith(tabs, appOf(tabs));
      const link = await host.cluster.invite({ actions: ['note'] });
      // A second member would take over from a page that is blocked for long.
      const callers = [
        await visitWith(tabs, link, appOf(tabs)),
        ...(counts ? [await openWith(tabs, appOf(tabs))] : []),
      ];
      await tabs.sleep(3000);
      const at = await host.run('set', 2000);
      await tabs.sleep(at - host.cluster.now() - 1400);
      host.tab.page.freeze();
      await tabs.sleep(400);
      const answers = Promise.all(callers.map(({ run }) => run('note', 'answer')));
      await tabs.sleep(1000 + overMs);
      host.tab.page.thaw();
      await Promise.all([
        host.run('note', 'own'),
        tabs.sleep(150).then(() => callers[0]?.run('note', 'late')),
      ]);

      for (const { arrivedAt } of await answers) expect(arrivedAt < at).toBe(counts);
      const order = (await host.valueOf('order')) as string[];
      expect(order.slice(0, order.indexOf('timer') + 1)).toEqual(
        counts ? ['answer', 'answer', 'timer'] : ['timer'],
      );
    })(),
);

it(
  'one caller can delay each timer by only a second, and other callers’ calls still run first',
  inTabs(async (tabs) => {
    const [a, b, c] = await threeWith(tabs, () => appOf(tabs));
    for (const round of [1, 2]) {
      await a.cluster.delete('order');
      const at = await a.run('set', 1000);
      await tabs.sleep(at - a.cluster.now() - 100);
      const many = Array.from({ length: 20 }, () => b.run('note', 'b', 400));
      await tabs.sleep(20);
      await Promise.all([...many, c.run('note', 'c1', 600), c.run('note', 'c2', 600), c.run('note', 'c3')]);
      // The first call has begun before the timer was due.
      const order = ((await a.valueOf('order')) as string[]).slice(0, 7);
      expect(order.toSorted(), `round ${round}`).toEqual(['b', 'b', 'b', 'b', 'c1', 'c2', 'timer']);
      expect(order.at(-1)).toBe('timer');
    }
  }),
);

it(
  'a call that arrived on time counts, even if its tab closes while the executor is busy',
  inTabs(async (tabs) => {
    const [a, b, c] = await threeWith(tabs, () => ({ ...appOf(tabs), deadlineMs: 20_000 }));
    await a.run('set', 1000);
    const busy = b.run('note', 'busy', 10_000);
    await tabs.sleep(100);
    c.run('note', 'gone').catch(() => undefined);
    await tabs.sleep(100);
    c.tab.close();
    await busy;
    await tabs.sleep(1000);
    expect(await a.valueOf('order')).toEqual(['busy', 'gone', 'timer']);
  }),
);

it(
  'simultaneous timers fire in the order they were set, and thousands fire once each',
  inTabs(async (tabs) => {
    const fired: number[] = [];
    const actions = {
      setAll: (tx: Tx, count: number) => {
        for (let id = 0; id < count; id += 1)
          tx.schedule(String(id), { action: 'ring', args: [id], at: tx.now + 5000 - 1000 * (id % 3) });
      },
      cancel: (tx: Tx, id: number) => tx.cancel(String(id)),
      ring: (_: Tx, id: number) => void fired.push(id),
    };
    const { run } = await openWith(tabs, { version: 1, actions });
    await run('setAll', 3000);
    await run('cancel', 7);
    await tabs.sleep(10_000);
    const ids = Array.from({ length: 3000 }, (_, id) => id).filter((id) => id !== 7);
    expect(fired).toEqual(ids.toSorted((one, other) => (other % 3) - (one % 3)));
  }),
);

it(
  'a timer does not overtake an earlier call whose commit conflicts',
  inTabs(
    async (tabs) => {
      const actions = {
        set: appOf(tabs).actions.set,
        ring: (tx: Tx) => tx.put('closed', true),
        async answer(tx: Tx) {
          await tx.get('hot');
          return (await tx.get('closed')) === null;
        },
      };
      const [{ cluster, run }] = await threeWith(tabs, () => ({ version: 1, actions }));
      await tabs.sleep((await run('set', 1000)) - cluster.now() - 50);
      expect((await Promise.all([cluster.put('hot', 1), run('answer')]))[1]).toBe(true);
    },
    { networkMs: [100, 100] },
  ),
);

it(
  'conflicts do not let a caller delay a timer further',
  inTabs(
    async (tabs) => {
      const { actions } = appOf(tabs);
      const slow = async (tx: Tx) => {
        await tx.get('hot');
        await actions.note(tx, 'slow', 200);
      };
      const [a, b, c] = await threeWith(tabs, () => ({ version: 1, actions: { ...actions, slow } }));
      await tabs.sleep((await a.run('set', 1000)) - a.cluster.now() - 100);
      const calls = Array.from({ length: 25 }, () => b.run('slow'));
      for (let count = 0; count < 40; count += 1)
        await Promise.all([c.cluster.put('hot', count), tabs.sleep(400)]);
      await Promise.all(calls);
      expect(((await a.valueOf('order')) as string[]).indexOf('timer')).toBeLessThan(8);
    },
    { networkMs: [20, 40] },
  ),
);

it(
  'an executor without timers schedules no wake-up',
  inTabs(async (tabs) => {
    const { run } = await openWith(tabs, appOf(tabs));
    await run('add', 'n');
    const ask = vi.spyOn(Watch.prototype, 'ask');
    await tabs.sleep(3000);
    expect(ask).not.toHaveBeenCalled();
    ask.mockRestore();
  }),
);
