export const search = 'Search what happened';
export const examples = 'Search what happened: a key, a term, “vote”';
export const found = 'Found';
export const nothing = 'Nothing that this page knows of.';

export function counted(count: number): string {
  return `${count} found`;
}
