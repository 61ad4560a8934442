import { useEffect, useMemo, useState } from 'react';
import type { ClusterError } from '../../index.ts';

/**
 * Keeps a guest's `forbidden` error for a channel or presence in React state. The error is shown instead of thrown,
 * because a host can revoke a guest's permissions at any time. `keep` stores a `forbidden` error, and rethrows any
 * other. The error is cleared when `isDenied` becomes false.
 */
export function useRefusal(
  client: object,
  name: string,
  isDenied: boolean,
): [refusal: ClusterError | null, keep: (error: unknown) => void] {
  const [kept, setKept] = useState<{ readonly by: unknown; readonly error: ClusterError }>();
  const keep = useMemo(() => {
    const by = (error: unknown): void => {
      if ((Object(error) as Partial<ClusterError>).code !== 'forbidden') throw error;
      // Keep the first error. Otherwise an effect that sends on every render would cause an endless render loop.
      setKept((last) => (last?.by === by ? last : { by, error: error as ClusterError }));
    };
    return by;
  }, [client, name]);
  useEffect(() => (isDenied ? () => setKept(undefined) : undefined), [isDenied]);
  return [kept?.by === keep ? kept.error : null, keep];
}
