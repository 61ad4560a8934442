// @vitest-environment jsdom
import { createElement as h } from 'react';
import { flushSync } from 'react-dom';
import { expect, test, vi } from 'vitest';
import { z } from 'zod';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import * as forGuests from '../../../../src/rooms/library/bindings/guest-react.ts';
import {
  ClusterProvider,
  createHooks,
  useAction,
  useCluster,
  useField,
  usePredictedEntries,
  usePredictedKey,
  type FieldState,
} from '../../../../src/rooms/library/bindings/react.ts';
import { openGuest } from '../../../../src/rooms/library/guest.ts';
import {
  ClusterError,
  deleteAllClusters,
  type Cluster,
  type Json,
} from '../../../../src/rooms/library/index.ts';
import { createNetwork, createScreen, probe } from './support.ts';

const options = { app: 'a', signaling: '/signaling' };
const RULES = {
  version: 1,
  actions: { rename: (tx: ActionScope<string>, text: string) => tx.put('title', text) },
};

const card = z.object({
  title: z.string().trim().min(2),
  votes: z.number().optional(),
  address: z.object({ city: z.string() }).optional(),
  tags: z.array(z.string()).optional(),
});
const TYPED = { codec: 'json', schemas: { card, mail: z.email(), name: z.string().trim() } } as const;

async function setUp(more: object = {}) {
  const network = createNetwork();
  const [{ cluster: host }, tab] = await network.openTabs(2, { ...options, ...more });
  /** React renders a change of state in a task of its own. */
  const sleep = async (ms: number) => {
    await network.sleep(ms);
    await new Promise(setImmediate);
  };
  /** Adds each letter to what the field shows, as a browser does. */
  const type = async (field: () => FieldState, text: string) => {
    for (const letter of text) {
      flushSync(() => field().onChange({ target: { value: field().value + letter } }));
      await sleep(60);
    }
  };
  const stored = async (key = 'title') => (await host.get(key))?.value;
  return { network, host, tab, cluster: tab.cluster, sleep, type, stored, show: createScreen() };
}

test('the optimistic hooks show a plain write immediately, without actions', async () => {
  const { cluster, sleep, show } = await setUp();
  const { Probe, last } = probe(() => [usePredictedKey('done'), usePredictedEntries('')]);
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await sleep(1000);
  const written = flushSync(() => cluster.put('done', 'yes'));
  expect(last()).toMatchObject([
    { value: 'yes', pending: true },
    { entries: [{ value: 'yes', pending: true }] },
  ]);
  await written;
  await sleep(0);
  expect(last()).toMatchObject([{ value: 'yes', pending: false }, { pending: false }]);
});

test('a field saves typed text one write at a time, and then tracks the stored value', async () => {
  const { host, cluster, sleep, type, stored, show } = await setUp();
  const put = vi.spyOn(cluster, 'put');
  const { Probe, last, results } = probe(() => useField('title'));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  expect(last()).toMatchObject({ value: '', loaded: false, pending: false, error: null });
  await sleep(1000);
  await type(last, 'summer party');
  expect(last()).toMatchObject({ value: 'summer party', loaded: true, pending: true });
  await sleep(1000);
  expect([await stored(), last().pending]).toEqual(['summer party', false]);
  const lengths = results.map(({ value }) => value.length);
  expect(lengths).toEqual(lengths.toSorted((one, next) => one - next));
  expect(put.mock.calls.length).toBeLessThan(7);
  await host.put('title', 'of the host');
  await sleep(1000);
  expect(last().value).toBe('of the host');
});

test.each([
  ['title', undefined, 'ab'],
  ['card', 'address.city', { title: 'Rent', address: { city: 'ab' } }],
])('the field of %s keeps its text in an outage, and saves it afterwards', async (key, path, expected) => {
  const { network, tab, host, cluster, sleep, type, stored, show } = await setUp(TYPED);
  await host.put(key, (path === undefined ? 'a' : { title: 'Pay', address: { city: 'a' } }) as never);
  const { Probe, last, results } = probe(() => useField(key, { path }));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await sleep(1000);
  await network.isolate(tab);
  await type(last, 'b');
  results.splice(0, results.length - 1);
  await host.put('card', { title: 'Rent', address: { city: 'a' } } as never);
  await sleep(200_000);
  expect(last()).toMatchObject({ value: 'ab', pending: true, error: { name: 'ClusterError' } });
  await network.heal();
  await sleep(40_000);
  expect([await stored(key), last()]).toMatchObject([expected, { pending: false, error: null }]);
  expect(results.filter(({ value }) => value !== 'ab')).toEqual([]);
});

