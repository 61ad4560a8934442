import { useMemo, useState } from 'react';
import type { ClusterError } from '../../index.ts';

/**
 * The `forbidden` error that a guest has got for a channel or a presence. A host can end a guest's rights at any time, so
 * that error is state for the app to show. `keep` stores it, and throws any other error again.
 */
export function useRefusal(
  client: object,
  name: string,
): [refusal: ClusterError | null, keep: (error: unknown) => void] {
  const [kept, setKept] = useState<{ readonly by: unknown; readonly error: ClusterError }>();
  const keep = useMemo(() => {
    const by = (error: unknown): void => {
      if ((Object(error) as Partial<ClusterError>).code !== 'forbidden') throw error;
      // The first error stays, so that an effect which sends in each render does not loop.
      setKept((last) => (last?.by === by ? last : { by, error: error as ClusterError }));
    };
    return by;
  }, [client, name]);
  return [kept?.by === keep ? kept.error : null, keep];
}
