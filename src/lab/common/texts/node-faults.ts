export const node = 'Node';

/** A button's full name, for screen readers. */
export function actOn(action: string, name: string): string {
  return `${action}: node ${name}`;
}
