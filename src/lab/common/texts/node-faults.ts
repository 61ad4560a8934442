export const node = 'Node';

/** The whole name of a button, for those who do not see where it stands. */
export function actOn(action: string, name: string): string {
  return `${action}: node ${name}`;
}
