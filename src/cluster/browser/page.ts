import type { HintStorage, PageEvent } from '../supervisor/platform.ts';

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

/** Web Storage may be blocked or full, and the app may clear it. So the page keeps a copy of its own hints. */
export function hintStorage(open: () => Storage): HintStorage {
  const own = new Map<string, string>();
  const attempt = <T>(use: (storage: Storage) => T): T | null => {
    try {
      return use(open());
    } catch {
      return null;
    }
  };
  return {
    getItem: (key) => attempt((storage) => storage.getItem(key)) ?? own.get(key) ?? null,
    setItem(key, value) {
      own.set(key, value);
      attempt((storage) => storage.setItem(key, value));
    },
    removeItem(key) {
      own.delete(key);
      attempt((storage) => storage.removeItem(key));
    },
  };
}
