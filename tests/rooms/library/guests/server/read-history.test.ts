import { describe, expect, it } from 'vitest';
import type { Guest } from '../../../../../src/rooms/library/guest.ts';
import { readSinceAfter, readSinceOf } from '../../../../../src/rooms/library/guests/protocol/read-since.ts';
import { FORBIDDEN, rawGuest, visit } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const DOOR = { name: 'door', update: true } as const;

/** Takes the next changes of a watch, as `previous>value`. */
async function take(watch: ReturnType<Guest<unknown>['watch']>, count: number): Promise<string[]> {
  const changes: string[] = [];
  while (changes.length < count) {
    const { previous, value } = (await watch.next()).value as { previous?: unknown; value: unknown };
    changes.push(`${String(previous)}>${String(value)}`);
  }
  return changes;
}

describe('a guest that watches with `from`', () => {
  it.each<[string, string[][]]>([
    ['a new link', []],
    ['a widened link', [['lobby/']]],
    ['a link whose prefix was shortened', [['public/other/']]],
    ['a link that had lost the right', [['public/'], []]],
  ])('gets no value that was overwritten before %s granted it', (_, earlierRights) =>
    inTabs(async (tabs) => {
      const [, { cluster }] = await tabs.gather('AB');
      for (const read of earlierRights) await cluster.invite({ ...DOOR, read });
      const { revision: first } = await cluster.put('public/note', '"SECRET"');
      await cluster.put('public/draft', '"SECRET"');
      await cluster.delete('public/draft');
      const { revision: last } = await cluster.put('public/note', '"welcome"');
      await cluster.invite({ ...DOOR, read: ['public/'] });
      // A later update must not forget when the right was granted.
      const link = await cluster.invite({ ...DOOR, read: ['lobby/', 'public/'] });
      await cluster.put('public/note', '"hello"');

      const { guest } = await visit(tabs, link);
      const scope = { prefix: 'public/' };
      for (const from of [1, first, last])
        await expect(guest.watch({ ...scope, from }).next()).rejects.toMatchObject(FORBIDDEN);
      const batches = guest.watch({ ...scope, from: first }, { batch: true, previous: true });
      expect((await batches.next()).value).toMatchObject({
        type: 'state',
        changes: [{ value: 'hello', previous: null }],
      });
      expect(await take(guest.watch({ ...scope, from: last + 1 }, { previous: true }), 1)).toEqual([
        'welcome>hello',
      ]);

      const { stream, received } = await rawGuest(tabs, link);
      stream.send({ type: 'watch', id: 1, scope: { key: 'public/draft' }, from: first });
      stream.send({ type: 'watch', id: 2, scope: { prefix: 'lobby/' }, also: [scope], from: first });
      await tabs.until(() => received.filter(({ type }) => type === 'watch').length === 2);
      expect(JSON.stringify(received)).not.toContain('SECRET');
    })(),
  );

  it(
    'gets no own key’s value from before `readOwn` granted it',
    inTabs(async (tabs) => {
      const [{ cluster }] = await tabs.gather('A');
      const { guest } = await visit(tabs, await cluster.invite({ ...DOOR, readOwn: ['answers/'] }));
      await guest.ready();
      const answer = `answers/${guest.self.id}`;
      const grade = `grades/${guest.self.id}`;
      for (const value of ['1', '2']) for (const key of [answer, grade]) await cluster.put(key, value);
      await cluster.invite({ ...DOOR, readOwn: ['grades/', 'answers/'] });
      await tabs.until(() => guest.status.invitation?.readOwn.length === 2);
      await expect(guest.watch({ key: grade, from: 1 }).next()).rejects.toMatchObject(FORBIDDEN);
      expect(await take(guest.watch({ key: answer, from: 1 }, { previous: true }), 2)).toEqual([
        'null>1',
        '1>2',
      ]);
    }),
  );

  it(
    'gets every change of a key that it could read throughout, across updates of its link',
    inTabs(async (tabs) => {
      const [{ cluster }] = await tabs.gather('AB');
      const { guest } = await visit(tabs, await cluster.invite({ ...DOOR, read: ['public/'] }));
      const open = guest.watch({ key: 'public/a/n' }, { previous: true });
      await open.next();
      const updates = [
        { read: ['more/', 'public/'] },
        { read: ['public/a'] },
        { read: ['public/a'], label: 'new' },
      ];
      for (const [at, terms] of updates.entries()) {
        await cluster.put('public/a/n', String(at));
        await cluster.invite({ ...DOOR, ...terms });
      }
      const all = ['null>0', '0>1', '1>2'];
      expect(await take(open, 3)).toEqual(all);
      await tabs.until(() => guest.status.invitation?.label === 'new');
      expect(await take(guest.watch({ prefix: 'public/a/', from: 1 }, { previous: true }), 3)).toEqual(all);
    }),
  );
});

describe('the revision since which an entry is readable', () => {
  const terms = { read: ['a/', 'a/b/', 'c/'], readOwn: ['own/'] };
  const itemOf = (more: object) => ({
    key: 'invitation',
    value: JSON.stringify({ terms, ...more }),
    revision: 9,
    createdRevision: 4,
    version: 3,
  });
  const readSince = { read: [6, 4, null], readOwn: [5], updatedAt: 100 };

  it.each([
    ['an older release has updated the invitation', { updatedAt: 200 }],
    ['recovery has changed the lists', { updatedAt: 200, readSince }],
  ])('is that of the last write if %s', (_, more) => {
    expect(readSinceOf(itemOf(more))).toEqual({ read: [9, 9, 9], readOwn: [9] });
  });

  it('is inherited from the oldest entry that covers it', () => {
    const wanted = { read: ['a/b/c', 'a/x', 'c/', 'own/', ''], readOwn: ['own/', 'a/', 'own/x/'] };
    expect(readSinceAfter(itemOf({ updatedAt: 100, readSince }), wanted)).toEqual({
      read: [4, 6, 9, null, null],
      readOwn: [5, 6, null],
    });
  });
});
