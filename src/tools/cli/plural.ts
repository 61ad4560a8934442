/** A count with its noun, such as "1 seed" or "3 seeds". */
export function plural(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}
