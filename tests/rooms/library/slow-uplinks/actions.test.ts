import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { CallRouter } from '../../../../src/rooms/library/guests/server/call-router.ts';
import { Topics } from '../../../../src/tab/supervisor/topics.ts';
import { transactionOf } from '../../../support/large-transaction.ts';
import {
  inSlowRoom,
  MOBILE,
  noise,
  ROW_BYTES,
  SLOW_LINES,
  type SlowRoom,
} from '../../../support/slow-room.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const MB = 1_000_000;

const keysOf = (bytes: number): string[] => Array.from({ length: bytes / ROW_BYTES }, (_, at) => `row/${at}`);

/** Gives the members and a guest their actions. `executors` collects the tabs that run them. */
async function openCallers(room: SlowRoom) {
  const executors = new Set<string>();
  const hooks = { onRead: (): void => undefined };
  const optionsOf = (name: string) => ({
    version: 1,
    actions: {
      store(tx: ActionScope<string>, key: string, value: string): void {
        executors.add(name);
        tx.put(key, value);
      },
      async read(tx: ActionScope<string>, key: string): Promise<string | undefined> {
        const entry = await tx.get(key);
        hooks.onRead();
        return entry?.value;
      },
      generate(tx: ActionScope<string>, bytes: number): void {
        executors.add(name);
        for (const key of keysOf(bytes)) tx.put(key, noise(key, ROW_BYTES));
      },
    },
  });
  const [first, second, third] = room.members;
  const leader = { ...first, ...withActions(first.cluster, optionsOf('leader')) };
  await leader.run('store', 'small', '');
  const follower = { ...second, ...withActions(second.cluster, optionsOf('follower')) };
  const impatient = withActions(third.cluster, { ...optionsOf('impatient'), timeoutMs: 10_000 });
  const invitation = await first.cluster.invite({ actions: ['store', 'read', 'generate'] });
  const tab = room.openTab();
  // The guest's calls take the longest route, through a follower.
  tab.browser.blocked.add(first.tab.browser).add(third.tab.browser);
  const opened = await tab.openGuest({ app: 'test', signaling: '/signaling', invitation });
  await opened.ready();
  const guest = { tab, cluster: opened, ...withActions(opened, optionsOf('guest')) };
  return { leader, follower, impatient, guest, executors, hooks };
}

type Caller = Awaited<ReturnType<typeof openCallers>>['impatient'];

function importRows({ run }: Caller, bytes: number): Promise<unknown> {
  return Promise.all(keysOf(bytes).map((key) => run('store', key, noise(key, ROW_BYTES))));
}

describe.each(gateSample(1, SLOW_LINES))('at $mbps Mbit/s, $path', (line) => {
  it.each(['follower', 'guest', 'leader'] as const)(
    'a %s imports 1 MB through actions, while others call small ones',
    (name) =>
      inSlowRoom(line, async (room) => {
        const callers = await openCallers(room);
        await room.slowDown();
        const callSmall = async ({ run }: Caller): Promise<void> => {
          for (let count = 0; count < 3; count += 1) await run('store', 'small', String(count));
        };
        const { durationMs } = await room.expectCalm(() =>
          Promise.all([
            importRows(callers[name], MB),
            callSmall(callers.impatient),
            callSmall(callers.guest),
          ]),
        );
        expect([...callers.executors]).toEqual(['leader']);
        expect(await callers.leader.cluster.entries({ prefix: 'row/' })).toHaveLength(MB / ROW_BYTES);
        expect(durationMs).toBeLessThan(2 * room.msFor(2 * MB));
        expect(callers[name].tab.browser.uplink.sentBytes).toBeLessThan(
          1.4 * (name === 'leader' ? 2 * MB : MB),
        );
      })(),
  );

  it(
    'calls wait for an action that writes 2 MB without being resent, unless they have an explicit timeout',
    inSlowRoom(line, async (room) => {
      const { leader, follower, impatient, guest, executors } = await openCallers(room);
      await room.slowDown();
      await room.expectCalm(async () => {
        const large = follower.run('generate', 2 * MB);
        await room.tabs.sleep(1000);
        await Promise.all([
          large,
          leader.run('store', 'small', ''),
          importRows(guest, 2 * ROW_BYTES),
          expect(impatient.run('store', 'small', '')).rejects.toMatchObject({ code: 'timed-out' }),
        ]);
      });
      expect([...executors]).toEqual(['leader']);
      expect(guest.tab.browser.uplink.sentBytes).toBeLessThan(4 * ROW_BYTES);
    }),
  );
});

