import { expect, it, vi } from 'vitest';
import type { ClusterError } from '../../../../src/rooms/library/index.ts';
import { add, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const FRAME_MS = 16;

async function addBoth(tx: Tx): Promise<void> {
  await Promise.all([add(tx, 'a'), add(tx, 'b')]);
}

it(
  'a burst of actions with concurrent reads does not take a frame per action on a busy page',
  inTabs(async (tabs) => {
    const [executor, caller] = await threeWith(tabs, () => ({ version: 1, actions: { addBoth } }));
    const { page } = executor.tab;
    const after = page.after.bind(page);
    vi.spyOn(page, 'after').mockImplementation((delayMs, task) => after(Math.max(FRAME_MS, delayMs), task));
    const startedAt = page.now();
    await Promise.all(Array.from({ length: 200 }, () => caller.run('addBoth')));
    expect(page.now() - startedAt).toBeLessThan(20 * FRAME_MS);
    expect(await caller.valueOf('a')).toBe(200);
  }),
);

it.each<[string, (tx: Tx) => unknown, string]>([
  ['concurrent reads', (tx) => Promise.all([tx.get('n'), tx.get('n')]), 'ok'],
  ['a pending read', (tx) => void tx.get('n').then(() => tx.get('n')), 'invalid'],
])('an action that returns after %s is not blamed for a dialog in the next task', (_, read, expected) =>
  inTabs(async (tabs) => {
    let openDialog = (): void => undefined;
    const [executor, caller] = await threeWith(tabs, (at) => ({
      version: 1,
      actions: {
        async count(tx: Tx): Promise<void> {
          await add(tx, 'n');
          if (at === 0) openDialog();
          await read(tx);
        },
      },
    }));
    openDialog = () => executor.tab.page.freeze();
    const outcome = await caller.run('count').then(
      () => 'ok',
      (error: unknown) => (error as ClusterError).code,
    );
    expect([outcome, await caller.valueOf('n')]).toEqual([expected, expected === 'ok' ? 1 : undefined]);
  })(),
);

it(
  'a late write fails only its own call, and the other calls of its batch take effect once',
  inTabs(async (tabs) => {
    async function addLate(tx: Tx): Promise<void> {
      await tx.get('b');
      for (let depth = 0; depth < 2000; depth += 1) await Promise.resolve();
      await add(tx, 'b');
    }
    async function forgetful(tx: Tx): Promise<void> {
      addLate(tx).catch(() => undefined);
      await add(tx, 'a');
    }
    const [, caller] = await threeWith(tabs, () => ({ version: 1, actions: { addBoth, forgetful } }));
    const names = ['addBoth', 'forgetful', 'addBoth', 'forgetful'] as const;
    const results = await Promise.allSettled(names.map((name) => caller.run(name)));
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled', 'rejected']);
    expect(await Promise.all(['a', 'b'].map(caller.valueOf))).toEqual([2, 2]);
  }),
);
