/** Parses a URL, or returns null if it is invalid. Avoids `URL.canParse`, which browsers lacked until late 2023. */
export function parseUrl(text: string, base?: string): URL | null {
  try {
    return new URL(text, base);
  } catch {
    return null;
  }
}
