import { useEffect } from 'react';

/** A write that is still pending may be lost with its page. */
export function useAskBeforeLeaving(isSaving: boolean) {
  useEffect(() => {
    if (!isSaving) return;
    const ask = (event: Event) => event.preventDefault();
    addEventListener('beforeunload', ask);
    return () => removeEventListener('beforeunload', ask);
  }, [isSaving]);
}
