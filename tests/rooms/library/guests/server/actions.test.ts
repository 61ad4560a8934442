import { afterEach, describe, expect, it, vi } from 'vitest';
import * as v from 'valibot';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import { GUESTS } from '../../../../../src/core/kv/reserved.ts';
import { GUEST_KEYS_KEY } from '../../../../../src/rooms/library/contract/room-keys.ts';
import { partsOf } from '../../../../sim/workload/tab-parts.ts';
import { add, openWith, threeWith, type Tx } from '../../../../support/sim-actions.ts';
import { visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

const actions = {
  add,
  get: (tx: Tx, key: string) => tx.get(key),
  list: (tx: Tx, prefix: string) => tx.entries({ prefix }),
  put: (tx: Tx, key: string) => tx.put(key, 1),
  remove: (tx: Tx, key: string) => tx.delete(key),
  parse: async (tx: Tx) => JSON.parse(String((await tx.get('secret'))?.value)) as unknown,
  clone: () => structuredClone(Symbol('swordfish')),
  refuse() {
    throw Object.assign(new Error('Too low.'), { code: 'low' });
  },
};
const APP = { version: 2, actions, args: { get: [v.string()] } };
const ALL = { actions: Object.keys(actions) };

afterEach(() => vi.restoreAllMocks());

describe('a guest’s action', () => {
  it(
    'cannot use reserved keys, and reveals only error messages written by the app',
    inTabs(async (tabs) => {
      const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
      const host = await openWith(tabs, APP);
      await host.cluster.put('secret', 'swordfish');
      const { run } = await visitWith(tabs, await host.cluster.invite(ALL), APP);
      const hidden = (name: string) => `The action "${name}" has failed. A member’s console says why.`;
      await expect(run('parse')).rejects.toMatchObject({ name: 'SyntaxError', message: hidden('parse') });
      expect(String(logged.mock.calls)).toContain('swordfish');
      await expect(host.run('parse')).rejects.toThrow('swordfish');
      await expect(run('clone')).rejects.toMatchObject({ name: 'DataCloneError', message: hidden('clone') });
      await expect(run('refuse')).rejects.toMatchObject({ message: 'Too low.', code: 'low' });
      await expect(run('get', 7 as never)).rejects.toThrow('Argument 1 of "get"');
      for (const name of ['get', 'put', 'remove'] as const)
        await expect(run(name, GUEST_KEYS_KEY)).rejects.toMatchObject({
          code: 'invalid',
          message: hidden(name),
        });
      await expect(run('list', GUESTS)).rejects.toMatchObject({ code: 'invalid' });
      expect(await run('list', '')).toMatchObject([{ key: 'secret' }]);
    }),
  );

  it(
    'requires the same version as the members',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const link = await cluster.invite(ALL);
      for (const [version, code] of [
        [1, 'outdated'],
        [3, 'older-tabs'],
      ] as const) {
        const { run } = withActions((await visit(tabs, link)).guest, { ...APP, version });
        for (let count = 0; count < 2; count += 1)
          await expect(run('add', 'n')).rejects.toMatchObject({ code, outcome: 'failed' });
      }
    }),
  );

  it(
    'is subject to limits, fails while no member is open, and ends when the guest closes',
    inTabs(async (tabs) => {
      const host = await openWith(tabs, APP);
      const { run, guest, live } = await visitWith(
        tabs,
        await host.cluster.invite({ ...ALL, read: [''] }),
        APP,
      );
      const views = Array.from({ length: 64 }, (_, at) => live({ key: `n${at}` }));
      expect(() => live({ key: 'n' })).toThrow('64 open views');
      for (let round = 1; round <= 5; round += 1) {
        const results = await Promise.allSettled(
          Array.from({ length: 101 }, (_, at) => run('add', `n${at}`)),
        );
        expect(results.slice(99)).toMatchObject([{ value: round }, { reason: { code: 'overloaded' } }]);
      }
      expect(views[63]?.getSnapshot().entries).toMatchObject([{ value: 5 }]);
      await host.cluster.close();
      await tabs.until(() => guest.status.phase === 'waiting');
      await expect(run('add', 'n')).rejects.toMatchObject({ code: 'no-leader', outcome: 'failed' });
      const last = run('add', 'n').catch((error: unknown) => error);
      await guest.close();
      expect(await last).toMatchObject({ code: 'closed' });
      expect(guest.status).toMatchObject({ phase: 'closed', message: null, signaling: 'none' });
      await expect(guest.get('n')).rejects.toMatchObject({ code: 'closed' });
    }),
  );

  it(
    'makes a member replace a lost executor when the leader has no actions',
    inTabs(async (tabs) => {
      const [leader, first, second] = await tabs.openThree();
      const app = { version: 1, actions: { who: (tx: { caller: string }) => tx.caller } };
      await withActions(first.cluster, app).run('who');
      withActions(second.cluster, app);
      const link = await leader.cluster.invite({ actions: ['who'] });
      const { run, guest } = await visitWith(tabs, link, app, tabs.openTab(leader.tab.browser));
      expect(guest.status.path).toBe('local');
      first.tab.close();
      expect(await run('who')).toBe(guest.self.id);
    }),
  );

  it(
    'has no effect after a revocation, even if its member has not received that revocation',
    inTabs(async (tabs) => {
      const [a, b, c] = await threeWith(tabs, () => APP);
      const link = await a.cluster.invite({ ...ALL, read: [''] });
      const { run, guest } = await visitWith(tabs, link, APP, tabs.openTab(c.tab.browser));
      const view = guest.live({ prefix: '' });
      await tabs.until(() => guest.status.path === 'local');
      await run('add', 'n');
      // The page of the guest's member still forwards, but its node hears nothing.
      c.tab.worker?.thread.freeze();
      await b.cluster.revoke(link);
      const late = run('add', 'n').catch((error: unknown) => error);
      await a.cluster.put('later', 1);
      await tabs.sleep(1000);
      expect(guest.status.phase).toBe('ready');
      c.tab.worker?.thread.thaw();
      expect(await late).toMatchObject({ code: 'forbidden', outcome: 'unknown' });
      expect(await a.valueOf('n')).toBe(1);
      expect(view.getSnapshot().entries).toMatchObject([{ key: 'n', value: 1 }]);
    }),
  );
});

