import type {
  Cluster,
  ClusterOptions,
  createCluster,
  CreateOptions,
  openCluster,
  Schemas,
} from '../../index.ts';
import { targetOf } from '../../binding.ts';
import { isGuest, seamOf, type Client } from './context.ts';

export type AnyOptions = ClusterOptions<unknown, Schemas> & Pick<CreateOptions, 'from'>;
export type Open = (options: AnyOptions, isNew: boolean) => Promise<Client<unknown>>;

/** The part of the module `tabraft` that a provider uses. */
export interface Library {
  readonly openCluster: typeof openCluster;
  readonly createCluster: typeof createCluster;
}

interface Opening {
  readonly opened: Promise<Client<unknown>>;
  users: number;
  /** How many of `users` requested a new cluster with the `create` prop. */
  creators: number;
  timer?: ReturnType<typeof setTimeout>;
}

/**
 * How long a cluster stays open after its last provider unmounts, so that it survives a remount by StrictMode or hot
 * reload.
 */
const LINGER_MS = 1000;
/**
 * How long closing waits for pending saves. It covers two default timeouts: one for a field's write in flight, and one
 * for the text queued behind it.
 */
const MAX_SAVING_MS = 60_000;

/** The open clusters are stored on `globalThis`, because hot reload may evaluate this module again. */
const page = globalThis as Record<symbol, Map<string, Opening> | undefined>;
const OPENINGS = Symbol.for('tabraft/openings');

/**
 * Returns a key that is equal for options that refer to the same cluster. It ignores the rest of the fragment, which a
 * hash router may change.
 */
export function identityOf({ app, signaling, invitation, roomId }: AnyOptions, isNew = false): string {
  if (isNew) return JSON.stringify([app, signaling]);
  return JSON.stringify([app, signaling, roomId ? { roomId } : targetOf(invitation ?? '')]);
}

/** The `identityOf` values that refer to an open cluster, by its link and by its id. A guest has only its link. */
export function namesOf(options: AnyOptions, client: Client<unknown>): string[] {
  if (isGuest(client)) return [identityOf(options)];
  const { invitation, roomId } = client;
  return [identityOf({ ...options, invitation, roomId: null }), identityOf({ ...options, roomId })];
}

/**
 * Returns a reference-counted cluster, and opens it if the page has not already done so. `hold` adds a reference, and
 * `release` removes one. The cluster closes `LINGER_MS` after the last release. If `isNew` is true, this creates a
 * cluster, or shares the one that the page has just created.
 */
export function acquire(
  start: Open,
  options: AnyOptions,
  isNew: boolean,
): [opened: Promise<Client<unknown>>, release: () => void, hold: () => () => void] {
  const openings = (page[OPENINGS] ??= new Map());
  const identity = identityOf(options, isNew);
  const forget = (): void => {
    for (const [name, each] of openings) if (each === opening) openings.delete(name);
  };
  const open = (): Opening => {
    const opened = start(options, isNew);
    opened.then((cluster) => {
      // Also register the cluster under its link and id, because apps often pass one of them in their next options.
      for (const name of namesOf(options, cluster))
        if (openings.get(identity) === opening && !openings.has(name)) openings.set(name, opening);
      cluster.addEventListener('change', () => cluster.status.phase === 'closed' && forget());
    }, forget);
    return { opened, users: 0, creators: 0 };
  };
  const opening = (openings.get(identity) as Opening | undefined) ?? open();
  openings.set(identity, opening);
  // Adjusts the reference counts. If the cluster is still in use, but not by a provider with `create`, stop sharing it
  // with such providers, so that the next one gets a new cluster. The check runs in a microtask, because React may
  // release and reacquire synchronously.
  const count = (change: number): void => {
    opening.users += change;
    if (isNew) opening.creators += change;
    queueMicrotask(() => {
      const creation = identityOf(options, true);
      if (opening.users > 0 && opening.creators === 0 && openings.get(creation) === opening)
        openings.delete(creation);
    });
  };
  const release = (): void => {
    count(-1);
    if (opening.users > 0) return;
    opening.timer = setTimeout(() => {
      forget();
      // Ignore a failure to open, because the providers have already received that error.
      opening.opened.then(closeWhenSaved).catch(() => undefined);
    }, LINGER_MS);
  };
  const hold = (): (() => void) => {
    count(1);
    clearTimeout(opening.timer);
    return release;
  };
  return [opening.opened, hold(), hold];
}

/** Closes the client once its pending writes finish. No caller awaits this, so it can wait longer than `close` does. */
async function closeWhenSaved(client: Client<unknown>): Promise<void> {
  await seamOf(client).openWrites?.untilIdle(MAX_SAVING_MS);
  await client.close();
}

export function openMember(library: Library, options: AnyOptions, isNew: boolean): Promise<Cluster<unknown>> {
  const { invitation, roomId, create, from } = options;
  const call = library[isNew ? 'createCluster' : 'openCluster'] as (
    given: object,
  ) => Promise<Cluster<unknown>>;
  return call({ ...commonOf(options), ...(isNew ? { from } : { invitation, roomId, create }) });
}

/** The options shared by `openCluster`, `createCluster` and `openGuest`. */
export function commonOf(options: AnyOptions): object {
  return Object.fromEntries(
    Object.entries(options).filter(([name]) => !['invitation', 'roomId', 'create', 'from'].includes(name)),
  );
}
