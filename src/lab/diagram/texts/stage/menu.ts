export const more = 'More';
export const lossy = 'Lossy';
export const duplicate = 'Duplicate';
export const reorder = 'Reorder';

/** The button that mends a member, for a screen reader. */
export function remedy(action: string, name: string): string {
  return `${action} ${name}`;
}

export function healLink(action: string, one: string, other: string): string {
  return `${action} the link between ${one} and ${other}`;
}
