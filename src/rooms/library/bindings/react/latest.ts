import { useInsertionEffect, useRef } from 'react';

/**
 * Returns a ref to the value from the last committed render. Effects use it to call an app's inline callback without
 * rerunning on every render.
 */
export function useLatest<T>(value: T): { readonly current: T } {
  const latest = useRef(value);
  useInsertionEffect(() => {
    latest.current = value;
  });
  return latest;
}
