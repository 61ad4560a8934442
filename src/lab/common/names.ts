const HUES = [215, 50, 305, 150, 15, 260, 95, 335, 180, 30];

/** Each name has its own hue, to tell tabs apart. The name always stands beside it. */
export function hueOf(name: string | null): number {
  if (name === null) return 220;
  let sum = 0;
  for (const letter of name.toUpperCase()) sum += Math.abs(letter.charCodeAt(0) - 65);
  return HUES[sum % HUES.length] ?? 220;
}

/** Grey for a tab without a name, so that it does not look like one that has this hue. */
export function chromaOf(name: string | null): number {
  return name === null ? 0.02 : 0.1;
}
