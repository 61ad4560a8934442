import { describe, expect, test } from 'vitest';
import { RECEIPTS_PREFIX } from '../../../../../../src/rooms/library/seam/action-protocol.ts';
import { hold } from '../fake-data.ts';
import { RANGE, read, times, withGuest } from '../fake-member.ts';

const SCOPE = { prefix: 'public/' };
const FILTER = { scopes: [{ prefix: 'public/', since: 1 }], folders: ['people/'] };
const watch = (fields: object = {}) => ({ type: 'watch', id: 1, scope: SCOPE, ...fields });
const feed = (response: unknown, fields: object = {}) => ({ type: 'feed', id: 1, response, ...fields });
const item = (key: string, revision = 5, value = '1') => ({
  key,
  value,
  revision,
  createdRevision: 1,
  version: 1,
});
const state = (...items: ReturnType<typeof item>[]) => ({ type: 'state', revision: 5, items }) as const;
const changes = (revision: number, ...keys: string[]) =>
  ({
    type: 'changes',
    revision,
    changes: keys.map((key) => ({ key, value: '1', revision, previous: null })),
  }) as const;

/** A guest whose watch has delivered the state at revision 5. */
async function open(fields?: object) {
  const member = await withGuest();
  await member.guest.say(watch(fields));
  const source = member.data.watch;
  await source.push(state());
  return { ...member, source };
}

