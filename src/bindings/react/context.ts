import { createContext, useContext } from 'react';
import type { Cluster, Json, NoSchemas, Schemas } from '../../cluster/index.ts';

export const ClusterContext = createContext<unknown>(null);
export const ActionsContext = createContext<unknown>(null);

/** The cluster of the nearest provider. The type arguments describe its codec and schemas. */
export function useCluster<V = Json, S extends Schemas = NoSchemas>(): Cluster<V, S> {
  const cluster = useContext(ClusterContext);
  if (cluster === null) throw new Error('The hooks of tabraft/react need a ClusterProvider above them.');
  return cluster as Cluster<V, S>;
}
