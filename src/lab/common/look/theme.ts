import { STORAGE_KEYS } from '../../../base/storage-keys.ts';

/** The page's themes. `system` follows the system at any time. */
export const THEMES = ['system', 'light', 'dark'] as const;
export type Theme = (typeof THEMES)[number];

/** The key in this browser's storage, for all tabs of this address. public/theme.js reads it too. */
export const THEME_KEY = STORAGE_KEYS.labTheme.key();

/** The theme that was chosen last. */
export function rememberedTheme(): Theme {
  try {
    return parse(localStorage.getItem(THEME_KEY));
  } catch {
    return 'system'; // the browser stores nothing for this page
  }
}

/** Applies a theme and stores it. If the browser cannot store it, the theme lasts until the page is closed. */
export function chooseTheme(theme: Theme): void {
  applyTheme(theme);
  try {
    if (theme === 'system') localStorage.removeItem(THEME_KEY);
    else localStorage.setItem(THEME_KEY, theme);
  } catch {
    // Without storage, the person chooses again next time.
  }
}

/** The colours follow `color-scheme` (theme.css), and the browser's own bars `theme-color` (index.html). */
export function applyTheme(theme: Theme): void {
  const { dataset } = document.documentElement;
  if (theme === 'system') delete dataset['theme'];
  else dataset['theme'] = theme;
  for (const meta of document.querySelectorAll<HTMLMetaElement>('meta[name="theme-color"]')) {
    const own = meta.dataset['theme'];
    meta.media = theme === 'system' ? `(prefers-color-scheme: ${own})` : own === theme ? 'all' : 'not all';
  }
}

/** Calls back once other colours are in force, whoever has changed them. Returns a function that ends this. */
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

/** Calls back when a theme is chosen in another tab. Returns a function that ends this. */
export function onThemeChosenElsewhere(callback: (theme: Theme) => void): () => void {
  const listener = ({ key, newValue }: StorageEvent): void => {
    // Null: the whole storage was cleared.
    if (key === THEME_KEY || key === null) callback(parse(newValue));
  };
  addEventListener('storage', listener);
  return () => removeEventListener('storage', listener);
}

function parse(text: string | null): Theme {
  return THEMES.find((theme) => theme === text) ?? 'system';
}
