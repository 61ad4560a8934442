import * as actions from '../../model/texts/actions.ts';
export { editRule } from './fault-form.ts';

export const allLinks = 'All links';
export const delay = 'Delay';
export const drop = 'Drop';
export const members = 'Crash or pause a member';
export const eachLink = 'Links and message counts';
export const edit = 'Edit';

export function milliseconds(amount: number): string {
  return `${amount} ms`;
}

export function percent(amount: number): string {
  return `${amount}%`;
}

export function healRule(id: string): string {
  return `${actions.heal}: rule ${id}`;
}
