import { expect, test, vi } from 'vitest';
import { Permit } from '../../../../../../src/rooms/library/guests/protocol/rights.ts';
import {
  withWindow,
  withWindows,
} from '../../../../../../src/rooms/library/guests/server/session/granted-windows.ts';
import { RANGE, RIGHTS, times } from '../fake-member.ts';

const permit = new Permit(RIGHTS, 'guest.invitation.tab');
const SCOPE = { prefix: 'public/' };

test.each([
  ['is on a single key', { key: 'public/a' }, RANGE],
  ['exceeds its scope', { prefix: 'public/a' }, RANGE],
  ['has no end', SCOPE, { ...RANGE, to: null }],
  ['has an end that is too long', SCOPE, { ...RANGE, to: 'public/'.padEnd(2049) }],
  [
    'could reveal the keys below a presence',
    { prefix: 'people/' },
    { ...RANGE, from: 'people/', to: 'people0' },
  ],
])('a window that %s is ignored', (_, scope, range) => {
  expect(withWindow(permit, scope, range)).toEqual(scope);
});

test('the end of a window may have 2,048 characters', () => {
  const window = { ...RANGE, to: 'public/'.padEnd(2048) };
  expect(withWindow(permit, SCOPE, window)).toEqual({ ...SCOPE, window });
});

test('additional windows count up to 20,000 keys, for which the guest is charged', () => {
  const charge = vi.fn();
  const limits = [15_000, 5001, 5000, 1, Number.MAX_SAFE_INTEGER];
  const scopes = withWindows(
    { permit, charge } as never,
    times(6, () => SCOPE),
    limits.map((limit) => ({ ...RANGE, limit })),
  );
  expect(scopes.map(({ window }) => window?.limit)).toEqual([
    15_000,
    undefined,
    5000,
    undefined,
    Number.MAX_SAFE_INTEGER,
    undefined,
  ]);
  expect(charge.mock.calls).toEqual([[30_000], [10_000]]);
});
