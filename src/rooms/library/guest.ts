/** The entry point `tabraft/guest` (docs/guests.md). A guest runs no Raft node, and loads no worker. */

import { open } from './open/open-guest.ts';
import type { Guest, GuestOptions } from './api/guest-types.ts';
import type { Codec, Json, NoSchemas, Schemas } from './index.ts';

/**
 * Opens a cluster with a link from `invite`. Resolves immediately; use `ready` to wait for a member. Throws a
 * `TypeError` for invalid options, and a `ClusterError` if the link is not a guest link.
 *
 * Open views without waiting for `ready`. The first 16 watches and reads are then sent with the guest's first message,
 * which saves a round trip.
 *
 * A guest prefers a member in its own browser. When more members open, guests rebalance within about ten seconds. They
 * avoid noticeably slower members, and leave one whose round trip to the room is 500 ms longer than another's.
 *
 * If its member stops responding and the others have a majority, a guest starts to dial another member about a second
 * after its next call, or within four seconds if it only watches. That takes up to seven seconds in a fork or after
 * slow responses, and each further member tab on the silent device can add two seconds. A member releases its guests
 * when it closes, or about five seconds after it loses the majority (longer on a slow network).
 *
 * During a move, calls with the default timeout continue, presence disappears for about seven round trips, and channels
 * lose values. A guest also pauses for two to four seconds if it or its member switches networks.
 */
export function openGuest<S extends Schemas = NoSchemas>(
  options: GuestOptions<string, S> & { readonly codec?: undefined },
): Promise<Guest<string, S>>;
export function openGuest<S extends Schemas = NoSchemas>(
  options: GuestOptions<Uint8Array, S> & { readonly codec: 'bytes' },
): Promise<Guest<Uint8Array, S>>;
export function openGuest<V = Json, S extends Schemas = NoSchemas>(
  options: GuestOptions<V, S> & { readonly codec: 'json' | Codec<V> },
): Promise<Guest<V, S>>;
export async function openGuest(options: unknown): Promise<unknown> {
  return open(options);
}

export type { Advice } from './status/advice.ts';
export { ClusterError } from '../../tab/api/cluster-error.ts';
export { isGuestLink } from './api/guest-link.ts';
export { redactLinks } from './api/link-text.ts';
export { takeLink } from './api/taken-link.ts';
export type * from './api/guest-types.ts';
