import ts from 'typescript';
import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { codeBlocksOf } from '../../../../scripts/testing/code-blocks.mjs';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster, Schemas } from '../../../../src/rooms/library/index.ts';
import { play } from '../../../support/play-block.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';
import { recipeScript } from '../../../support/recipes.ts';

const blocks = await codeBlocksOf('docs/recipes.md');
const [fields] = blocks.filter(({ heading }) => heading === 'Add, require or remove a field');
const [bothShapes, migration] = blocks.filter(({ heading }) => heading === 'Migrate data');
const [saving, restoring] = blocks.filter(({ heading }) => heading === 'Move to another domain');
const [, retrying] = await codeBlocksOf('docs/actions.md');

/** Opens a member with JSON values, and with the schemas of a code block if one is given. */
async function openMember(tabs: SimTabs, invitation = '', block?: { code: string }, tab = tabs.openTab()) {
  const schemas = block === undefined ? {} : await play<Schemas>(block, { z }, 'schemas');
  const options = { app: 'test', signaling: '/signaling', invitation, schemas };
  return tab.openCluster<unknown>({ ...options, codec: 'json' });
}

describe('the manual’s recipes', () => {
  it(
    'apply an action once, although a new page retries it',
    inTabs(async (tabs) => {
      const block = {
        code: ts.transpile(retrying?.code ?? '', {
          target: ts.ScriptTarget.ESNext,
          verbatimModuleSyntax: true,
        }),
      };
      const stored = new Map<string, string>();
      const sessionStorage = {
        getItem: (key: string) => stored.get(key) ?? null,
        setItem: (key: string, value: string) => stored.set(key, value),
        // The first page ends before it learns the outcome.
        removeItem: vi.fn((key: string) => stored.delete(key)).mockImplementationOnce(() => false),
      };
      const first = await openMember(tabs);
      await play(block, { room: first, withActions, sessionStorage }, 'tip(5)');
      expect(stored.size).toBe(1);
      const room = await openMember(tabs, first.invitation);
      await play(block, { room, withActions, sessionStorage }, 'tip(2)');
      expect((await room.get('total'))?.value).toBe('7');
      expect(stored.size).toBe(0);
    }),
  );

  it(
    'show and edit old values after a field was added, required and removed',
    inTabs(async (tabs) => {
      const old = await openMember(tabs);
      await old.put('dish/Cake', { name: 'Ada', email: 'ada@example.org' });
      const room = await openMember(tabs, old.invitation, fields);
      await room.ready();
      const view = room.live({ prefix: 'dish/' });
      await tabs.until(() => view.getSnapshot().loaded);
      expect(view.getSnapshot()).toMatchObject({ error: null, entries: [{ value: { portions: 4 } }] });
      await room.update('dish/Cake', (dish) => ({ ...(dish as object), note: 'vegan' }));
      expect((await old.get('dish/Cake'))?.value).toEqual({ name: 'Ada', note: 'vegan', portions: 4 });
    }),
  );

  it(
    'migrate the data once, although two members load at the same time',
    inTabs(async (tabs) => {
      const first = await openMember(tabs);
      const second = await openMember(tabs, first.invitation, bothShapes);
      const third = await openMember(tabs, first.invitation, bothShapes);
      await Promise.all([second.ready(), third.ready()]);
      const set = (tx: ActionScope<unknown>, dish: string, name: string): void =>
        tx.put(`dish/${dish}`, name);
      const old = withActions(first, { version: 1, actions: { set } });
      await old.run('set', 'Cake', '');
      await old.run('set', 'Salad', 'Ada');
      await Promise.all([
        play(migration, { room: second, withActions }),
        play(migration, { room: third, withActions }, `rules.run('bring', 'Cake', 'Bob', 8)`),
      ]);
      await expect(old.run('set', 'Soup', '')).rejects.toMatchObject({ code: 'outdated' });
      expect(await first.entries({ prefix: 'dish/' })).toMatchObject([
        { value: { name: 'Bob', portions: 8 } },
        { value: { name: 'Ada', portions: 4 } },
      ]);
    }),
  );

  it(
    'migrate the data although the page loads while the room cannot write',
    inTabs(async (tabs) => {
      const voterTab = tabs.openTab();
      const { invitation } = await openMember(tabs, '', bothShapes, voterTab);
      const room = await openMember(tabs, invitation, bothShapes);
      await room.ready();
      voterTab.closeWithGoodbye();
      await tabs.until(() => !room.status.hasQuorum);
      await Promise.all([
        play(migration, { room, withActions }),
        tabs
          .sleep(60_000)
          .then(() => openMember(tabs, invitation, bothShapes, tabs.openTab(voterTab.browser))),
      ]);
      expect(await room.get('format')).toMatchObject({ value: 2 });
    }),
  );

  it(
    'reload a display after a deploy once the site responds, without a message for its viewers',
    inTabs(async (tabs) => {
      const host = await openMember(tabs);
      const rules = { version: 1, actions: { call: () => null } };
      withActions(host, rules);
      const display = await visitWith(tabs, await host.invite({ read: ['queue/'] }), rules);
      const customer = await visitWith(tabs, await host.invite({ actions: ['call'] }), rules);
      const reload = vi.fn();
      const fetch = vi.fn(() => Promise.resolve({ ok: true }));
      const setInterval = (check: () => void, ms: number): void => {
        display.tab.page.after(ms, () => {
          check();
          setInterval(check, ms);
        });
      };
      const page = { room: display.guest, location: { reload }, fetch, setInterval };
      await play(recipeScript('unattended.ts'), page, 'reloadWhenOutdated(room)');
      await tabs.sleep(90_000);
      expect(fetch).not.toHaveBeenCalled();

      fetch.mockRejectedValueOnce(new TypeError('Failed to fetch')).mockResolvedValueOnce({ ok: false });
      withActions(host, { ...rules, version: 2 });
      await tabs.sleep(120_000);
      expect([fetch.mock.calls.length, reload.mock.calls.length]).toEqual([2, 0]);
      const textOf = ({ status }: typeof display.guest) =>
        play(recipeScript('guest-texts.ts'), { status }, 'statusText(status)');
      expect(await textOf(display.guest)).toBe('');
      expect(await textOf(customer.guest)).toContain('This page is out of date.');
      await tabs.sleep(60_000);
      expect(reload).toHaveBeenCalledOnce();
    }),
  );

  it(
    'move a room with its guests’ links to empty storage, without a fork',
    inTabs(async (tabs) => {
      const options = { app: 'potluck', signaling: '/signaling' };
      const cluster = await tabs.openTab().openCluster(options);
      await cluster.put('dish/Salad', 'Ada');
      const invitation = await cluster.invite({ read: ['dish/'] });
      const files: unknown[] = [];
      const anchor = { href: null, click: (): number => files.push(anchor.href) };
      const document = { createElement: () => anchor, querySelector: () => ({ files }) };
      await play(saving, { room: cluster, document, URL: { createObjectURL: (blob: Blob) => blob } });

      const tab = tabs.openTab();
      const room = await play<Cluster>(
        restoring,
        { document, createCluster: tab.createCluster.bind(tab) },
        'room',
      );
      const guest = await tabs.openTab().openGuest({ ...options, invitation });
      await tabs.sleep(10_000);
      expect(await guest.get('dish/Salad')).toMatchObject({ value: 'Ada' });
      expect(room.status.isForked).toBe(false);
    }),
  );
});
