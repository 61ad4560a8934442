import * as actions from '../../common/texts/actions.ts';
import { plural } from '../../common/texts/format.ts';
export { editRule } from './fault-form.ts';

export const undisturbed = 'Messages pass undisturbed. A rule set in one tab holds in all of them.';
export const edit = 'Edit';

export function active(rules: number): string {
  return rules === 0 ? 'none active' : `${plural(rules, 'rule')} active`;
}

export function healRule(id: string): string {
  return `${actions.heal}: rule ${id}`;
}
