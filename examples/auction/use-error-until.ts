import { useEffect, useState } from 'react';

/** Returns `error` until `canRetry` next becomes true, because the error's cause has ended by then. */
export function useErrorUntil(error: Error | null, canRetry: boolean): Error | null {
  const [outdated, setOutdated] = useState<Error | null>(null);
  useEffect(() => {
    if (canRetry) setOutdated(error);
  }, [canRetry]);
  return error === outdated ? null : error;
}