test('a field that unmounts in an outage shows its text when it returns, and saves it while unmounted', async () => {
  const { network, tab, cluster, sleep, type, stored, show } = await setUp();
  const { Probe, last } = probe(() => useField('title'));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await network.isolate(tab);
  await type(last, 'ab');
  show(null);
  await sleep(100_000);
  show(h(ClusterProvider, { cluster }, h(Probe)));
  expect(last()).toMatchObject({ value: 'ab', pending: true });
  show(null);
  await network.heal();
  await sleep(40_000);
  expect(await stored()).toBe('ab');
});

test('a guest’s field keeps its text while no member is reachable, and saves it afterwards', async () => {
  const { network, host, sleep, type, stored, show } = await setUp();
  withActions(host, RULES);
  const invitation = await host.invite({ read: ['title'], actions: ['rename'] });
  const tab = network.openTab();
  tab.makeCurrent();
  const guest = await openGuest({ ...options, invitation });
  const { run } = withActions(guest, RULES);
  const { Probe, last } = probe(() => forGuests.useField('title', (text) => run('rename', text)));
  show(h(forGuests.ClusterProvider, { cluster: guest }, h(Probe)));
  await sleep(3000);
  await network.isolate(tab);
  await type(last, 'party');
  await sleep(200_000);
  expect(last()).toMatchObject({ value: 'party', pending: true, error: { name: 'ClusterError' } });
  await network.heal();
  await sleep(60_000);
  expect([await stored(), last()]).toMatchObject(['party', { value: 'party', pending: false, error: null }]);
});

test.each(['failed', 'unknown'] as const)(
  'a write that ends as %s at once is retried with backoff, and typing ends the wait',
  async (outcome) => {
    const { cluster, sleep, type, stored, show } = await setUp();
    const save = vi.fn<(text: string) => Promise<unknown>>();
    save.mockRejectedValue(new ClusterError('overloaded', outcome, 'Busy.'));
    const { Probe, last } = probe(() => useField('title', save));
    show(h(ClusterProvider, { cluster }, h(Probe)));
    await type(last, 'a');
    await sleep(95_000);
    // The writes start after 0, 1, 3, 7, 15, 31, 61 and 91 seconds.
    expect(save.mock.calls.join('')).toBe('aaaaaaaa');
    save.mockClear().mockImplementation((text) => cluster.put('title', text));
    await type(last, 'b');
    await sleep(1000);
    expect([await stored(), last().error]).toEqual(['ab', null]);
    await sleep(60_000);
    expect(save.mock.calls).toEqual([['ab']]);
  },
);

test('a field does not write back a value that its schema has replaced', async () => {
  const { network, host, sleep, type, stored, show } = await setUp({ codec: 'json' });
  const task = { title: 'Milk', state: 'archived' };
  await host.put('task', task as never);
  const schemas = { task: z.object({ title: z.string(), state: z.enum(['open']).catch('open') }) };
  const { invitation } = host;
  const cluster = await network.openTab().openCluster({ ...options, codec: 'json', schemas, invitation });
  const { Probe, last } = probe(() => useField('task', { path: 'title' }));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await sleep(3000);
  await type(last, 's');
  await sleep(1000);
  expect([await stored('task'), last()]).toMatchObject([
    task,
    { value: 'Milks', error: { code: 'outdated' } },
  ]);
});

test.each(['outdated', 'forbidden', 'invalid'] as const)(
  'text that is refused as %s stays through other writes and a remount, and is not retried',
  async (code) => {
    const { host, cluster, sleep, type, show } = await setUp();
    const save = vi.fn<() => Promise<void>>().mockRejectedValue(new ClusterError(code, 'failed', 'No.'));
    const { Probe, last } = probe(() => useField('title', save));
    show(h(ClusterProvider, { cluster }, h(Probe)));
    await type(last, 'a');
    await host.put('title', 'of the host');
    show(null);
    show(h(ClusterProvider, { cluster }, h(Probe)));
    await sleep(100_000);
    expect(last()).toMatchObject({ value: 'a', pending: false, error: { code } });
    expect(save).toHaveBeenCalledOnce();
  },
);

test.each(['member', 'guest'])('a %s’s sign-out removes unsaved text from the field', async (kind) => {
  const { network, host, cluster, sleep, type, show } = await setUp();
  const invitation = await host.invite({ read: ['title'] });
  network.openTab().makeCurrent();
  const client = kind === 'member' ? cluster : await openGuest({ ...options, invitation });
  const { Probe, last } = probe(() => forGuests.useField('title', () => Promise.reject(new Error('No.'))));
  show(h(forGuests.ClusterProvider, { cluster: client }, h(Probe)));
  await type(last, 'secret');
  expect(last().value).toBe('secret');
  await ('leave' in client ? client.leave() : client.forget());
  await sleep(0);
  expect(last().value).toBe('');
});

