import { expect, test } from 'vitest';
import {
  MAX_TOMBSTONES,
  NAMES_PREFIX,
  REVOKED_PREFIX,
} from '../../../../../src/rooms/library/contract/room-keys.ts';
import { LeftoverCollector } from '../../../../../src/rooms/library/guests/server/leftovers.ts';
import { RECEIPTS_PREFIX } from '../../../../../src/rooms/library/seam/action-protocol.ts';
import { hold } from './fake-data.ts';
import { fakeMember, idOf, keyOf, withGuest, withInvitation } from './fake-member.ts';

const NAME_KEY = `${NAMES_PREFIX}n`;
const receiptOf = (link: string, guest: string) => `${RECEIPTS_PREFIX}${guest}.${idOf(link)}.tab`;

/** A leader with a named invitation, and the receipts of two guests and a member. */
async function open() {
  const member = await withInvitation({ name: 'n' });
  const { data, link } = member;
  await member.report({ role: 'leader' });
  await data.pass(1);
  const receipts = [receiptOf(link, 'ada'), receiptOf(link, 'bob'), `${RECEIPTS_PREFIX}member`];
  for (const key of receipts) await data.set(key, '{}');
  data.items.mockClear();
  data.commit.mockClear();
  const scans = () => data.items.mock.calls.filter(([of]) => 'from' in of);
  return { ...member, receipts, scans, kept: () => receipts.filter((key) => data.stored.has(key)) };
}

test('a removal deletes only that guest’s receipts', async () => {
  const { data, link, receipts, kept } = await open();
  await data.set(`${keyOf(link)}/ada`, '1');
  expect(kept()).toEqual(receipts.slice(1));
  expect(data.stored.has(NAME_KEY)).toBe(true);
});

test('a revocation deletes the name and all guests’ receipts, with one local scan', async () => {
  const { data, link, receipts, kept, scans } = await open();
  await data.set(keyOf(link), null);
  await data.pass(100);
  expect(kept()).toEqual(receipts.slice(2));
  expect(data.stored.has(NAME_KEY)).toBe(false);
  expect(scans()).toEqual([[expect.anything(), { consistency: 'local' }]]);
});

test('a leader deletes the oldest tombstone once there are too many', async () => {
  const { data, report } = await withInvitation();
  const keys = Array.from({ length: MAX_TOMBSTONES + 1 }, (_, at) => REVOKED_PREFIX + String(at));
  for (const [at, key] of keys.entries())
    data.stored.set(key, { key, value: '1', revision: at, createdRevision: at, version: 1 });
  await data.reloadMirror();
  await report({ role: 'leader' });
  expect(keys.filter((key) => !data.stored.has(key))).toEqual(keys.slice(0, 1));
});

test('a new invitation causes no scan', async () => {
  const { invite, scans } = await open();
  await invite({ name: 'other' });
  expect(scans()).toEqual([]);
});

test('a leader does not scan before its mirror has loaded', async () => {
  const { data, report } = fakeMember();
  data.isMirrorStale = true;
  await report({ role: 'leader' });
  expect(data.items).not.toHaveBeenCalled();
});

test('a scan commits nothing once the leftovers are deleted', async () => {
  const { data, link, scans } = await open();
  await data.set(keyOf(link), null);
  await data.reloadMirror();
  await data.pass(100);
  expect(scans()).toHaveLength(2);
  expect(data.commit).toHaveBeenCalledOnce();
});

test('the next scan waits one millisecond for each receipt', async () => {
  const { data, scans } = await open();
  await data.reloadMirror();
  await data.reloadMirror();
  await data.pass(2);
  expect(scans()).toHaveLength(1);
  await data.pass(1);
  expect(scans()).toHaveLength(2);
});

test('a name that is taken again during the deletion stays, and the receipts go in a retry', async () => {
  const { data, link, invite, receipts, kept } = await open();
  const release = hold(data.commit);
  await data.set(keyOf(link), null);
  const next = await invite({ name: 'n' });
  await release();
  await data.pass(100);
  expect(data.stored.get(NAME_KEY)?.value).toBe(idOf(next));
  expect(kept()).toEqual(receipts.slice(2));
});

test('the unused names of a former mirror are forgotten', async () => {
  const { data, link, report } = await withGuest({ name: 'n' });
  await data.set(keyOf(link), null);
  await data.mirror.reader.return();
  await data.set(NAME_KEY, null);
  await report();
  await report({ role: 'leader' });
  expect(data.commit).not.toHaveBeenCalled();
});

test('leftovers that exactly fill a commit need only one scan', async () => {
  const { data, link } = await withInvitation();
  await data.set(receiptOf(link, 'ada'), '{}');
  await data.set(keyOf(link), null);
  data.items.mockClear();
  const collector = new LeftoverCollector(data as never, () => true, 1);
  collector.onChange({ items: new Map(), changed: new Map([[keyOf(link), undefined]]) });
  await data.pass(100);
  expect(data.items).toHaveBeenCalledOnce();
});

test('a new leader deletes a name that became unused several changes ago', async () => {
  const { data, link, invite, report } = await withInvitation({ name: 'n' });
  await data.set(keyOf(link), null);
  await invite();
  await report({ role: 'leader' });
  expect(data.stored.has(NAME_KEY)).toBe(false);
});
