import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';

/** The page's themes. `system` tracks the operating system's setting. */
export const THEMES = ['system', 'light', 'dark'] as const;
export type Theme = (typeof THEMES)[number];

/** The `localStorage` key, shared by all tabs of this origin. public/theme.js reads it too. */
export const THEME_KEY = STORAGE_KEYS.labTheme.key();

/** The theme that was chosen last. */
export function rememberedTheme(): Theme {
  try {
    return parse(localStorage.getItem(THEME_KEY));
  } catch {
    return 'system'; // storage is unavailable
  }
}

/** Applies a theme and stores it. If the browser cannot store it, the theme lasts until the page is closed. */
export function chooseTheme(theme: Theme): void {
  applyTheme(theme);
  try {
    if (theme === 'system') localStorage.removeItem(THEME_KEY);
    else localStorage.setItem(THEME_KEY, theme);
  } catch {
    // Storage is unavailable, so the choice is not saved.
  }
}

/** Page colours follow `color-scheme` (theme.css), and the browser's toolbars follow `theme-color` (index.html). */
export function applyTheme(theme: Theme): void {
  const { dataset } = document.documentElement;
  if (theme === 'system') delete dataset['theme'];
  else dataset['theme'] = theme;
  for (const meta of document.querySelectorAll<HTMLMetaElement>('meta[name="theme-color"]')) {
    const own = meta.dataset['theme'];
    meta.media = theme === 'system' ? `(prefers-color-scheme: ${own})` : own === theme ? 'all' : 'not all';
  }
}

/** Calls `callback` when the user or the system changes the theme. Returns an unsubscribe function. */
export function onThemeInForce(callback: () => void): () => void {
  const ofSystem = matchMedia('(prefers-color-scheme: dark)');
  const chosen = new MutationObserver(callback);
  ofSystem.addEventListener('change', callback);
  chosen.observe(document.documentElement, { attributes: true, attributeFilter: ['data-theme'] });
  return () => {
    ofSystem.removeEventListener('change', callback);
    chosen.disconnect();
  };
}

/** Calls `callback` when a theme is chosen in another tab. Returns an unsubscribe function. */
export function onThemeChosenElsewhere(callback: (theme: Theme) => void): () => void {
  const listener = ({ key, newValue }: StorageEvent): void => {
    // `key` is null if the whole storage was cleared.
    if (key === THEME_KEY || key === null) callback(parse(newValue));
  };
  addEventListener('storage', listener);
  return () => removeEventListener('storage', listener);
}

function parse(text: string | null): Theme {
  return THEMES.find((theme) => theme === text) ?? 'system';
}
