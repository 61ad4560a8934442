import { describe, expect, test } from 'vitest';
import { CONNECTIONS_PREFIX } from '../../../../../../src/rooms/library/contract/room-keys.ts';
import { writeOfEntry } from '../../../../../../src/rooms/library/data/presence/own-entry.ts';
import { ConnectionFence } from '../../../../../../src/rooms/library/guests/server/session/connection-fence.ts';
import { ClusterError } from '../../../../../../src/tab/api/cluster-error.ts';
import { ownNextRead } from '../fake-data.ts';
import { keyOf, refusal, withInvitation } from '../fake-member.ts';

const FULL = new ClusterError('too-large', 'failed', 'No space.');

const write = (text: string | null, name = 'people') => ({ type: 'presence', id: 1, name, text });

/** A member that serves the connection with this number. */
async function open(number = 9) {
  const member = await withInvitation({ presence: ['people', 'cursors'] });
  const { data } = member;
  const guest = await member.join(member.link, 'ada', 'first', number);
  /** Commits what another member would for the first write of the tab's next connection. */
  const writeElsewhere = (text: string | null, name = 'people') => {
    const fence = new ConnectionFence(guest.tab, number + 1);
    const { applied } = data.apply([...fence.beforeWrite(), writeOfEntry(`${name}/${guest.tab}`, text)]);
    expect(applied).toBe(true);
  };
  const entry = () => data.stored.get(`people/${guest.tab}`)?.value;
  const markers = () => [...data.stored.keys()].filter((key) => key.startsWith(CONNECTIONS_PREFIX));
  return { ...member, guest, writeElsewhere, entry, markers };
}

describe.each([
  ['first', []],
  ['second', [write('1')]],
])('the %s write of a replaced connection', (_, before) => {
  test.each([
    ['2', '3'],
    [null, '3'],
    ['2', null],
  ])('with the value %s does not replace %s, and ends the session', async (old, newer) => {
    const { guest, writeElsewhere, entry, markers } = await open();
    await guest.say(...before);
    writeElsewhere(newer);
    await guest.say(write(old));
    expect([entry() ?? null, guest.isClosed]).toEqual([newer, true]);
    expect(guest.responses).toHaveLength(before.length);
    expect(markers()).toHaveLength(1);
  });
});

test('a replaced connection stays fenced after its successor has left', async () => {
  const { data, guest, writeElsewhere, entry, markers } = await open();
  await guest.say(write('1'));
  writeElsewhere(null);
  for (const key of markers()) await data.set(key, null);
  data.commit.mockClear();
  await guest.say(write('2'));
  expect(await data.commit.mock.results[0]?.value).toMatchObject({ applied: false });
  expect(entry()).toBeUndefined();
});

test('the marker is stored again only after the first write under a new lease', async () => {
  const { data, guest } = await open();
  const commitsOfWrite = async () => {
    data.commit.mockClear();
    await guest.say(write('1'));
    await data.pass(1000);
    return data.commit.mock.calls.map(([instructions]) =>
      instructions.at(-1)?.key.startsWith(CONNECTIONS_PREFIX),
    );
  };
  expect([await commitsOfWrite(), await commitsOfWrite()]).toEqual([[false], [false]]);
  data.leaseId += 1;
  expect([await commitsOfWrite(), await commitsOfWrite()]).toEqual([[false, true], [false]]);
  expect(guest.isClosed).toBe(false);
});

test('a marker that expires before it can move to a new lease stays deleted, and ends the session', async () => {
  const { data, guest, markers } = await open();
  await guest.say(write('1'));
  data.leaseId += 1;
  data.commit.mockImplementationOnce((instructions) => {
    const result = data.apply(instructions);
    data.apply(markers().map((key) => writeOfEntry(key, null)));
    return Promise.resolve(result);
  });
  await guest.say(write('2'));
  expect([guest.responses.length, guest.isClosed, markers()]).toEqual([2, true, []]);
});

test('the marker is stored again if the lease changes during the first write', async () => {
  const { data, guest, markers } = await open();
  data.commit.mockClear().mockImplementationOnce((instructions) => {
    data.leaseId += 1;
    return Promise.resolve(data.apply(instructions));
  });
  await guest.say(write('1'));
  expect(markers().map((key) => data.stored.get(key)?.version)).toEqual([2]);
});

