import { expect, test } from 'vitest';
import {
  isOriginQuestion,
  parseHello,
  parseRequest,
} from '../../../../../../src/rooms/library/guests/server/session/requests.ts';
import { RANGE, read, times } from '../fake-member.ts';

const SCOPE = { prefix: 'a' };
const WATCH = {
  type: 'watch',
  id: 0,
  scope: SCOPE,
  window: RANGE,
  from: 1,
  mark: 2,
  also: [{ key: 'b' }],
  windows: [null, RANGE],
};
const FEED = { type: 'feed', id: 1, response: [SCOPE], windows: [RANGE], reach: 3 };
const CALLS = { version: 1, epoch: 2, first: 3, since: 4, calls: [], wantsResponse: true };
const ID = 'x'.repeat(22);
const HELLO = { type: 'hello', version: 1, token: ID, secret: ID, tab: ID, sighting: 'token', connection: 1 };

test.each([WATCH, FEED, read({ ...RANGE, limit: 1 }), { type: 'actions', body: CALLS }])(
  'a $type request keeps exactly its known fields',
  (request) => {
    expect(parseRequest({ ...request, filter: null })).toEqual(request);
  },
);

test.each([
  ['a negative id', read('a', -1)],
  ['a fractional id', read('a', 0.5)],
  ['a limit of zero', read({ ...RANGE, limit: 0 })],
  ['an unknown field in a scope', { ...WATCH, scope: { ...SCOPE, window: RANGE } }],
  ['too many scopes', { ...WATCH, also: times(129, () => SCOPE) }],
  ['too many windows', { ...WATCH, windows: times(129, () => null) }],
  ['too many calls', { type: 'actions', body: { ...CALLS, calls: times(101, (at) => [at, ['add', '[]']]) } }],
])('a request with %s is rejected', (_, request) => {
  expect(() => parseRequest(request)).toThrow('Invalid');
});

test('a hello keeps exactly its known fields', () => {
  expect(parseHello({ ...HELLO, guest: 'ada' })).toEqual(HELLO);
});

test.each(['token', 'secret', 'tab'])('a hello with a separator in its %s is rejected', (field) => {
  expect(() => parseHello({ ...HELLO, [field]: `${ID}.` })).toThrow('Invalid');
});

test.each(['type', 'origin', 'proof'])('an origin question needs a valid %s', (field) => {
  expect(isOriginQuestion({ type: 'origin', origin: ID, proof: ID, [field]: 'x' })).toBe(false);
});

test.each([
  ['hello', parseHello],
  ['watch', parseRequest],
])('parsing a %s stops at the first problem', (type, parse) => {
  expect(() => parse({ type })).toThrow(expect.objectContaining({ issues: [expect.anything()] }) as Error);
});
