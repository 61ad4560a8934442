import { useInsertionEffect, useRef } from 'react';
import type { Schemas } from '../../index.ts';
import { seamOf } from './context.ts';

/** The schemas of each room's providers, in the order in which those have mounted. */
const rooms = new WeakMap<object, Map<object, Schemas>>();

/**
 * Gives a room the current schemas of its providers, because the room outlives a hot reload. If two providers name the
 * same prefix, the earlier one wins. Insertion effects run before any effect of the children can write.
 */
export function useSchemas(client: object | undefined, schemas: Schemas | undefined): void {
  const provider = useRef(null);
  useInsertionEffect(() => {
    if (client === undefined) return;
    return () => void rooms.get(client)?.delete(provider);
  }, [client]);
  useInsertionEffect(() => {
    if (client === undefined || schemas === undefined) return;
    const providers = rooms.get(client) ?? new Map<object, Schemas>();
    rooms.set(client, providers.set(provider, schemas));
    seamOf(client).replaceSchemas?.(
      [...providers.values()].reduce((earlier, next) => ({ ...next, ...earlier })),
    );
  }, [client, schemas]);
}
