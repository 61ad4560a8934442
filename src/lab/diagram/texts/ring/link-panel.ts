export const cut = 'Cut';
export const slow = 'Slow';
export const hold = 'Hold back';

export function actOn(one: string, other: string): string {
  return `Act on the link between ${one} and ${other}`;
}