it(
  'an action fails with too-large when the disk is full, for members and guests',
  inTabs(async (tabs) => {
    const host = await openWith(tabs, APP);
    const { run } = await visitWith(tabs, await host.cluster.invite(ALL), APP);
    host.tab.browser.storage.quotaBytes = 12e6;
    const noise = Array.from({ length: 2700 }, () => tabs.time.createId()).join('');
    let isFull = false;
    for (let count = 0; count < 1000 && !isFull; count += 1)
      isFull = await host.cluster.put(`fill/${count}`, noise.slice(count)).then(
        () => false,
        () => true,
      );
    await expect(host.run('add', 'n')).rejects.toMatchObject({ code: 'too-large' });
    await expect(run('add', 'n')).rejects.toMatchObject({ code: 'too-large' });
  }),
);

describe('a guest’s call', () => {
  /** The guest is served by the last of three members. The first one executes. */
  async function meet(tabs: SimTabs, actions: Record<string, () => unknown>, servingHasActions: boolean) {
    const members = await tabs.openThree();
    const app = { version: 1, actions };
    const [first] = members
      .slice(0, servingHasActions ? 3 : 2)
      .map(({ cluster }) => withActions(cluster, app));
    const [executor, other, serving] = members;
    await first?.run('who');
    const link = await executor.cluster.invite({ actions: Object.keys(actions) });
    const visitor = await visitWith(tabs, link, app, tabs.openTab(serving.tab.browser));
    await tabs.sleep(12_000);
    expect(visitor.guest.status.path).toBe('local');
    return { ...visitor, executor, other, serving };
  }

  it.each([
    { hasActions: true, pages: 1 },
    { hasActions: false, pages: 2 },
  ])('is sent to $pages pages and runs once (its member has actions: $hasActions)', ({ hasActions, pages }) =>
    inTabs(async (tabs) => {
      const who = vi.fn();
      const { run, serving } = await meet(tabs, { who }, hasActions);
      const transmit = vi.spyOn(partsOf(serving.cluster).topics, 'transmit');
      who.mockClear();
      await run('who');
      await tabs.sleep(3000);
      const receivers = transmit.mock.calls
        .filter(([, { topic }]) => topic === 'actions')
        .map(([page]) => page);
      expect(new Set(receivers).size).toBe(pages);
      expect(who).toHaveBeenCalledOnce();
    })(),
  );

  it(
    'that blocked the executor is not run by the next executor, which also received it',
    inTabs(async (tabs) => {
      const block = vi.fn(() => {
        // The page responds to nothing from now on, and its node goes on.
        executor.tab.page.freeze();
        return new Promise(() => undefined);
      });
      const { run, executor, other } = await meet(tabs, { who: () => undefined, block }, false);
      withActions(executor.cluster, {
        version: 1,
        actions: { who: () => undefined, block },
        deadlineMs: 600_000,
      });
      await expect(run('block')).rejects.toMatchObject({ code: 'timed-out', outcome: 'failed' });
      await tabs.sleep(1000);
      expect(other.cluster.status.phase).toBe('ready');
      expect(block).toHaveBeenCalledOnce();
    }),
  );
});

it(
  'queued calls of revoked guests do not count towards another action’s size',
  inTabs(
    async (tabs) => {
      const fill = (tx: Tx, count: number): void => {
        for (let at = 0; at < count; at += 1) tx.put(`cell/${at}`, at);
      };
      const app = { version: 1, actions: { fill, wait: () => tabs.sleep(1500) } };
      const host = await openWith(tabs, app);
      const link = await host.cluster.invite({ actions: ['fill'] });
      const guests = await Promise.all(Array.from({ length: 6 }, () => visitWith(tabs, link, app)));
      const waiting = host.run('wait');
      await tabs.sleep(100);
      const calls = Promise.allSettled(guests.map(({ run }) => run('fill', 1)));
      await tabs.sleep(500);
      await host.cluster.revoke(link);
      await Promise.all([waiting, calls]);
      expect(await host.cluster.entries({ prefix: 'cell/' })).toEqual([]);

      await host.run('fill', 1);
      await host.run('fill', 10);
      await expect(host.run('fill', 11)).rejects.toThrow('at most 10 reads and changes');
      expect(await host.cluster.entries({ prefix: 'cell/' })).toHaveLength(10);
    },
    { limits: { commitInstructions: 10 } },
  ),
);
