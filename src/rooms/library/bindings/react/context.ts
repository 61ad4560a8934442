import { createContext, useContext } from 'react';
import { SEAM, type CommonSeam } from '../../binding.ts';
import type { Guest } from '../../guest.ts';
import type { Cluster, Json, NoSchemas, Schemas } from '../../index.ts';

/**
 * The kind of client that a provider holds: `member` for `tabraft/react`, and `any` (a member or a guest) for
 * `tabraft/guest/react`.
 */
export type ClientKind = 'member' | 'any';

/** The cluster or guest that a provider passes to its children. */
export type Client<V = Json, S extends Schemas = NoSchemas, K extends ClientKind = 'any'> = {
  member: Cluster<V, S>;
  any: Cluster<V, S> | Guest<V, S>;
}[K];

export const ClusterContext = createContext<unknown>(null);
export const ActionsContext = createContext<unknown>(null);

/** The cluster or the guest of the nearest provider. The type arguments describe its codec and schemas. */
export function useClient<V = Json, S extends Schemas = NoSchemas>(): Client<V, S> {
  const client = useContext(ClusterContext);
  if (client === null) throw new Error('The hooks of tabraft/react need a ClusterProvider above them.');
  return client as Client<V, S>;
}

/** The cluster of the nearest provider. Throws if the provider has a guest. */
export function useCluster<V = Json, S extends Schemas = NoSchemas>(): Cluster<V, S> {
  const client = useClient<V, S>();
  if (isGuest(client))
    throw new Error(
      'useCluster is for members, and this page is a guest. Use useClient, and write with actions.',
    );
  return client;
}

/** Returns the client's internal interface, or an empty object if the client is a mock from an app's test. */
export function seamOf(client: object): Partial<CommonSeam> {
  return (client as { readonly [SEAM]?: CommonSeam })[SEAM] ?? {};
}

/** Whether the client is a guest. This tolerates a test mock without a `status`. */
export function isGuest(client: object): client is Pick<Guest, 'status' | 'ready'> {
  return 'invitation' in Object((client as Partial<Guest>).status);
}
