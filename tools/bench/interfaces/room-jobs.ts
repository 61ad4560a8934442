import { withActions } from '../../../src/rooms/library/actions/index.ts';
import type { Guest } from '../../../src/rooms/library/guest.ts';
import type { Cluster, LiveView } from '../../../src/rooms/library/index.ts';
import { expectCount, forKeys, keysOf, nextTo, type Job } from './job.ts';

const VALUE = 'v'.repeat(100);
const KEYS_PER_ACTION = 1000;

export interface Subject<Room> {
  readonly room: Room;
  readonly actions: ReturnType<typeof actionsOf>;
}

/** Guests write only through actions. */
export function actionsOf(room: Cluster | Guest) {
  return withActions(room, {
    version: 1,
    actions: {
      write(tx, keys: string[]) {
        for (const key of keys) tx.put(key, VALUE);
      },
      schedule(tx, key: string) {
        tx.schedule(key, { action: 'write', args: [[key]], at: tx.now });
      },
    },
  });
}

export function subjectOf<Room extends Cluster | Guest>(room: Room): Subject<Room> {
  return { room, actions: actionsOf(room) };
}

export async function fill({ actions }: Subject<unknown>, size: number, prefix: string): Promise<void> {
  const keys = keysOf(prefix, size);
  while (keys.length > 0) await actions.run('write', keys.splice(0, KEYS_PER_ACTION));
}

/** Resolves when the view has loaded this many entries. */
function untilShown(view: LiveView<string>, count: number): Promise<void> {
  return new Promise((resolve, reject) => {
    view.subscribe(({ loaded, entries, error }) => {
      if (error !== null) reject(error);
      else if (loaded && entries.length === count) resolve();
    });
  });
}

/** Opens a view of the prefix, and returns a job that does `work` and waits until the view shows its keys. */
async function underView(
  { room }: Subject<Cluster | Guest>,
  size: number,
  prefix: string,
  work: () => Promise<unknown>,
): Promise<() => Promise<void>> {
  const view = room.live({ prefix });
  await untilShown(view, 0);
  return async () => {
    await work();
    await untilShown(view, size);
    view.close();
  };
}

/** A member limits the rate of a guest's requests, so these sizes stay within a new guest's burst. */
export const GUEST_JOBS: readonly Job<Subject<Cluster | Guest>>[] = [
  {
    name: 'N reads',
    neighbor: 'window.tabraft: N reads with raft',
    size: 170,
    prepare:
      ({ room }, size, prefix) =>
      () =>
        forKeys(prefix, size, (key) => room.get(key)),
  },
  {
    name: 'a range of N keys',
    neighbor: 'opening a view of N keys',
    size: 650,
    async prepare(subject, size, prefix) {
      await fill(subject, size, prefix);
      return async () => expectCount((await subject.room.entries({ prefix })).length, size);
    },
  },
  {
    name: 'opening a view of N keys',
    neighbor: 'a range of N keys',
    size: 650,
    async prepare(subject, size, prefix) {
      await fill(subject, size, prefix);
      return async () => {
        const view = subject.room.live({ prefix });
        await untilShown(view, size);
        view.close();
      };
    },
  },
  {
    name: 'a watch of N changes',
    neighbor: 'N writes under a view',
    size: 450,
    async prepare(subject, size, prefix) {
      await fill(subject, 1, `${prefix}first-`);
      const changes = subject.room.watch({ prefix })[Symbol.asyncIterator]();
      await changes.next();
      return async () => {
        const filled = fill(subject, size, prefix);
        for (let seen = 0; seen < size; seen += 1) await changes.next();
        await Promise.all([filled, changes.return?.()]);
      };
    },
  },
  {
    name: 'N actions under a view',
    neighbor: 'N writes under a view',
    size: 21,
    prepare: (subject, size, prefix) =>
      underView(subject, size, prefix, () =>
        forKeys(prefix, size, (key) => subject.actions.run('write', [key])),
      ),
  },
  {
    name: 'N timers',
    neighbor: 'N actions under a view',
    size: 21,
    prepare: (subject, size, prefix) =>
      underView(subject, size, prefix, () =>
        forKeys(prefix, size, (key) => subject.actions.run('schedule', key)),
      ),
  },
];

