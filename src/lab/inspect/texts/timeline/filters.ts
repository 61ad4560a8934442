export const events = 'Events';
export const members = 'Members';
export const heartbeats = 'Heartbeats';

export function filter(leftOut: number): string {
  return `Filter${leftOut === 0 ? '' : `, ${leftOut} hidden`}`;
}
