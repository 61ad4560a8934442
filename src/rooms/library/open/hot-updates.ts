import type { Guest } from '../api/guest-types.ts';
import type { Cluster } from '../api/types.ts';

/** The page's number of hot updates. Only the Vite plugin sets this global, and only in `vite dev`. */
const HOT_UPDATES = Symbol.for('tabraft/hot-updates');

type Client = Pick<Guest, 'status'> | Pick<Cluster, 'status' | 'invitation'>;

interface Opening {
  readonly app: string;
  readonly secret: string | null;
  readonly hotUpdates: number;
  /** Null while the room is opening. */
  client: Client | null;
}

const openings = new Set<Opening>();

/**
 * Calls `open`, unless the page still has this room open from before a hot update. The replaced code would then keep
 * running in a second member or guest, so this reloads the page and never resolves. Closing the earlier one would not
 * be enough, because modules that were not replaced may still use it.
 *
 * `secret` is the secret of a room or the token of a guest link. Null stands for the browser's last room.
 */
export function openOrReload<C extends Client>(
  app: string,
  secret: string | null,
  open: () => Promise<C>,
): Promise<C> {
  const hotUpdates = Reflect.get(globalThis, HOT_UPDATES) as number | undefined;
  if (hotUpdates === undefined) return open();
  for (const earlier of openings) {
    if (earlier.client?.status.phase === 'closed') {
      openings.delete(earlier);
    } else if (earlier.app === app && earlier.hotUpdates < hotUpdates && hasSecret(earlier, secret)) {
      location.reload();
      return new Promise(() => undefined);
    }
  }
  const opening: Opening = { app, secret, hotUpdates, client: null };
  const opened = open();
  openings.add(opening);
  opened.then(
    (client) => (opening.client = client),
    () => openings.delete(opening),
  );
  return opened;
}

/** Whether the opening asked for this secret, or has reached that room in another way. */
function hasSecret({ secret: asked, client }: Opening, secret: string | null): boolean {
  if (asked === secret) return true;
  return secret !== null && client !== null && 'invitation' in client && client.invitation.endsWith(secret);
}
