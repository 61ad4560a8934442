import type { PageEvent } from '../supervisor/platform.ts';

export function onPageEvent(listener: (event: PageEvent) => void): () => void {
  const listening = new AbortController();
  const { signal } = listening;
  addEventListener('pagehide', () => listener('departing'), { signal });
  addEventListener('pageshow', ({ persisted }) => persisted && listener('restored'), { signal });
  document.addEventListener('freeze', () => listener('departing'), { signal });
  document.addEventListener('resume', () => listener('resumed'), { signal });
  const onVisibility = (): void => {
    if (document.visibilityState === 'visible') listener('visible');
  };
  document.addEventListener('visibilitychange', onVisibility, { signal });
  return () => listening.abort();
}
