export const cut = 'Cut';
export const slow = 'Slow';
export const hold = 'Hold';

export function actOn(one: string, other: string): string {
  return `Actions for the link between ${one} and ${other}`;
}
