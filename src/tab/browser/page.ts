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
    else if (suspendsHiddenPages()) listener('suspending');
  };
  document.addEventListener('visibilitychange', onVisibility, { signal });
  if (document.visibilityState === 'hidden') onVisibility();
  return () => listening.abort();
}

export function hasServiceWorker(): boolean {
  try {
    return navigator.serviceWorker.controller !== null;
  } catch {
    // Some private windows have no service workers, and access throws in a sandboxed frame.
    return false;
  }
}

/**
 * iOS suspends hidden pages without a `freeze` event. That cannot be feature-detected, so check the user agent. Desktop
 * Firefox and Safari lack `onfreeze` too.
 */
function suspendsHiddenPages(): boolean {
  if ('onfreeze' in document) return false;
  const { userAgent, maxTouchPoints } = navigator;
  // An iPad claims to be a Mac, but no Mac has a touch screen.
  return /iPhone|iPad/.test(userAgent) || (userAgent.includes('Macintosh') && maxTouchPoints > 1);
}
