export const more = 'More';
export const flaky = 'Flaky';
export const duplicate = 'Duplicate';
export const reorder = 'Reorder';

/** The accessible name of a member's recovery button. */
export function remedy(action: string, name: string): string {
  return `${action} ${name}`;
}

export function healLink(action: string, one: string, other: string): string {
  return `${action} the link between ${one} and ${other}`;
}
