import { openCluster, type Cluster, type ClusterOptions, type Schemas } from '../cluster/index.ts';

export type AnyOptions = ClusterOptions<unknown, Schemas>;

interface Opening {
  readonly opened: Promise<Cluster<unknown>>;
  users: number;
  timer?: ReturnType<typeof setTimeout>;
}

/** StrictMode and hot reload unmount a component and mount it again. The cluster stays open for this long. */
const LINGER_MS = 1000;

/** Hot reload may evaluate this module again, so the page keeps the openings. */
const page = globalThis as Record<symbol, Map<string, Opening> | undefined>;
const OPENINGS = Symbol.for('tabraft/openings');

/** Equal for options that name one cluster. A hash router changes the rest of the fragment. */
export function identityOf({ app, signaling, invitation }: AnyOptions): string {
  const text = invitation?.trim() ?? '';
  const secret = [...text.matchAll(/[#?&]c=([^#&]*)/g)].map(([, found]) => found).join();
  return JSON.stringify([app, signaling, secret || (text.startsWith('#') ? '' : text)]);
}

/**
 * Opens the cluster unless this page has it open. It is closed soon after the last user has released it. `hold` adds
 * another user of the same opening.
 */
export function acquire(
  options: AnyOptions,
): [opened: Promise<Cluster<unknown>>, release: () => void, hold: () => () => void] {
  const openings = (page[OPENINGS] ??= new Map());
  const identity = identityOf(options);
  const forget = (): void => {
    for (const [name, each] of openings) if (each === opening) openings.delete(name);
  };
  const open = (): Opening => {
    const opened = (openCluster as (given: AnyOptions) => Promise<Cluster<unknown>>)(options);
    opened.then((cluster) => {
      // An app that opens its own cluster often puts the invitation into its URL next.
      const named = identityOf({ ...options, invitation: cluster.invitation });
      if (openings.get(identity) === opening && !openings.has(named)) openings.set(named, opening);
      cluster.addEventListener('change', ({ status }) => status.phase === 'closed' && forget());
    }, forget);
    return { opened, users: 0 };
  };
  const opening = (openings.get(identity) as Opening | undefined) ?? open();
  openings.set(identity, opening);
  const release = (): void => {
    opening.users -= 1;
    if (opening.users > 0) return;
    opening.timer = setTimeout(() => {
      forget();
      // The users of an opening that failed have got its error.
      opening.opened.then((cluster) => cluster.close()).catch(() => undefined);
    }, LINGER_MS);
  };
  const hold = (): (() => void) => {
    opening.users += 1;
    clearTimeout(opening.timer);
    return release;
  };
  return [opening.opened, hold(), hold];
}