test('a sign-out removes unsaved text without waiting for the handover', async () => {
  const { network, tab, cluster, sleep, type, show } = await setUp();
  const { Probe, last } = probe(() => useField('title', () => Promise.reject(new Error('No.'))));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await type(last, 'secret');
  await network.isolate(tab);
  tab.makeCurrent();
  const signingOut = deleteAllClusters({ ...options, force: true });
  await sleep(100);
  expect(last().value).toBe('');
  await signingOut;
});

test('a guest’s unsaved text stays when its invitation is revoked', async () => {
  const { network, host, sleep, type, show } = await setUp();
  withActions(host, RULES);
  const invitation = await host.invite({ read: ['title'], actions: ['rename'] });
  const tab = network.openTab();
  tab.makeCurrent();
  const guest = await openGuest({ ...options, invitation });
  const { run } = withActions(guest, RULES);
  const { Probe, last } = probe(() => forGuests.useField('title', (text) => run('rename', text)));
  show(h(forGuests.ClusterProvider, { cluster: guest }, h(Probe)));
  await sleep(3000);
  await network.isolate(tab);
  await type(last, 'party');
  await host.revoke(invitation);
  await network.heal();
  await sleep(60_000);
  expect(last()).toMatchObject({ value: 'party', pending: false, error: { code: 'forbidden' } });
});

test('close() ends the retries of a field', async () => {
  const { network, tab, cluster, sleep, type, show } = await setUp();
  const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const save = vi.fn<(text: string) => Promise<unknown>>((text) =>
    cluster.put('title', text, { timeoutMs: 100 }),
  );
  const { Probe, last } = probe(() => useField('title', save));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await network.isolate(tab);
  await type(last, 'a');
  await sleep(40_000);
  save.mockClear();
  await cluster.close();
  await sleep(100_000);
  expect([save.mock.calls.length, last()]).toMatchObject([1, { pending: false, error: { code: 'closed' } }]);
  expect(logged).toHaveBeenCalledOnce();
  logged.mockRestore();
});

test('only the last write’s failure is reported, and it is logged to the console after unmounting', async () => {
  const { cluster, sleep, type, show } = await setUp();
  const save = async (text: string) => {
    await cluster.put('tried', text);
    if (text !== 'ok') throw new Error('Not ok.');
  };
  const { Probe, last } = probe(() => useField('title', save));
  const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await type(last, 'ok');
  await sleep(2000);
  expect(last().error).toBeNull();
  await type(last, 'n');
  await sleep(2000);
  expect([last().error?.message, logged.mock.calls]).toEqual(['Not ok.', []]);
  await type(last, 'n');
  show(null);
  await sleep(2000);
  expect(logged.mock.calls).toEqual([['tabraft: a field was not saved.', new Error('Not ok.')]]);
  logged.mockRestore();
});

test('a field whose key changes in the middle of a word stores each text under its own key', async () => {
  const { cluster, sleep, type, stored, show } = await setUp();
  let key = 'first';
  const { Probe, last } = probe(() => useField(key));
  for (const [name, text] of [
    ['first', 'one'],
    ['second', 'two'],
    ['first', ' more'],
  ] as const) {
    key = name;
    show(h(ClusterProvider, { cluster }, h(Probe)));
    await type(last, text);
  }
  await sleep(2000);
  expect([await stored('first'), await stored('second')]).toEqual(['one more', 'two']);
});

test('a provider that unmounts keeps its cluster open until the fields are saved', async () => {
  const { network, host, sleep, type, stored, show } = await setUp();
  const tab = network.openTab();
  tab.makeCurrent();
  const { Probe, last } = probe(() => ({ ...useField('title'), cluster: useCluster() }));
  show(h(ClusterProvider, { options: { ...options, invitation: host.invitation } }, h(Probe)));
  for (let step = 0; step < 8; step += 1) await sleep(1000);
  const fault = await network.hold({ from: tab });
  await type(last, 'party');
  show(null);
  await sleep(2500);
  await fault.heal();
  await network.until(() => last().cluster.status.phase === 'closed');
  expect(await stored()).toBe('party');
});