describe('a guest’s watch', () => {
  test('starts with the guest’s filter and windows', async () => {
    const { source } = await open({ window: RANGE, also: [SCOPE], windows: [RANGE] });
    const scope = { ...SCOPE, window: RANGE };
    expect(source.scope).toEqual({ ...scope, also: [scope], filter: FILTER });
    expect(source.requests).toEqual([]);
  });

  test('resumes from a revision, and asks for a message at once', async () => {
    const { source } = await open({ from: 3, mark: 7 });
    expect(source.scope).toEqual({ ...SCOPE, from: 3, mark: 7, filter: FILTER });
    expect(source.requests).toEqual(['now']);
  });

  test.each([{ scope: { prefix: '' } }, { also: [SCOPE, { key: 'private' }] }])(
    'with %j is forbidden',
    async (fields) => {
      const { data, guest } = await withGuest();
      await guest.say(watch(fields));
      expect(guest.responses).toMatchObject([{ id: 1, code: 'forbidden' }]);
      expect(data.watches).toEqual([]);
    },
  );

  test('sends its next message only on request', async () => {
    const { guest, source } = await open();
    await source.push(changes(6, 'public/a'));
    expect(guest.responses).toHaveLength(1);
    await guest.say(feed('more'));
    expect(guest.responses).toEqual(
      [state(), changes(6, 'public/a')].map((message) => ({ type: 'watch', id: 1, message })),
    );
  });

  test('omits the forbidden keys that the node sends by mistake', async () => {
    const { data, guest } = await withGuest();
    const messageWith = (...keys: string[]) => {
      const items = keys.map((key) => item(key));
      return { ...state(...items), also: { scopes: [SCOPE], items }, windows: { bounds: [RANGE], items } };
    };
    await guest.say(watch());
    await data.watch.push(messageWith('private', 'public/a'));
    await guest.say(feed('more'));
    await data.watch.push(changes(6, 'private', 'public/a'));
    expect(guest.responses).toMatchObject([
      { message: messageWith('public/a') },
      { message: changes(6, 'public/a') },
    ]);
  });

  test('has its backlog trimmed after every five ticks without a request', async () => {
    const { data, source } = await open();
    await data.pass(4000);
    expect(source.requests).toEqual([]);
    await data.pass(6000);
    expect(source.requests).toMatchObject([{ trims: true }, { trims: true }]);
  });

  test('is not trimmed while the guest waits for a message', async () => {
    const { data, guest, source } = await open();
    await guest.say(feed('more'));
    await data.pass(7000);
    expect(source.requests).toEqual(['more']);
  });

  test('advances only to a revision that it has not sent', async () => {
    const { guest, source } = await open();
    await guest.say(feed('now', { reach: 5 }), feed('now', { reach: 6 }), feed('now'));
    expect(source.requests).toEqual([{ reach: 6 }, { reach: Infinity }]);
  });

  test('advances to any revision before its first message', async () => {
    const { data, guest } = await withGuest();
    await guest.say(watch(), feed('now', { reach: 0 }));
    expect(data.watch.requests).toEqual([{ reach: 0 }]);
  });

  test('advances when another watch delivers the guest’s receipt', async () => {
    const { data, guest, source } = await open();
    await guest.say(watch({ id: 2 }));
    await data.watch.push(changes(7, 'public/a'));
    await guest.say(feed('more', { id: 2 }));
    await data.watch.push(changes(8, RECEIPTS_PREFIX + guest.tab));
    expect(source.requests).toEqual([{ reach: 8 }]);
  });

  test('replaces its additional scopes', async () => {
    const { guest, source } = await open({ also: [] });
    const also = [{ ...SCOPE, window: RANGE }];
    await guest.say(feed([SCOPE], { windows: [RANGE] }));
    expect(source.requests).toEqual([also]);
  });

  test.each([
    ['on request', {}, 'end'],
    ['if it gets additional scopes without having had any', {}, [SCOPE]],
    ['if it gets a forbidden scope', { also: [] }, [{ prefix: '' }]],
  ])('ends %s, and ignores later requests', async (_, fields, response) => {
    const { guest, source } = await open(fields);
    await guest.say(feed(response), feed('now'));
    expect(source.requests).toEqual(['end']);
    expect(guest.isClosed).toBe(false);
  });

  test('that is cancelled with a message pending ends when that arrives, and does not send it', async () => {
    const { guest, source } = await open();
    await guest.say(feed('more'));
    await guest.say(feed('end'), watch());
    expect(source.requests).toEqual(['more', 'now']);
    await source.push(changes(6));
    expect(source.isOpen).toBe(false);
    expect(guest.responses).toHaveLength(1);
  });

  test('that is cancelled throttles the guest for as long as sending its message would have', async () => {
    const { data, guest } = await withGuest();
    await guest.say(watch(), feed('end'));
    await data.watch.push(state(item('public/a', 5, 'x'.repeat(5 * 1024 * 1024))));
    await guest.say(read('public/a'));
    await data.pass(1000);
    expect(guest.responses).toEqual([]);
    await data.pass(100);
    expect(guest.responses).toHaveLength(1);
  });

  test('that is cancelled while it is queued never starts', async () => {
    const { data, guest } = await withGuest();
    await guest.say(...times(4, () => read(RANGE)), watch(), feed('end'));
    expect(data.watches).toEqual([]);
    expect(guest.isClosed).toBe(false);
  });

  test('occupies a task until its first message is sent', async () => {
    const { data, guest } = await withGuest();
    await guest.say(...times(6, (id) => watch({ id })));
    const release = hold(data.items);
    await data.watch.push(state());
    expect(data.watches).toHaveLength(4);
    await release();
    expect(data.watches).toHaveLength(5);
  });

  test('takes no message from the node while the guest is behind', async () => {
    const { data, guest, source } = await open();
    await data.set('public/a', 'x'.repeat(60_000));
    guest.isSilent = true;
    await guest.say(read('public/a'));
    await guest.say(feed('more'));
    expect(source.requests).toEqual([]);
  });

  test('ends with the session, even if a message is pending', async () => {
    const { data, guest } = await open();
    await guest.say(watch({ id: 2 }));
    await guest.leave();
    expect(data.watches).toMatchObject([{ isOpen: false }, { isOpen: false }]);
  });

  test('ends the session if it fails', async () => {
    const { guest, source } = await open();
    source.reader.end(new Error('Stopped.'));
    await guest.say(feed('more'));
    expect(guest.isClosed).toBe(true);
  });
});

test.each([
  ['reuses the id of a watch', [], watch()],
  ['opens more than 100 watches', times(99, (at) => watch({ id: at + 2 })), watch({ id: 0 })],
  [
    'opens two watches with additional scopes',
    [watch({ id: 2, also: [] }), watch({ id: 3 })],
    watch({ id: 4, also: [] }),
  ],
  ['asks twice for the next message', [feed('more')], feed('more')],
])('a guest that %s is disconnected', async (_, allowed, excess) => {
  const { platform, guest } = await open();
  platform.limits.guestRequests = Infinity;
  await guest.say(...allowed);
  expect(guest.isClosed).toBe(false);
  await guest.say(excess);
  expect(guest.isClosed).toBe(true);
});
