import * as v from 'valibot';
import { expect, it, vi } from 'vitest';
import { KeyEditor } from '../../../src/rooms/devtools/keys/key-editor.ts';
import { KeyList } from '../../../src/rooms/devtools/keys/key-list.ts';
import { ValueChecker } from '../../../src/rooms/devtools/keys/value-checker.ts';
import { targetOf } from '../../../src/rooms/devtools/room/target.ts';
import { VERSION_KEY } from '../../../src/rooms/library/addon.ts';
import { visit } from '../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../support/sim-tabs.ts';

function listOf(room: unknown): KeyList {
  const list = new KeyList(targetOf(room), () => undefined);
  list.open();
  return list;
}

async function keysIn(tabs: SimTabs, list: KeyList): Promise<string[]> {
  await tabs.until(() => !list.isLoading);
  expect(list.error).toBeNull();
  return list.items.map(({ key }) => key);
}

async function editorOf(room: unknown, key: string): Promise<KeyEditor> {
  const target = targetOf(room);
  const [item = null] = await target.seam.read([key], {});
  const editor = new KeyEditor(target, item, () => undefined);
  editor.key = key;
  return editor;
}

it(
  'pages and search results follow the writes of another tab',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('AB');
    const keys = Array.from({ length: 150 }, (_, at) => `k/${100 + at}`);
    await Promise.all(keys.map((key) => a.cluster.put(key, 'hay')));
    await b.cluster.get('k/100');
    const list = listOf(b.cluster);
    expect(await keysIn(tabs, list)).toEqual(keys.slice(0, 100));
    await a.cluster.delete('k/100');
    await tabs.until(() => list.items.at(-1)?.key === 'k/200');
    expect(list.hasNext).toBe(true);
    list.next();
    expect(list.hasNext).toBe(false);
    expect(await keysIn(tabs, list)).toEqual(keys.slice(101));
    expect(list.hasNext).toBe(false);

    list.search('K/24');
    expect(await keysIn(tabs, list)).toEqual(keys.slice(140));
    list.search('needle');
    expect(await keysIn(tabs, list)).toEqual([]);
    await a.cluster.put('k/222', 'a Needle');
    await tabs.until(() => list.items[0]?.key === 'k/222');

    list.search('hay');
    await keysIn(tabs, list);
    list.next();
    expect(await keysIn(tabs, list)).toHaveLength(48);
    await a.cluster.delete({ prefix: 'k/2' });
    await tabs.until(() => list.page === 1);
  }),
);

it(
  'a closed list stops all its searches, and resumes the last one when it opens',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('A');
    const list = listOf(cluster);
    list.search('need');
    list.search('needle');
    await keysIn(tabs, list);
    list.close();
    for (const key of ['need', 'needle']) await cluster.put(key, 'value');
    await tabs.sleep(3000);
    expect(list.items).toEqual([]);
    list.open();
    expect(await keysIn(tabs, list)).toEqual(['needle']);
  }),
);

it(
  'a guest can list and search only readable keys, even as its permissions change or end',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('A');
    const link = await cluster.invite({
      name: 'door',
      read: ['public/', 'sale'],
      readOwn: ['own/'],
      presence: ['here'],
    });
    const { guest } = await visit(tabs, link);
    const list = listOf(guest);
    await guest.ready();
    const stored = ['public/a', 'sale', 'sale/1', `own/${guest.self.id}`];
    for (const key of [...stored, 'secret', 'sales', 'own/other', 'here/a', 'here/a/nested'])
      await cluster.put(key, 'not JSON');
    const here = cluster.presence('here');
    await here.set('not JSON');
    const readable = [...stored, here.key];
    expect(list.readablePrefixes.filter((prefix) => list.isSingleKey(prefix))).toEqual(['sale']);
    for (const query of ['', 'json']) {
      const found: string[] = [];
      list.search(query);
      for (const prefix of list.readablePrefixes) {
        list.setPrefix(prefix);
        found.push(...(await keysIn(tabs, list)));
      }
      expect(found).toEqual(readable);
    }
    const withdrawn = await editorOf(guest, here.key);
    await cluster.invite({ name: 'door', read: ['public/'], update: true });
    await tabs.until(() => withdrawn.hasEnded && list.readablePrefixes.length === 1);
    list.open();
    expect(await keysIn(tabs, list)).toEqual(['public/a']);

    const editor = await editorOf(guest, 'public/a');
    await cluster.revoke(link);
    await tabs.until(() => editor.hasEnded);
    list.open();
    expect([list.prefix, list.items]).toEqual([null, []]);
  }),
);

