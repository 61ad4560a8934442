import { describe, expect, it } from 'vitest';
import { APP_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import {
  GUEST_KEYS_KEY,
  INVITATIONS_PREFIX,
  NAMES_PREFIX,
  ORIGIN_KEY,
} from '../../../../../src/rooms/library/contract/room-keys.ts';
import { checksumOfInvitations } from '../../../../../src/rooms/library/worker/backups/backup-invitations.ts';
import { readBackup } from '../../../../../src/rooms/library/worker/backups/backup.ts';
import { stateOfBootstrap } from '../../../../../src/rooms/library/worker/copies/replica-state.ts';

const ID = 'i'.repeat(22);
const KEY = INVITATIONS_PREFIX + ID;
const KEYS = { address: 'a'.repeat(65), secret: 's'.repeat(43) };
/** As release 0.3.0 has stored them. */
const TERMS = { id: ID, read: [''], actions: [], channels: [], presence: [], label: null, expiresAt: null };

const invitationWith = (terms: object, token = 't'.repeat(22)) => ({
  [KEY]: JSON.stringify({ terms: { ...TERMS, ...terms }, token }),
});
const VALID = { [GUEST_KEYS_KEY]: JSON.stringify(KEYS), ...invitationWith({}) };

/** The count and the checksum are right. */
function recordsOf(items: Record<string, string>, version = 2): object[] {
  const entries = Object.entries(items);
  return [
    { format: 'tabraft-backup', version, app: 'test' },
    ...entries.map(([key, value]) => ({ key, value })),
    { end: true, keys: entries.length, checksum: checksumOfInvitations(new Map(entries)) },
  ];
}

function read(records: object[]) {
  return readBackup(
    { file: new Blob([JSON.stringify(records, null, 2)]), app: 'test' },
    { ...APP_DEFAULTS, voting: { quorum: 'fixed', voters: 3 } },
    () => ID,
  );
}

describe('the invitations in a backup', () => {
  it('may be in the 0.3.0 format, or absent', async () => {
    const { values } = stateOfBootstrap(await read(recordsOf(VALID)));
    expect(values.item(KEY)).toMatchObject({ modified: 3 });
    expect((await read(recordsOf({}))).data).toEqual((await read(recordsOf({}, 1))).data);
  });

  it('have a checksum that must stay the same in later releases', () => {
    const items = new Map(['a', 'b', 'c', 'd', 'é'].map((key) => [key, '1']));
    expect(checksumOfInvitations(items)).toBe(2_006_052_947);
  });

  it.each([
    ['the guests’ key is invalid', { [GUEST_KEYS_KEY]: '{' }],
    ['the guests’ key is invalid', { [GUEST_KEYS_KEY]: JSON.stringify({ ...KEYS, secret: [KEYS.secret] }) }],
    ['the guests’ key is invalid', { [GUEST_KEYS_KEY]: JSON.stringify({ ...KEYS, address: 'a' }) }],
    ['id:', { [KEY]: 'null' }],
    ['id:', invitationWith({ id: 'j'.repeat(22) })],
    ['token:', invitationWith({}, 'short')],
    ['expiresAt:', invitationWith({ expiresAt: 'never' })],
    ['label:', invitationWith({ label: {} })],
    ['name:', invitationWith({ name: 7 })],
    ['actions:', invitationWith({ actions: 'all' })],
    ['presence:', invitationWith({ presence: undefined })],
    ['read:', invitationWith({ read: [GUEST_KEYS_KEY] })],
    ['a name has no valid id', { [`${NAMES_PREFIX}friends`]: `${ID}/guest-${ID}` }],
    ['a key is unknown', { [`${KEY}/somebody`]: '1' }],
    ['a key is unknown', { [ORIGIN_KEY]: ID }],
  ])('are rejected despite a valid checksum: %s', async (problem, items) => {
    await expect(read(recordsOf({ ...VALID, ...items }))).rejects.toThrow(`are damaged: ${problem}`);
  });

  it('require the guest key, version 2 and no duplicate keys', async () => {
    await expect(read(recordsOf(invitationWith({})))).rejects.toThrow('the guests’ key is missing');
    await expect(read(recordsOf(VALID, 1))).rejects.toThrow('version 1 cannot have invitations');
    await expect(read(recordsOf(VALID).toSpliced(1, 0, { key: KEY, value: '' }))).rejects.toThrow(
      'comes twice',
    );
  });
});
