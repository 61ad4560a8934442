import { useInsertionEffect, useRef } from 'react';

/** The value of the last committed render. Apps write their callbacks inline, so an effect must not depend on them. */
export function useLatest<T>(value: T): { readonly current: T } {
  const latest = useRef(value);
  useInsertionEffect(() => {
    latest.current = value;
  });
  return latest;
}
