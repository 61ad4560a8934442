// The part of translation.ts that runs in a translated page.

/** Recursively fills in the missing keys of a translated string table from the English one. */
export function withFallback(translated: unknown, english: unknown): unknown {
  if (!isTable(translated) || !isTable(english)) return translated === undefined ? english : translated;
  const keys = Object.keys({ ...english, ...translated });
  return Object.fromEntries(keys.map((key) => [key, withFallback(translated[key], english[key])]));
}

/** Whether the value is a nested string table. Lit templates are plain objects too, but count as single strings. */
function isTable(value: unknown): value is Record<string, unknown> {
  return value instanceof Object && value.constructor === Object && !('_$litType$' in value);
}
