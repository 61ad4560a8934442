/** Null: the text is not a URL. Browsers have had `URL.canParse` only since late 2023. */
export function parseUrl(text: string, base?: string): URL | null {
  try {
    return new URL(text, base);
  } catch {
    return null;
  }
}
