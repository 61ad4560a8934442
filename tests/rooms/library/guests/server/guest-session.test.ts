import { describe, expect, test, vi } from 'vitest';
import { PAGE_LIMITS } from '../../../../../src/rooms/library/platform.ts';
import { APP_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import { GuestSession } from '../../../../../src/rooms/library/guests/server/session/guest-session.ts';
import { parseRequest } from '../../../../../src/rooms/library/guests/server/session/requests.ts';

const RIGHTS = { read: ['public/'], actions: ['add'], channels: ['chat'], presence: ['people'] };
const RANGE = { from: 'public/', to: 'public0', limit: 9, isReversed: false };

/** A session whose member is the test. No read, write or watch of that member ever ends. */
function open(rights = RIGHTS) {
  const never = () => new Promise<never>(() => undefined);
  const time = { now: 5000 };
  const member = {
    limits: PAGE_LIMITS,
    data: {
      deps: { config: APP_DEFAULTS, platform: { clock: { now: () => time.now } } },
      withOwnTimeout: (call: (timeoutMs: number) => unknown) => call(1),
      items: vi.fn<(...given: unknown[]) => unknown>(never),
      calls: { claims: { untilFree: never } },
      decode: () => null,
      open: () => ({ next: never, ask: () => undefined, reach: () => undefined, watchAlso: () => undefined }),
    },
    topics: { page: 'own', broadcast: vi.fn(), deliver: () => undefined },
    sharedClock: { isSure: true, estimate: () => 77 },
    calls: { forward: vi.fn() },
    audienceOf: vi.fn(() => 1),
    isGranted: vi.fn(() => true),
    channelGate: { grantsRevision: () => 0 },
  };
  const stream = { queuedChars: 0, send: vi.fn(), drained: () => Promise.resolve() };
  const input = { charge: vi.fn<(cost: number) => void>() };
  const guest = { grant: { invitation: 'i', guest: 'g' }, terms: rights, tab: 'g.i.t' };
  const session = new GuestSession(member as never, guest as never, { stream, input } as never);
  const handle = (request: object) => session.handle(parseRequest(request));
  return { session, member, stream, input, time, handle };
}

function calls(first: number, ...numbers: number[]) {
  const list = numbers.map((number) => [number, ['add', '[]']]);
  return {
    type: 'actions',
    body: { version: 1, first, since: 0, calls: list, wantsResponse: false },
  };
}

const read = (of: unknown, isLocal = true) => ({ type: 'read', id: 1, of, isLocal });

test('each request is charged to the guest’s budget according to the work it causes', () => {
  const { handle, input } = open();
  const costs: [object, number][] = [
    [read('public/a'), 512],
    [read(RANGE), 8192],
    [{ type: 'watch', id: 2, scope: { key: 'public/a' }, also: [] }, 8192],
    [{ type: 'feed', id: 2, response: [{ key: 'public/b' }] }, 8192],
    [{ type: 'feed', id: 2, response: 'now' }, 512],
    [{ type: 'watch', id: 4, scope: { key: 'public/a' }, from: 8 }, 8192],
    [{ type: 'feed', id: 4, response: 'now', reach: 7 }, 0],
    [{ type: 'feed', id: 4, response: 'now', reach: 8 }, 512],
    [{ type: 'presence', id: 3, name: 'people', text: '1' }, 8192],
    // The calls before the first were paid at another member.
    [calls(50, 50, 51), 512 + 2 * 4096],
    [calls(50, 50, 51, 52), 512 + 4096],
    [calls(50, 50), 512],
    [calls(50, 52), 512],
  ];
  const costOf = ([request]: (typeof costs)[number]) => {
    input.charge.mockClear();
    handle(request);
    return input.charge.mock.calls.reduce((sum, [cost]) => sum + cost, 0);
  };
  expect(costs.map(costOf)).toEqual(costs.map(([, cost]) => cost));
});

describe('a guest’s reads', () => {
  test('run four at a time, and no more requests are accepted while 64 are queued', () => {
    const { handle, member, session } = open();
    for (let count = 0; count < 4 + 61; count += 1) handle(read(RANGE));
    expect(member.data.items).toHaveBeenCalledTimes(4);
    // A read of a key counts, and so does the task that all of them share.
    handle(read('public/a'));
    expect(session.isBusy).toBe(false);
    handle(read('public/b'));
    expect(session.isBusy).toBe(true);
  });

  test.each([
    [[true, true], 'local'],
    [[true, false], 'linearizable'],
    [[false, true], 'linearizable'],
  ])('that are batched together with isLocal %j are %s', async (kinds, consistency) => {
    const { handle, member, session, stream } = open();
    Object.assign(stream, { resume: () => undefined });
    for (let count = 0; count < 4; count += 1) session.enqueue(() => Promise.resolve());
    for (const [at, isLocal] of kinds.entries()) handle(read(`public/${at}`, isLocal));
    await vi.waitFor(() => expect(member.data.items).toHaveBeenCalled());
    expect(member.data.items.mock.calls).toEqual([
      [['public/0', 'public/1'], { consistency, timeout: 1, withOwners: true }, 'apart'],
    ]);
  });
});

describe('a guest’s calls', () => {
  test('are forwarded with the caller set by the member', () => {
    const { handle, member } = open();
    const { type, body } = calls(1, 1, 100);
    handle({ type, body: { ...body, caller: 'host', opening: 'other', grant: null } });
    expect(JSON.stringify(member.calls.forward.mock.calls)).toBe(
      JSON.stringify([[{ ...body, opening: 'g.i.t', caller: 'g', grant: { invitation: 'i', guest: 'g' } }]]),
    );
  });

  test('are resent for two seconds, even after a request without calls', () => {
    const { handle, member, session, time } = open();
    session.calls.resend();
    handle(calls(1, 1));
    handle(calls(1));
    for (time.now of [6999, 7000]) session.calls.resend();
    const counts = member.calls.forward.mock.calls.map(
      ([request]) => (request as { calls: [] }).calls.length,
    );
    expect(counts).toEqual([1, 0, 1]);
  });

  test('do not reach the executor if the invitation permits no actions', () => {
    const { handle, member } = open({ ...RIGHTS, actions: [] });
    handle(calls(1));
    expect(member.calls.forward).not.toHaveBeenCalled();
  });
});

test.each([
  { audience: 10, sent: 200 },
  { audience: 40, sent: 50 },
  { audience: 5000, sent: 1 },
])('a guest can send a burst of $sent channel values to $audience guests', ({ audience, sent }) => {
  const { handle, member } = open();
  member.audienceOf.mockReturnValue(audience);
  for (let count = 1; count <= 300; count += 1)
    handle({ type: 'channel', body: ['chat', '', '1', '', count] });
  expect(member.topics.broadcast).toHaveBeenCalledTimes(sent);
  expect(member.topics.broadcast).toHaveBeenLastCalledWith(
    'channel',
    ['chat', 'g', '1', 'g.i.t', sent],
    true,
  );
});

test('a guest never receives its own channel values, and receives none while it is 32 KB behind', () => {
  const { session, stream } = open();
  const packet = { channel: 'chat', from: 'ada', json: '1', tab: 'page' };
  stream.queuedChars = 32 * 1024 - 1;
  session.channels.toGuest({ ...packet, count: 1, tab: 'g.i.t' });
  session.channels.toGuest({ ...packet, count: 2 });
  stream.queuedChars += 1;
  session.channels.toGuest({ ...packet, count: 3 });
  expect(stream.send.mock.calls).toEqual([
    [{ type: 'topic', topic: 'channel', body: ['chat', 'ada', '1', 'page', 2] }],
  ]);
});

test('a member sends a guest the time only while its own clock is synchronized', () => {
  const { handle, member, stream } = open();
  handle({ type: 'clock', body: [1, 2] });
  member.sharedClock.isSure = false;
  handle({ type: 'clock', body: [3, 4] });
  expect(stream.send.mock.calls).toEqual([[{ type: 'topic', topic: 'clock', body: [1, 2, 77] }]]);
});

test('sending a response completes only once the guest’s stream has drained', async () => {
  const { session, member, stream } = open();
  let drain = (): void => undefined;
  stream.drained = () => new Promise((resolve) => (drain = resolve));
  Object.assign(member, { confirmer: { confirm: () => Promise.resolve(true) } });
  const onSent = vi.fn();
  const sent = session.send({ type: 'result', id: 1, items: [] }).then(onSent);
  await vi.waitFor(() => expect(stream.send).toHaveBeenCalled());
  expect(onSent).not.toHaveBeenCalled();
  drain();
  await sent;
});

test('a member drops the channel values of a guest whose grant has ended', () => {
  const { handle, member } = open();
  for (const isGranted of [true, false]) {
    member.isGranted.mockReturnValue(isGranted);
    handle({ type: 'channel', body: ['chat', 'g', '1', '', 1] });
  }
  expect(member.topics.broadcast).toHaveBeenCalledTimes(1);
});
