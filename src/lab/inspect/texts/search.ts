export const search = 'Search events';
export const examples = 'Search events by key, term or text';
export const found = 'Search results';
export const nothing = 'No matching events.';

export function counted(count: number): string {
  return `${count} found`;
}