/** These need no actions. With actions, each write carries a condition on their version. */
export const PLAIN_JOBS: readonly Job<{ readonly room: Cluster }>[] = [
  {
    name: 'N writes',
    neighbor: 'window.tabraft: N writes with raft',
    size: 700,
    prepare:
      ({ room }, size, prefix) =>
      () =>
        forKeys(prefix, size, (key) => room.put(key, VALUE)),
  },
  {
    name: 'N edits',
    neighbor: 'N writes',
    size: 190,
    prepare:
      ({ room }, size, prefix) =>
      () =>
        forKeys(prefix, size, (key) => room.update(key, (value = VALUE) => value)),
  },
];

export const MEMBER_JOBS: readonly Job<Subject<Cluster>>[] = [
  ...nextTo('member without actions', PLAIN_JOBS),
  {
    name: 'N writes under a view',
    neighbor: 'N writes',
    size: 700,
    prepare: (subject, size, prefix) =>
      underView(subject, size, prefix, () => forKeys(prefix, size, (key) => subject.room.put(key, VALUE))),
  },
  {
    name: 'N views, and a write to each',
    neighbor: 'N writes under a view',
    size: 190,
    prepare:
      ({ room }, size, prefix) =>
      async () => {
        const views = keysOf(prefix, size).map((key) => room.live({ key }));
        await forKeys(prefix, size, (key) => room.put(key, VALUE));
        await Promise.all(views.map((view) => untilShown(view, 1)));
        for (const view of views) view.close();
      },
  },
  {
    name: 'N transactions',
    neighbor: 'N edits',
    size: 190,
    prepare:
      ({ room }, size, prefix) =>
      () =>
        forKeys(prefix, size, (key) =>
          room.runTransaction(async (tx) => tx.put(key, (await tx.get(key))?.value ?? VALUE)),
        ),
  },
  {
    name: 'N concurrent updates of one key',
    neighbor: 'N edits',
    size: 130,
    prepare:
      ({ room }, size, prefix) =>
      () =>
        Promise.all(
          keysOf(prefix, size).map(() => room.update(prefix, (count = '0') => String(Number(count) + 1))),
        ),
  },
  {
    name: 'deleting N keys',
    neighbor: 'N writes',
    size: 900,
    async prepare(subject, size, prefix) {
      await fill(subject, size, prefix);
      return () => subject.room.delete({ prefix });
    },
  },
  {
    name: 'N shared holders of a lock',
    neighbor: 'N presences',
    size: 170,
    prepare:
      ({ room }, size, prefix) =>
      () => {
        const waiting: (() => void)[] = [];
        const holdUntilAllDo = (): Promise<void> =>
          new Promise((release) => {
            if (waiting.push(release) === size) for (const each of waiting) each();
          });
        return Promise.all(
          keysOf(prefix, size).map(() => room.locks.request(prefix, { mode: 'shared' }, holdUntilAllDo)),
        );
      },
  },
  {
    name: 'N waiters for a lock',
    neighbor: 'N shared holders of a lock',
    size: 27,
    prepare:
      ({ room }, size, prefix) =>
      () =>
        Promise.all(keysOf(prefix, size).map(() => room.locks.request(prefix, () => undefined))),
  },
  {
    name: 'N presences',
    neighbor: 'N writes under a view',
    size: 70,
    prepare:
      ({ room }, size, prefix) =>
      async () => {
        const presences = keysOf(prefix, size).map((name) => room.presence(name));
        for (const presence of presences) void presence.set(VALUE);
        await Promise.all(presences.map((presence) => untilShown(presence, 1)));
        for (const presence of presences) presence.close();
      },
  },
  ...GUEST_JOBS.map((job) => ({ ...job, size: Math.max(job.size, 190) })),
];