it(
  'neither a save nor a deletion replaces a change that the user has not seen',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('AB');
    const creator = await editorOf(b.cluster, 'key');
    await a.cluster.put('key', 'first');
    await creator.save();
    expect(creator.result).toEqual({ outcome: 'conflict' });

    const editor = await editorOf(b.cluster, 'key');
    await a.cluster.put('key', 'second');
    await tabs.until(() => editor.text === 'second');
    const seen = editor.current ?? expect.unreachable();
    editor.edit('mine');
    await Promise.all([a.cluster.put('key', 'theirs'), editor.save()]);
    expect(editor).toMatchObject({ text: 'mine', hasConflict: true, current: { value: 'theirs' } });
    await editor.delete(seen);
    expect(await a.cluster.get('key')).toMatchObject({ value: 'theirs' });

    await editor.save(editor.current);
    expect(editor).toMatchObject({
      result: { outcome: 'saved' },
      text: 'mine',
      hasConflict: false,
      isDirty: false,
    });
    await editor.delete(editor.current ?? expect.unreachable());
    expect(editor.result).toEqual({ outcome: 'deleted' });
    expect(await a.cluster.get('key')).toBeNull();
  }),
);

it(
  'an edited ephemeral key still belongs to its original tab',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('AB');
    await b.cluster.put('key', 'theirs', { ephemeral: true });
    const editor = await editorOf(a.cluster, 'key');
    editor.edit('mine');
    await editor.save();
    expect(await b.cluster.get('key')).toMatchObject({ value: 'mine' });
    await b.cluster.close();
    await tabs.until(() => editor.current === null);
  }),
);

it(
  'an edit is checked against the schema and the limits, and can add or remove an unknown property',
  inTabs(async (tabs) => {
    const schemas = { seat: v.object({ row: v.number() }) };
    const room = await tabs.openTab().openCluster({ app: 'test', codec: 'json', schemas });
    const save = async (key: string, text: string) => {
      const editor = await editorOf(room, key);
      editor.edit(text);
      await editor.save();
      return editor.result?.outcome;
    };
    expect(await save('seat', '{ "row": "one" }')).toBe('failed');
    expect(await save('', '1')).toBe('failed');
    expect(await save(VERSION_KEY, '1')).toBe('failed');
    expect(await save('large', JSON.stringify('x'.repeat(2 ** 21)))).toBe('failed');
    expect(await save('seat', '{ "row": 1, "more": true }')).toBe('saved');
    expect((await editorOf(room, 'seat')).current?.value).toBe('{"row":1,"more":true}');

    const checker = new ValueChecker(targetOf(room), () => undefined);
    const problem = async () =>
      checker.problemOf((await editorOf(room, 'seat')).current ?? expect.unreachable());
    expect(await problem()).toEqual({ kind: 'dropped', detail: 'value.more' });
    expect(await save('seat', '{ "row": 1 }')).toBe('saved');
    expect(await problem()).toBeNull();
  }),
);

it(
  'a key is invalid while the current schemas reject its current value',
  inTabs(async (tabs) => {
    const room = await tabs.openTab().openCluster({ app: 'test', codec: 'json' });
    await room.put('seat/1', '1');
    await room.put('seat/2', 'two');
    const target = targetOf(room);
    const onChange = vi.fn();
    const checker = new ValueChecker(target, onChange);
    const list = listOf(room);
    await keysIn(tabs, list);
    const problems = () => list.items.map((item) => checker.problemOf(item));
    expect(problems()).toEqual([null, null]);
    target.seam.replaceSchemas({ 'seat/': v.pipe(v.string(), v.digits('not a number')) });
    await tabs.until(() => onChange.mock.calls.length > 0);
    expect(problems()).toEqual([null, { kind: 'invalid', detail: 'value: not a number' }]);
    await room.put('seat/2', '2');
    expect(problems()).toEqual([null, null]);
    checker.close();
    target.seam.replaceSchemas({});
    await room.get('seat/2');
    expect(onChange).toHaveBeenCalledOnce();
  }),
);
