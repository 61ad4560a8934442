import { describe, expect, it } from 'vitest';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { add, openWith, type Tx } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const BLAMED = {
  code: 'timed-out',
  outcome: 'failed',
  message: expect.stringContaining('endless loop') as string,
};

/** Opens `size` members. The first is the executor. A frozen page stands for a dialog or a loop: its worker keeps running. */
async function openRoom(tabs: SimTabs, size: number) {
  const looping: SimTab[] = [];
  const started: SimTab[] = [];
  const optionsFor = (tab: SimTab) => {
    const loop = (): Promise<never> => {
      looping.push(tab);
      tab.page.freeze();
      return new Promise(() => undefined);
    };
    const actions = {
      add,
      loop,
      addOrLoop: (tx: Tx, loops: boolean) => (loops ? loop() : add(tx, 'n')),
      addOrLoopLater: (tx: Tx, loops: boolean) => (loops ? tab.page.sleep(100).then(loop) : add(tx, 'n')),
      readAndLoop: (tx: Tx) => tx.get('unread').then(loop),
      waitAndLoop: () => tab.page.sleep(100).then(loop),
      async slow(tx: Tx, waitMs: number) {
        started.push(tab);
        await tab.page.sleep(waitMs);
        return add(tx, 'n');
      },
      /** In the first run, a dialog opens before the result of the read arrives. */
      interrupted(tx: Tx) {
        if (started.push(tab) === 1) tab.page.freeze();
        return add(tx, 'n');
      },
      setLoop: (tx: Tx) => tx.schedule('t', { action: 'loop', at: tx.now + 200 }),
    };
    return { version: 1, actions, deadlineMs: 10_000, onTimerError: () => undefined };
  };
  const open = (tab = tabs.openTab()) => openWith(tabs, optionsFor(tab), tab);
  const executor = await open();
  const link = await executor.cluster.invite({ actions: ['add', 'loop', 'addOrLoop', 'addOrLoopLater'] });
  // The guest joins first, so the executor's tab serves it.
  const guestTab = tabs.openTab();
  const guest = await visitWith(tabs, link, optionsFor(guestTab), guestTab);
  await guest.run('add', 'warm-up');
  const members = [executor];
  while (members.length < size) members.push(await open());
  await tabs.sleep(15_000);
  return { executor, caller: members.at(-1) ?? executor, guest, members, looping, started, open };
}

describe.each([2, 3])('in a room of %i', (size) => {
  it(
    'calls of members and guests take effect once while the executor shows a dialog',
    inTabs(async (tabs) => {
      const { executor, caller, guest } = await openRoom(tabs, size);
      const own = executor.run('add', 'own');
      executor.tab.page.freeze();
      const calls = [1, 2, 3].flatMap(() => [caller.run('add', 'n'), guest.run('add', 'guest')]);
      expect(await Promise.all(calls)).toEqual([1, 1, 2, 2, 3, 3]);
      executor.tab.page.thaw();
      expect(await own).toBe(1);
      await tabs.sleep(15_000);
      expect(await Promise.all(['n', 'guest', 'own'].map(executor.valueOf))).toEqual([3, 3, 1]);
    }),
  );

  it.each(['loop', 'readAndLoop'] as const)(
    '%s blocks one page and fails, and the calls around it succeed',
    (action) =>
      inTabs(async (tabs) => {
        const { caller, looping } = await openRoom(tabs, size);
        const results = await Promise.allSettled([
          caller.run('add', 'n'),
          caller.run(action),
          caller.run('add', 'n'),
        ]);
        expect(results).toMatchObject([{ value: 1 }, { reason: BLAMED }, { value: 2 }]);
        expect(looping).toHaveLength(1);
      })(),
  );
});

describe('a call is retried', () => {
  it(
    'if two dialogs in one page interrupt it',
    inTabs(async (tabs) => {
      const { executor, caller, started } = await openRoom(tabs, 2);
      const call = caller.run('slow', 8000);
      await tabs.sleep(300);
      executor.tab.page.freeze();
      await tabs.sleep(2500);
      executor.tab.page.thaw();
      await tabs.sleep(1000);
      executor.tab.page.freeze();
      expect([await call, started.length]).toEqual([1, 2]);
    }),
  );

  it(
    'if a dialog opens during its read',
    inTabs(async (tabs) => {
      const { caller, started } = await openRoom(tabs, 2);
      expect([await caller.run('interrupted'), started.length]).toEqual([1, 2]);
    }),
  );

  it(
    'if a dialog opens while it awaits something else',
    inTabs(async (tabs) => {
      const { executor, caller, started } = await openRoom(tabs, 2);
      const call = caller.run('slow', 1000);
      await tabs.sleep(300);
      executor.tab.page.freeze();
      expect([await call, started.length]).toEqual([1, 2]);
      executor.tab.page.thaw();
      await tabs.sleep(5000);
      expect(await executor.valueOf('n')).toBe(1);
    }),
  );

  it(
    'if a timer blocks the page',
    inTabs(async (tabs) => {
      const { members, guest, executor, looping } = await openRoom(tabs, 3);
      await executor.run('setLoop');
      await tabs.until(() => looping.length === 1);
      expect(await guest.run('add', 'n')).toBe(1);
      expect(looping.length).toBeLessThan(members.length);
    }),
  );
});

