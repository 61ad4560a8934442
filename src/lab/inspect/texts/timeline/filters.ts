export { events } from '../../../common/texts/views.ts';

export const members = 'Members';
export const heartbeats = 'Heartbeats';

export function filter(leftOut: number): string {
  return `Filter${leftOut === 0 ? '' : `, ${leftOut} hidden`}`;
}
