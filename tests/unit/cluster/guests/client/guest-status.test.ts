import { expect, test } from 'vitest';
import type { Dialer } from '../../../../../src/cluster/guests/client/dialer.ts';
import { statusOf } from '../../../../../src/cluster/guests/client/guest-status.ts';

const ALONE = { stream: null, hasFreshAttempt: false, knowsMembers: false, refusals: [], aloneSince: 1000 };

test.each([
  [{ aloneSince: 1001 }, 'joining', null],
  [{}, 'waiting', 'No host has this room open'],
  [{ search: { signaling: 'none' } }, 'waiting', 'No host has this room open'],
  [{ search: { signaling: 'lost' } }, 'waiting', 'signaling server cannot be reached'],
  [{ search: { signaling: 'connecting' } }, 'waiting', 'signaling server cannot be reached'],
  [{ knowsMembers: true, search: { signaling: 'lost' } }, 'waiting', 'No host responds'],
  [{ refusals: ['version'], aloneSince: 3000 }, 'waiting', 'different versions'],
  [{ refusals: ['version', 'no-path'] }, 'waiting', 'relay is switched off'],
  [{ refusals: ['no-path', 'full'] }, 'waiting', 'as many guests'],
  [{ refusals: ['full', 'no-quorum'] }, 'no-quorum', 'Too few'],
  [{ refusals: ['no-quorum'], hasFreshAttempt: true }, 'joining', null],
])('after three seconds, a guest with %j is %s, and says: %s', (facts, phase, text) => {
  const dialer = { ...ALONE, search: { signaling: 'connected' }, ...facts } as unknown as Dialer;
  expect(statusOf({ dialer, now: 3000, failure: null, awaited: null, invitation: null })).toMatchObject({
    phase,
    message: text === null ? null : (expect.stringContaining(text) as unknown),
    hasQuorum: false,
    path: null,
  });
});