describe('an endless loop', () => {
  it.each([
    ['add', 1],
    ['addOrLoop', 2],
  ] as const)('queued behind a burst of %s blocks %i pages, and no other call fails', (action, pages) =>
    inTabs(async (tabs) => {
      const { guest, looping } = await openRoom(tabs, 3);
      for (let count = 0; count < 5; count += 1) await guest.run('addOrLoop', false);
      const burst = Array.from({ length: 10 }, () =>
        action === 'add' ? guest.run('add', 'n') : guest.run('addOrLoop', false),
      );
      await expect(guest.run('addOrLoop', true)).rejects.toMatchObject(BLAMED);
      expect([(await Promise.all(burst)).at(-1), looping.length]).toEqual([15, pages]);
    })(),
  );

  it(
    'blocks two pages if it follows a wait for something other than a read',
    inTabs(async (tabs) => {
      const { executor, caller, looping, open } = await openRoom(tabs, 1);
      const link = await caller.cluster.invite({ actions: ['waitAndLoop'] });
      const guest = await visitWith(tabs, link, { version: 1, actions: { waitAndLoop: () => undefined } });
      const failure = guest.run('waitAndLoop').catch((error: unknown) => error);
      for (let reloads = 0; reloads < 2; reloads += 1) {
        await tabs.until(() => looping.length > reloads);
        await tabs.sleep(3000);
        looping.at(-1)?.close();
        await open(tabs.openTab(executor.tab.browser));
      }
      expect(await failure).toMatchObject(BLAMED);
      expect(looping).toHaveLength(2);
    }),
  );

  it(
    'blocks three pages if it is part of a burst and also follows a wait',
    inTabs(async (tabs) => {
      const { guest, looping } = await openRoom(tabs, 5);
      const burst = Array.from({ length: 10 }, () => guest.run('addOrLoopLater', false));
      await expect(guest.run('addOrLoopLater', true)).rejects.toMatchObject(BLAMED);
      await tabs.sleep(60_000);
      expect([(await Promise.all(burst)).at(-1), looping.length]).toEqual([10, 3]);
    }),
  );

  it(
    'blocks one page for each of two calls that wait together',
    inTabs(async (tabs) => {
      const { guest, looping } = await openRoom(tabs, 3);
      const results = await Promise.allSettled([guest.run('loop'), guest.run('loop'), guest.run('add', 'n')]);
      expect(results).toMatchObject([{ reason: BLAMED }, { reason: BLAMED }, { value: 1 }]);
      expect(looping).toHaveLength(2);
    }),
  );
});

it(
  'a responsive executor appends only one log entry for a slow action',
  inTabs(async (tabs) => {
    const { executor } = await openRoom(tabs, 1);
    const lastIndex = async () => (await executor.cluster.diagnose()).node?.lastIndex ?? 0;
    const before = await lastIndex();
    await executor.run('slow', 5000);
    await tabs.sleep(5000);
    expect(await lastIndex()).toBe(before + 1);
  }),
);

it(
  'a blocked page keeps its lock, its ephemeral key and its leadership',
  inTabs(async (tabs) => {
    const { executor, caller } = await openRoom(tabs, 3);
    const { cluster, tab } = executor;
    await cluster.put('here', true, { ephemeral: true });
    await cluster.locks.request('turn', async ({ signal }) => {
      tab.page.freeze();
      await caller.run('add', 'n');
      await tabs.sleep(60_000);
      expect(await caller.valueOf('here')).toBe(true);
      expect(await caller.cluster.locks.request('turn', { ifAvailable: true }, (lock) => lock)).toBeNull();
      tab.page.thaw();
      await tabs.sleep(1000);
      expect([signal.aborted, cluster.status.role]).toEqual([false, 'leader']);
    });
  }),
);
