import { openGuest, type Guest } from '../../../src/library/guest.ts';
import { openCluster, type Cluster, type LiveView } from '../../../src/library/index.ts';
import { createId } from '../../../src/shared/base/base64url.ts';

/** Guests may read this prefix. It has a key that is written, and one that is not. */
const PUBLIC = 'public/';
const KEYS = { covered: `${PUBLIC}covered`, uncovered: `${PUBLIC}uncovered` };
const SECRET_KEYS = 'tabraft/guest/';
const POLL_MS = 20;
const WAIT_MS = 60_000;

export interface Link {
  readonly app: string;
  readonly invitation: string;
}

/** Both times start at the call that opens the cluster. */
export interface Arrival {
  readonly readyMs: number;
  readonly loadedMs: number;
}

export interface WritePlan {
  /** Whether the views of the crowd cover the key. */
  readonly key: keyof typeof KEYS;
  readonly bytes: number;
  readonly durationMs: number;
  /** From the start of one write to that of the next. 0: back to back. */
  readonly periodMs: number;
}

export interface Write {
  readonly startedAt: number;
  readonly latencyMs: number;
}

interface Watcher {
  readonly guest: Guest;
  /** Each value that its view has shown, by the start of its write. */
  readonly shown: { readonly startedAt: number; readonly shownAt: number }[];
}

export type Guests = ReturnType<typeof createGuests>;

/** All pages of one machine agree on this clock, to about a millisecond. */
const now = (): number => performance.timeOrigin + performance.now();

/** The calls of the benchmarks with guests, for the pages of members and of guests. */
export function createGuests(theCluster: () => Cluster) {
  const crowd: Watcher[] = [];
  return {
    async invite(): Promise<string> {
      await theCluster().put(KEYS.covered, '0');
      return theCluster().invite({ read: [PUBLIC] });
    },

    write: (plan: WritePlan) => write(theCluster(), plan),

    arrive,

    /** Opens guests one after the other. Each has its own id, connections and view. */
    async gather(link: Link, count: number): Promise<void> {
      while (crowd.length < count) crowd.push(await openWatcher(link));
    },

    paths: () => crowd.map(({ guest }) => guest.status.path),

    /** For each write, resolves with the time at which the last guest of this page showed it, or a later one. */
    async shownAt(writes: readonly Write[]): Promise<number[]> {
      const lastOf = ({ startedAt }: Write): number =>
        Math.max(
          ...crowd.map(({ shown }) => shown.find((one) => one.startedAt >= startedAt)?.shownAt ?? NaN),
        );
      const deadline = now() + WAIT_MS;
      while (writes.slice(-1).map(lastOf).some(Number.isNaN)) {
        if (now() > deadline) throw new Error('A guest does not show the last write.');
        await pause(POLL_MS);
      }
      return writes.map(lastOf);
    },

    async disperse(): Promise<void> {
      await Promise.all(crowd.splice(0).map(({ guest }) => guest.close()));
    },
  };
}

/** Opens the cluster and a view, and closes them again. */
async function arrive(as: 'guest' | 'member', link: Link): Promise<Arrival> {
  const options = { ...link, signaling: '/signaling' };
  const start = now();
  const room = await (as === 'guest' ? openGuest(options) : openCluster(options));
  const view = room.live({ prefix: PUBLIC });
  const [readyMs, loadedMs] = await Promise.all([
    room.ready({ signal: AbortSignal.timeout(WAIT_MS) }).then(() => now() - start),
    untilFilled(view).then(() => now() - start),
  ]);
  await room.close();
  return { readyMs, loadedMs };
}

/** Opens a guest with an id of its own. */
export function openNewGuest(link: Link): Promise<Guest> {
  // A browser is one guest of a cluster, until it forgets its secret.
  for (const key of Object.keys(localStorage))
    if (key.startsWith(SECRET_KEYS)) localStorage.setItem(key, createId());
  return openGuest({ ...link, signaling: '/signaling' });
}

async function openWatcher(link: Link): Promise<Watcher> {
  const guest = await openNewGuest(link);
  const view = guest.live({ prefix: KEYS.covered });
  const shown: Watcher['shown'] = [];
  view.subscribe(() =>
    shown.push({ startedAt: Number(view.getSnapshot().entries[0]?.value), shownAt: now() }),
  );
  await untilFilled(view);
  return { guest, shown };
}

function untilFilled(view: LiveView<string>): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('A view has not loaded in time.')), WAIT_MS);
    view.subscribe(() => {
      if (view.getSnapshot().entries.length === 0) return;
      clearTimeout(timer);
      resolve();
    });
  });
}

async function write(cluster: Cluster, { key, bytes, durationMs, periodMs }: WritePlan): Promise<Write[]> {
  if (document.hidden) throw new Error('A hidden page cannot keep a rate of writes.');
  const writes: Write[] = [];
  const end = now() + durationMs;
  while (now() < end) {
    const startedAt = now();
    await cluster.put(KEYS[key], String(startedAt).padEnd(bytes));
    writes.push({ startedAt, latencyMs: now() - startedAt });
    if (periodMs > 0) await pause(startedAt + periodMs - now());
  }
  return writes;
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