test('a connection that had no space for a marker outlasts a change of the lease', async () => {
  const { data, guest, markers } = await open();
  for (const leaseId of [1, 2]) {
    data.leaseId = leaseId;
    data.commit.mockRejectedValueOnce(FULL);
    await guest.say(write(null));
    await data.pass(1000);
  }
  expect([guest.responses.length, guest.isClosed, markers()]).toEqual([2, false, []]);
});

test('a guest whose marker expires in a full room is not told that its host has no quorum', async () => {
  const { data, guest } = await open();
  await guest.say(write('1'));
  data.leaseId += 1;
  data.commit
    .mockImplementationOnce((instructions) => Promise.resolve(data.apply(instructions)))
    .mockRejectedValueOnce(FULL);
  await guest.say(write('2'));
  expect([guest.responses.map(({ type }) => type), guest.isClosed]).toEqual([['result', 'result'], true]);
});

test('a replaced connection’s removal is fenced even if there is no space for a marker', async () => {
  const { data, guest, writeElsewhere, entry } = await open();
  writeElsewhere('2');
  data.commit.mockRejectedValueOnce(FULL);
  await guest.say(write(null));
  expect([entry(), guest.isClosed]).toEqual(['2', true]);
});

test('a guest whose write fails because of a revocation is told the reason', async () => {
  const { data, guest, link } = await open();
  data.commit.mockImplementationOnce(() => {
    data.apply([{ op: 'SET', key: keyOf(link), val: null }]);
    return Promise.resolve({ applied: false, revision: 0 });
  });
  await guest.say(write('1'));
  expect(guest.responses).toEqual([refusal('revoked')]);
});

test('an entry that the later connection has not rewritten stays for three seconds', async () => {
  const { data, guest, writeElsewhere, entry } = await open();
  await guest.say(write('1'));
  writeElsewhere('2', 'cursors');
  ownNextRead(data);
  await guest.leave();
  await data.pass(2999);
  expect(entry()).toBe('1');
  await data.pass(1);
  expect(entry()).toBeUndefined();
});

test('an entry that the later connection rewrites in those seconds stays for good', async () => {
  const { data, guest, writeElsewhere, entry } = await open();
  await guest.say(write('1'));
  writeElsewhere('2', 'cursors');
  ownNextRead(data);
  await guest.leave();
  writeElsewhere('3');
  await data.pass(20_000);
  expect(entry()).toBe('3');
});

test('a guest that returns to the same member keeps its entry while it rewrites it', async () => {
  const { data, guest, join, link, entry, markers } = await open();
  await guest.say(write('1'));
  const next = await join(link, 'ada', 'first', 10);
  expect([guest.isClosed, entry()]).toEqual([true, '1']);
  await next.say(write('2'));
  await data.pass(20_000);
  await next.say(write('3'));
  expect([next.isClosed, entry(), markers().length]).toEqual([false, '3', 1]);
});

test('a delayed hello does not replace the session of a later connection', async () => {
  const { guest, join, link } = await open();
  const earlier = await join(link, 'ada', 'first', 8);
  expect([guest.isClosed, earlier.isClosed, earlier.received]).toEqual([false, true, []]);
});

test.each([
  ['another guest with the same tab id', 'bob', 'first'],
  ['another tab of the same guest', 'ada', 'second'],
])('the highest number of %s fences nothing', async (_, name, tab) => {
  const { guest, join, link, entry } = await open();
  const other = await join(link, name, tab, Number.MAX_SAFE_INTEGER);
  for (const text of ['1', '2']) {
    await other.say(write('0'));
    await guest.say(write(text));
    expect([guest.isClosed, other.isClosed, entry()]).toEqual([false, false, text]);
  }
});

test.each([-1, 0.5, 2 ** 53, '1'])('a hello with the number %j is refused', async (number) => {
  const { join, link } = await withInvitation();
  expect((await join(link, 'ada', 'first', number as number)).isClosed).toBe(true);
});

test.each([
  [1, 0],
  [2, 15_000],
])('the marker of connection %i is deleted %i ms after it ends', async (number, lingerMs) => {
  const { data, guest, markers } = await open(number);
  await guest.say(write('1'));
  await guest.leave();
  await data.pass(lingerMs - 1);
  expect(markers()).toHaveLength(1);
  await data.pass(1);
  expect(markers()).toEqual([]);
  data.commit.mockClear();
  await data.pass(20_000);
  expect(data.commit).not.toHaveBeenCalled();
});

test('a connection without presence writes commits nothing', async () => {
  const { data, guest } = await open();
  data.commit.mockClear();
  await guest.leave();
  await data.pass(20_000);
  expect(data.commit).not.toHaveBeenCalled();
});
