/** The entry point `tabraft/guest` (docs/guests.md). A guest runs no Raft node, and loads no worker. */

import { open } from './open/open-guest.ts';
import type { Guest, GuestOptions } from './api/guest-types.ts';
import type { Codec, Json, NoSchemas, Schemas } from './index.ts';

/**
 * Opens a cluster with a link from `invite`. Resolves immediately; use `ready` to wait for a member. Throws a
 * `TypeError` for invalid options, and a `ClusterError` if the link is not a guest link.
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
export { ClusterError } from '../tab/api/cluster-error.ts';
export { isGuestLink } from './api/guest-link.ts';
export { redactLinks } from './api/link-text.ts';
export { takeLink } from './api/taken-link.ts';
export type * from './api/guest-types.ts';
