/** A count with its noun, such as "1 seed" or "3 seeds". */
export function plural(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}
