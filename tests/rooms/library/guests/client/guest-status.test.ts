import { expect, test } from 'vitest';
import type { Dialer } from '../../../../../src/rooms/library/guests/client/dialer.ts';
import { PROBLEMS, statusOf } from '../../../../../src/rooms/library/guests/client/guest-status.ts';

const ALONE = { stream: null, hasFreshAttempt: false, knowsMembers: false, refusals: [], aloneSince: 1000 };

const statusWith = (facts: object) => {
  const dialer = { ...ALONE, search: { signaling: 'connected' }, ...facts } as unknown as Dialer;
  return statusOf({
    dialer,
    now: 3000,
    ending: null,
    isSlow: false,
    problems: [],
    outdated: null,
    remedyForProtocol: () => null,
    invitation: null,
    ...facts,
  });
};

test.each([
  [{ aloneSince: 1001 }, 'joining', null, null],
  [{}, 'waiting', 'no-host', 'No host has this room open'],
  [{ search: { signaling: 'none' } }, 'waiting', 'no-host', 'has no signaling server'],
  [{ search: { signaling: 'lost' } }, 'waiting', 'offline', 'internet connection'],
  [{ search: { signaling: 'connecting' } }, 'waiting', 'offline', 'internet connection'],
  [{ knowsMembers: true, search: { signaling: 'lost' } }, 'waiting', 'host-silent', 'No host is responding'],
  [{ refusals: ['version'], aloneSince: 3000 }, 'waiting', 'version', 'different versions'],
  [{ refusals: ['version', 'no-path'] }, 'waiting', 'no-path', 'from this network'],
  [{ refusals: ['no-path', 'full'] }, 'waiting', 'full', 'cannot accept more guests'],
  [{ refusals: ['full', 'no-quorum'] }, 'no-quorum', 'no-quorum', 'Too few'],
  [{ refusals: ['no-quorum'], hasFreshAttempt: true }, 'joining', null, null],
  [{ refusals: ['other-copy'] }, 'waiting', 'other-copy', 'two different copies'],
  [{ ending: 'revoked' }, 'revoked', 'revoked', 'a new link'],
  [{ ending: 'removed' }, 'revoked', 'removed', 'removed you'],
  [{ ending: 'closed' }, 'closed', null, null],
])(
  'after three seconds, a guest with %j is %s with the code %s, and says: %s',
  (facts, phase, code, text) => {
    expect(statusWith(facts)).toMatchObject({
      phase,
      code,
      message: text === null ? null : (expect.stringContaining(text) as unknown),
      hasQuorum: false,
      path: null,
    });
  },
);

test('a guest in a healthy room has a status code only while a call is slow', () => {
  const stream = { wire: { path: 'direct' } };
  expect(statusWith({ stream })).toMatchObject({
    phase: 'ready',
    code: null,
    message: null,
    hasQuorum: true,
  });
  expect(statusWith({ stream, isSlow: true })).toMatchObject({
    phase: 'ready',
    code: 'slow',
    hasQuorum: true,
  });
});

test.each([
  [['older-tabs'], 'older-tabs'],
  [['older-tabs', 'forked'], 'forked'],
  [['of a later release'], 'slow'],
])('a slow guest whose room has the problems %j gets the code %s', (problems, code) => {
  expect(statusWith({ stream: { wire: {} }, isSlow: true, problems })).toMatchObject({
    phase: 'ready',
    code,
  });
});

test('status messages contain no technical terms', () => {
  for (const { message } of Object.values(PROBLEMS))
    expect(message).not.toMatch(/signaling|server|relay|tab|quorum|member|execut/i);
});