test('a field keeps its text during IME composition', async () => {
  const { host, cluster, sleep, show } = await setUp();
  const { Probe, last } = probe(() => useField('title'));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  const target = Object.assign(new EventTarget(), { value: 'に' });
  last().onChange({ target, nativeEvent: { isComposing: true } });
  await sleep(1000);
  await host.put('title', 'of the host');
  await sleep(1000);
  expect(last()).toMatchObject({ value: 'に', pending: false });
  flushSync(() => target.dispatchEvent(new Event('compositionend')));
  expect(last().value).toBe('of the host');

  for (let letter = 0; letter < 2; letter += 1)
    last().onChange({ target, nativeEvent: { isComposing: true } });
  await sleep(2000);
  target.value = '二';
  flushSync(() => target.dispatchEvent(new Event('compositionend')));
  await sleep(1000);
  expect([last().value, (await host.get('title'))?.value]).toEqual(['二', '二']);
});

test('a guest’s field saves through an action, and reports an error without one', async () => {
  const { network, host, sleep, type, stored, show } = await setUp();
  withActions(host, RULES);
  const invitation = await host.invite({ read: ['title'], actions: ['rename'] });
  network.openTab().makeCurrent();
  const guest = await openGuest({ ...options, invitation });
  const { run } = withActions(guest, RULES);
  const saving = probe(() => forGuests.useField('title', (text) => run('rename', text)));
  const plain = probe(() => forGuests.useField('title'));
  const forbidden = probe(() => forGuests.useField('secret'));
  show(h(forGuests.ClusterProvider, { cluster: guest }, h(saving.Probe), h(plain.Probe), h(forbidden.Probe)));
  await sleep(3000);
  await type(saving.last, 'summer party');
  await sleep(2000);
  expect([await stored(), plain.last().value]).toEqual(['summer party', 'summer party']);
  await type(plain.last, '!');
  expect(plain.last()).toMatchObject({
    value: 'summer party!',
    error: { message: expect.stringContaining('actions') as string },
  });
  expect(forbidden.last().error).toMatchObject({ code: 'forbidden' });
});

test('a field rejects a second argument that is not a function', () => {
  expect(() => useField('title', 'rename' as never)).toThrow('useField: expected a function');
  expect(() => useField('title', { save: 'rename' as never })).toThrow('save: expected a function');
  expect(() => useField('title', { path: 'a..b' })).toThrow('path: expected');
  expect(() => useField('title', { pth: 'a' } as never)).toThrow('received pth');
});

test('fields edit properties of one object, and create it if it is absent', async () => {
  const { host, cluster, sleep, type, stored, show } = await setUp(TYPED);
  const title = probe(() => useField('card', { path: 'title' }));
  const city = probe(() => useField('card', { path: 'address.city' }));
  const tag = probe(() => useField('card', { path: 'tags.1' }));
  show(h(ClusterProvider, { cluster }, h(title.Probe), h(city.Probe), h(tag.Probe)));
  await type(title.last, 'Pay');
  await sleep(2000);
  await Promise.all([
    type(title.last, ' rent'),
    type(city.last, 'Rome'),
    host.update('card', (old) => ({ ...Object(old), tags: ['a', 'b'] }) as never),
  ]);
  await sleep(3000);
  await type(tag.last, 'c');
  await sleep(1000);
  expect(await stored('card')).toEqual({ title: 'Pay rent', address: { city: 'Rome' }, tags: ['a', 'bc'] });
  await Promise.all([host.delete('card'), type(title.last, '!')]);
  await sleep(2000);
  expect([await stored('card'), title.last().error?.message]).toEqual([
    undefined,
    'The key "card" was deleted.',
  ]);
});

test('a field reports a non-string value, and does not overwrite it', async () => {
  const { host, cluster, sleep, stored, show } = await setUp(TYPED);
  const value = { title: 'Pay', votes: 1, tags: [] };
  await host.put('card', value as never);
  const { Probe, last } = probe(() =>
    [undefined, 'votes', 'title.first', 'tags.0'].map((path) => useField('card', { path })),
  );
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await sleep(1000);
  for (const field of last()) field.onChange('word');
  await sleep(2000);
  expect(last().map(({ error }) => error?.message)).toEqual([
    'useField: expected a string in the key "card", received object; name a property with the option path',
    'useField: expected a string in "votes" of the key "card", received number',
    'useField: the path "title.first" of the key "card" leads through a string',
    'useField: the path "tags.0" of the key "card" names a missing array element',
  ]);
  expect(await stored('card')).toEqual(value);
});

test('invalid text stays with its error until it is corrected', async () => {
  const { host, cluster, sleep, type, stored, show } = await setUp(TYPED);
  const { Probe, last } = probe(() => useField('mail'));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await type(last, 'a@');
  await host.put('mail', 'host@example.org');
  await sleep(1000);
  expect(last()).toMatchObject({ value: 'a@', pending: false, error: { code: 'invalid' } });
  await type(last, 'example.org');
  await sleep(1000);
  expect([await stored('mail'), last().error]).toEqual(['a@example.org', null]);
});