it(
  'small actions succeed while the executor’s tab imports with transactions',
  inSlowRoom(MOBILE, async (room) => {
    const { leader, follower, guest, executors } = await openCallers(room);
    await room.slowDown();
    await room.expectCalm(() =>
      Promise.all([
        ...keysOf(1.5 * MB).map((put) =>
          leader.cluster.transact({ then: [{ put, value: noise(put, ROW_BYTES) }] }),
        ),
        ...[leader, follower, guest].map(({ run }) => run('store', 'small', '')),
      ]),
    );
    expect([...executors]).toEqual(['leader']);
  }),
);

it.each(['follower', 'guest'] as const)(
  'a %s’s action waits for a large commit before it runs again after a conflict',
  (name) =>
    inSlowRoom(MOBILE, async (room) => {
      const callers = await openCallers(room);
      const { leader } = callers;
      await room.slowDown();
      const others: Promise<unknown>[] = [];
      callers.hooks.onRead = () => {
        if (others.length > 0) return;
        others.push(
          leader.cluster.put('small', 'changed'),
          room.tabs.sleep(10).then(() => leader.run('generate', 2 * MB)),
        );
      };
      expect(await callers[name].run('read', 'small')).toBe('changed');
      await Promise.all(others);
    })(),
);

it.each(['follower', 'guest'] as const)('close() on a %s waits for its action’s large commit', (name) =>
  inSlowRoom(MOBILE, async (room) => {
    const caller = (await openCallers(room))[name];
    await room.slowDown();
    await Promise.all([caller.run('generate', MB / 2), caller.cluster.close()]);
    expect(await room.members[0].cluster.entries({ prefix: 'row/' })).toHaveLength(MB / 2 / ROW_BYTES);
  })(),
);

it(
  'a guest’s lost action times out while another tab uploads',
  inSlowRoom(MOBILE, async (room) => {
    const { guest } = await openCallers(room);
    await room.slowDown();
    const dropping = vi.spyOn(CallRouter.prototype, 'forward').mockImplementation(() => undefined);
    onTestFinished(() => dropping.mockRestore());
    const uploading = room.members[0].cluster.transact(transactionOf(32));
    await expect(Promise.race([guest.run('store', 'small', ''), uploading])).rejects.toMatchObject({
      code: 'timed-out',
    });
  }),
);

it(
  'an executed action whose result never arrives times out while the executor uploads',
  inSlowRoom(MOBILE, async (room) => {
    const { follower } = await openCallers(room);
    await follower.run('store', 'first', '');
    follower.tab.worker?.thread.freeze();
    const stuck = follower.run('store', 'small', '');
    await room.tabs.sleep(500);
    await room.slowDown();
    const uploading = room.members[0].cluster.transact(transactionOf(32));
    await expect(Promise.race([stuck, uploading])).rejects.toMatchObject({ outcome: 'unknown' });
  }),
);

it(
  'an import can exceed the default timeout when only the caller’s connection is slow',
  inSlowRoom(MOBILE, async (room) => {
    const { follower } = await openCallers(room);
    await room.slowDown([follower.tab]);
    const { durationMs } = await room.expectCalm(() => importRows(follower, 3 * MB));
    expect(durationMs).toBeGreaterThan(30_000);
  }),
);

it(
  'large requests that were lost are resent within the default timeout',
  inSlowRoom(MOBILE, async (room) => {
    const { follower } = await openCallers(room);
    await room.slowDown();
    const dropping = vi.spyOn(Topics.prototype, 'transmit').mockImplementation(() => undefined);
    onTestFinished(() => dropping.mockRestore());
    const imported = importRows(follower, 3 * ROW_BYTES);
    await room.tabs.until(() => JSON.stringify(dropping.mock.calls).includes('row/2'));
    dropping.mockRestore();
    await expect(imported).resolves.toHaveLength(3);
  }),
);
