import { expect, it } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const actions = {
  add,
  set: (tx: Tx, id: string, inMs: number, action = 'ring') => {
    tx.schedule(id, { action, args: [id], at: tx.now + inMs });
    return tx.now + inMs;
  },
  cancel: (tx: Tx, id: string) => tx.cancel(id),
  ring: async (tx: Tx, id: string) => {
    await add(tx, `rung/${id}`);
    tx.put(`facts/${id}`, { now: tx.now, caller: tx.caller, timer: tx.timer });
  },
  fail: (tx: Tx) => {
    tx.put('half', 1);
    throw new Error('Broken.');
  },
};
const OPTIONS = { version: 1, actions };

it(
  'a timer fires once and on time, unless it is replaced or cancelled',
  inTabs(async (tabs) => {
    const [, b] = await threeWith(tabs, () => OPTIONS);
    await Promise.all([
      b.run('set', 'replaced', 1000),
      b.run('set', 'cancelled', 1000),
      b.run('cancel', 'cancelled'),
    ]);
    const at = await b.run('set', 'replaced', 7333);
    await tabs.sleep(20_000);
    expect(await b.cluster.entries({ prefix: 'rung/' })).toMatchObject([{ key: 'rung/replaced', value: 1 }]);
    const facts = (await b.valueOf('facts/replaced')) as { now: number };
    expect(facts).toMatchObject({ caller: b.cluster.self.id, timer: 'replaced' });
    expect(facts.now - at).toSatisfy((lateMs: number) => lateMs >= 0 && lateMs < 50);
  }),
);

it(
  'a timer fires on the next executor, and not early even if that device’s clock is ahead',
  inTabs(async (tabs) => {
    const a = await openWith(tabs, OPTIONS);
    const others = [tabs.openTab(), tabs.openTab()];
    for (const tab of others) tab.browser.epochMs += 5 * 3_600_000;
    const b = await openWith(tabs, OPTIONS, others[0]);
    await openWith(tabs, OPTIONS, others[1]);
    await tabs.sleep(5000);
    await b.run('set', 't', 15_000);
    a.tab.close();
    await tabs.sleep(14_000);
    expect(await b.valueOf('rung/t')).toBeUndefined();
    await tabs.sleep(1500);
    expect(await b.valueOf('rung/t')).toBe(1);
  }),
);

it(
  'timers that became due while all tabs were closed fire in order on reopening, and later ones wait',
  inTabs(async (tabs) => {
    const { tab, run } = await openWith(tabs, OPTIONS);
    await Promise.all([run('set', 'a', 9000), run('set', 'b', 5000), run('set', 'later', 90_000_000)]);
    tab.crash();
    tab.browser.epochMs += 86_400_000;
    const order: unknown[] = [];
    const ring = (tx: Tx, id: string) => (order.push(id), actions.ring(tx, id));
    const again = await openWith(tabs, { version: 1, actions: { ...actions, ring } }, tab);
    await tabs.sleep(5000);
    expect(order).toEqual(['b', 'a']);
    expect(await again.cluster.entries({ prefix: 'rung/' })).toMatchObject([{ value: 1 }, { value: 1 }]);
  }),
);

it(
  'a timer whose action throws is reported once in each tab, and does not fire again',
  inTabs(async (tabs) => {
    const reports: string[] = [];
    const all = await threeWith(tabs, (at) => ({
      ...OPTIONS,
      onTimerError: (error, { timer, action }) => reports.push(`${at} ${timer} ${action} ${error.message}`),
    }));
    await Promise.all([all[1].run('set', 'x', 500, 'fail'), all[1].run('set', 'y', 500, 'fail')]);
    await tabs.sleep(5000);
    await openWith(tabs, { ...OPTIONS, onTimerError: () => reports.push('newcomer') });
    await tabs.sleep(5000);
    expect(reports.sort()).toEqual(
      [0, 1, 2].flatMap((at) => ['x', 'y'].map((id) => `${at} ${id} fail Broken.`)),
    );
    expect(await all[0].cluster.entries()).toEqual([]);
  }),
);

it(
  'each tab reports each failure once, even if one message of its node carries many commits',
  inTabs(async (tabs) => {
    const reports: string[][] = [[], [], []];
    const all = await threeWith(tabs, (at) => ({
      ...OPTIONS,
      onTimerError: (_, { timer }) => reports[at]?.push(timer),
    }));
    const ids = Array.from({ length: 60 }, (_, at) => `timer ${at}`);
    await Promise.all(ids.map((id, at) => all[1].run('set', id, 1000 + 20 * at, 'fail')));
    await tabs.sleep(500);
    all[2].tab.stallPorts(2500, () => true);
    await tabs.sleep(5000);
    expect(reports).toEqual([ids, ids, ids]);
  }),
);