test.each(['its schema', 'its save function'])(
  'text that %s trims stays until a blur or another write',
  async (trimmer) => {
    const { host, cluster, sleep, show } = await setUp(TYPED);
    const save = trimmer === 'its schema' ? undefined : (text: string) => cluster.put('name', text.trim());
    const { Probe, last } = probe(() => useField('name', { save }));
    show(h(ClusterProvider, { cluster }, h(Probe)));
    const target = Object.assign(new EventTarget(), { value: 'Ada ' });
    for (const [end, shown] of [
      [() => target.dispatchEvent(new Event('blur')), 'Ada'],
      [() => host.put('name', 'Bob'), 'Bob'],
    ] as const) {
      last().onChange({ target });
      await sleep(1000);
      expect(last()).toMatchObject({ value: 'Ada ', pending: false });
      await end();
      await sleep(1000);
      expect(last().value).toBe(shown);
    }
  },
);

test('close() saves text that is queued behind an earlier write', async () => {
  const { cluster, type, stored, show } = await setUp();
  const { Probe, last } = probe(() => useField('title'));
  show(h(ClusterProvider, { cluster }, h(Probe)));
  await type(last, 'ab');
  await cluster.close();
  expect(await stored()).toBe('ab');
});

test('hook writes abandoned by close() are logged to the console', async () => {
  const { network, tab, cluster, sleep, show } = await setUp();
  const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const { Probe, last } = probe(() => ({ field: useField('title'), rename: useAction('rename') }));
  show(h(ClusterProvider, { cluster, actions: () => withActions(cluster, RULES) }, h(Probe)));
  await network.isolate(tab);
  last().field.onChange('a');
  void last().rename.run('b');
  await cluster.close();
  await sleep(0);
  expect(logged.mock.calls.toSorted()).toMatchObject([
    ['tabraft: a field was not saved.', { code: 'closed' }],
    ['tabraft: the action "rename" has failed.', { code: 'closed' }],
  ]);
  logged.mockRestore();
});

test.each([false, true])(
  'writes and open views use the new schemas after a hot reload (actions: %s)',
  async (hasActions) => {
    const { network, sleep, show } = await setUp();
    network.openTab().makeCurrent();
    const { Probe, last } = probe(() => ({
      room: useCluster(),
      values: [forGuests.useKey('card').value, usePredictedKey('card').value],
    }));
    const typed = (schema: z.ZodType) => ({ ...options, codec: 'json', schemas: { card: schema } }) as const;
    const more = hasActions && {
      actions: (room: Cluster<Json>) => withActions(room, { version: 1, actions: {} }),
    };
    const reload = async (schema: z.ZodType) => {
      show(h(ClusterProvider, { options: typed(schema), ...more }, h(Probe)));
      for (let step = 0; step < 2; step += 1) await sleep(1000);
      return last().values;
    };
    await reload(card);
    const { room } = last();
    await room.put('card', { title: 'Pay' });
    const withColor = () => card.extend({ color: z.string().default('red') });
    const values = await reload(withColor());
    expect(values).toMatchObject([{ color: 'red' }, { color: 'red' }]);
    expect((await reload(withColor()))[0]).toBe(values[0]);

    const hooks = createHooks({ options: typed(card.extend({ due: z.string().optional() })) });
    show(h(hooks.ClusterProvider, null, h(Probe)));
    for (let step = 0; step < 2; step += 1) await sleep(1000);
    await room.put('card', { title: 'Pay', due: 'Friday' });
    expect((await room.get('card'))?.value).toEqual({ title: 'Pay', due: 'Friday' });
  },
);

test('a provider keeps its children when the app passes the id of their room, and opens another room by its id', async () => {
  const { network, sleep, show } = await setUp();
  network.openTab().makeCurrent();
  const { Probe, last } = probe(() => useCluster());
  const open = async (roomId: string | null) => {
    show(h(ClusterProvider, { options: { ...options, roomId }, create: roomId === null }, h(Probe)));
    for (let step = 0; step < 3; step += 1) await sleep(1000);
    return last();
  };
  const first = await open(null);
  expect([await open(first.roomId), first.status.phase]).toEqual([first, 'ready']);
  expect(last()).toBe(first);
  expect((await open(null)).roomId).not.toBe(first.roomId);
  expect(await open(first.roomId)).toMatchObject({ roomId: first.roomId, status: { phase: 'ready' } });
});
