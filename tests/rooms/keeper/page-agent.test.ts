import { expect, test, vi } from 'vitest';
import { KEEPER_HOOK, type KeeperHook } from '../../../src/rooms/library/keep.ts';
import { installAgent } from '../../../src/rooms/keeper/page/page-agent.ts';
import { OTHER_SECRET, SECRET } from '../../support/kept-room.ts';

const origin = 'https://app.test';

function pageWith(changes: object = {}) {
  const watchCallers = vi.fn<typeof tabraftActions.watchCallers>();
  const scope = {
    location: { origin },
    isSecureContext: true,
    tabraftActions: { find: () => ({ roomActions: 'none', newerRequests: 0 }), watchCallers },
    ...changes,
  } as unknown as typeof globalThis;
  installAgent({ hook: KEEPER_HOOK, origin, secret: SECRET, purpose: 'keep' }, scope);
  const room = Object.assign(new EventTarget(), { status: { phase: 'ready' }, diagnose: () => 'healthy' });
  const ways = {
    asAsked: vi.fn().mockResolvedValue('ordinary'),
    asKeeper: vi.fn().mockResolvedValue(room),
    restore: vi.fn(),
    list: vi.fn(),
    erase: vi.fn(),
  };
  const hook = Reflect.get(scope, Symbol.for(KEEPER_HOOK)) as KeeperHook;
  return {
    scope,
    room,
    ways,
    watchCallers,
    agent: scope.tabraftKeeper,
    open: (secret: string | null) => hook.open({ ...ways, secret }),
  };
}

test('a page acts as keeper only for the room in its link', async () => {
  const { agent, room, open } = pageWith();
  expect(await agent.poll(0)).toEqual({ kind: 'no-room' });
  expect([await open(null), await open(OTHER_SECRET)]).toEqual(['ordinary', 'ordinary']);
  expect(await agent.poll(0)).toEqual({ kind: 'other-room' });
  expect(await open(SECRET)).toBe(room);
  expect(await agent.poll(0)).toEqual({
    kind: 'open',
    diagnosis: 'healthy',
    roomActions: 'none',
    newerRequests: 0,
  });
  room.status.phase = 'closed';
  expect(await agent.poll(0)).toEqual({ kind: 'no-room' });
});

test.each([
  ['another site', { location: { origin: 'https://www.app.test' } }],
  ['a frame', { top: {} }],
])('the room does not open in %s', async (cause, changes) => {
  const { agent, ways, open } = pageWith(changes);
  await expect(open(SECRET)).rejects.toThrow(cause);
  expect(await agent.poll(0)).toEqual({ kind: 'failed', reason: expect.stringContaining(cause) as string });
  expect(ways.asKeeper).not.toHaveBeenCalled();
});

test('an open room reports another opening that is pending or has failed', async () => {
  const { agent, room, ways, open } = pageWith();
  await open(SECRET);
  let finish = (): void => undefined;
  ways.asKeeper.mockReturnValueOnce(new Promise((resolve) => (finish = () => resolve(room))));
  const second = open(SECRET);
  expect(await agent.poll(0)).toMatchObject({ kind: 'open', hasUnfinishedOpening: true });
  finish();
  await second;
  expect(await agent.poll(0)).not.toHaveProperty('hasUnfinishedOpening');
  ways.asKeeper.mockRejectedValueOnce(new Error('There is no space left.'));
  await expect(open(SECRET)).rejects.toThrow('no space');
  expect(await agent.poll(0)).toMatchObject({ kind: 'open', hasUnfinishedOpening: true });
});

test('a request from a newer client ends a pending poll', async () => {
  const { agent, open, watchCallers } = pageWith();
  await open(SECRET);
  await agent.poll(0);
  const polling = agent.poll(3_600_000);
  watchCallers.mock.lastCall?.[1]();
  expect(await polling).toMatchObject({ kind: 'open' });
});