it(
  'timers are hidden from reads and watches, survive deleting all keys, and are backed up with the version',
  inTabs(async (tabs) => {
    const { tab, cluster, run, valueOf } = await openWith(tabs, OPTIONS);
    const seen: string[] = [];
    cluster.live({ prefix: '' }).subscribe(({ entries }) => seen.push(...entries.map(({ key }) => key)));
    await run('set', 't', 60_000);
    await cluster.delete({ prefix: '' });
    expect([seen, await cluster.entries(), await cluster.entries({ reverse: true, limit: 1 })]).toEqual([
      [],
      [],
      [],
    ]);
    const from = await cluster.export();
    expect(await from.text()).not.toContain('transient');
    const copy = await tab.createCluster({ app: 'test', codec: 'json', from });
    await expect(
      withActions(copy, { version: 0, actions: { none: () => 0 } }).run('none'),
    ).rejects.toMatchObject({ code: 'outdated' });
    withActions(copy, OPTIONS as never);
    await tabs.sleep(61_000);
    expect([await valueOf('rung/t'), (await copy.get('rung/t'))?.value]).toEqual([1, 1]);
  }),
);

it(
  'timers set by other timers fire in time order, before later calls',
  inTabs(
    async (tabs) => {
      const note = async (tx: Tx, name: string, next?: number) => {
        tx.put('order', [...(((await tx.get('order'))?.value ?? []) as string[]), name]);
        if (next !== undefined) tx.schedule('next', { action: 'note', args: ['next'], at: tx.now + next });
      };
      const start = (tx: Tx) => {
        tx.schedule('first', { action: 'note', args: ['first', 1], at: tx.now + 500 });
        tx.schedule('last', { action: 'note', args: ['last'], at: tx.now + 520 });
      };
      const [{ run, valueOf }] = await threeWith(tabs, () => ({ version: 1, actions: { note, start } }));
      await run('start');
      await tabs.sleep(1000);
      // The commit of this timer is still in flight when the second call arrives.
      await Promise.all([run('note', 'setter', 10), tabs.sleep(50).then(() => run('note', 'call'))]);
      expect(await valueOf('order')).toEqual(['first', 'next', 'last', 'setter', 'next', 'call']);
    },
    { networkMs: [100, 100] },
  ),
);

it(
  'a timer that keeps rescheduling itself in the past does not starve calls',
  inTabs(async (tabs) => {
    const again = async (tx: Tx) => {
      await tabs.sleep(25);
      tx.schedule('again', { action: 'again', at: 0 });
    };
    const { run } = await openWith(tabs, { version: 1, actions: { add, again }, timeoutMs: 3000 });
    await run('again');
    await tabs.sleep(200);
    expect(await run('add', 'n')).toBe(1);
  }),
);

it(
  'a timer whose commit conflicts is not overtaken by a later timer or call',
  inTabs(
    async (tabs) => {
      const start = (tx: Tx) => {
        tx.schedule('first', { action: 'add', args: ['first'], at: tx.now + 1000 });
        tx.schedule('second', { action: 'add', args: ['second'], at: tx.now + 1050 });
        return tx.now + 1000;
      };
      const [{ cluster, run }] = await threeWith(tabs, () => ({ version: 1, actions: { add, start } }));
      await tabs.sleep((await run('start')) - cluster.now() - 20);
      await Promise.all([cluster.put('first', 10), tabs.sleep(100).then(() => run('add', 'third'))]);
      const entries = await cluster.entries();
      const revisions = entries.map(({ revision }) => revision);
      expect(entries.map(({ value }) => value)).toEqual([11, 1, 1]);
      expect(revisions).toEqual(revisions.toSorted((a, b) => a - b));
    },
    { networkMs: [100, 100] },
  ),
);

it(
  'a call does not overtake a timer that became due while the executor’s device slept',
  inTabs(
    async (tabs) => {
      const actions = {
        open: (tx: Tx) => tx.schedule('lot', { action: 'close', at: tx.now + 2000 }),
        close: (tx: Tx) => tx.put('closed', true),
        bid: async (tx: Tx) => ((await tx.get('closed')) === null ? 'accepted' : 'too late'),
      };
      const [executor, bidder] = await threeWith(tabs, () => ({ version: 1, actions }));
      await tabs.sleep(5000);
      await bidder.run('open');
      executor.tab.browser.sleep();
      await tabs.sleep(3000);
      const bid = bidder.run('bid');
      await tabs.sleep(500);
      executor.tab.browser.wake();
      expect(await bid).toBe('too late');
    },
    { networkMs: [250, 250] },
  ),
);
