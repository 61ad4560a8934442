import type { PageCommand } from '../../common/action.ts';
import { RULE_PREFIX } from '../../consistency/tests/catalog.ts';
import type { PageView } from '../../view.ts';

/** The commands that heal the obstacles of the running test, and leave its own faults alone. */
export function healingOf({ rules, test }: Pick<PageView, 'rules' | 'test'>): PageCommand[] {
  const commands: PageCommand[] = [];
  for (const { id } of rules) if (!id.startsWith(RULE_PREFIX)) commands.push({ kind: 'clear-rule', id });
  for (const { kind, member } of test?.obstacles ?? []) {
    if (member === null) continue;
    if (kind === 'pause') commands.push({ kind: 'resume', name: member });
    if (kind === 'crash') commands.push({ kind: 'restart', name: member });
  }
  return commands;
}

export function hasFault({ rules, nodes }: Pick<PageView, 'rules' | 'nodes'>): boolean {
  return rules.length > 0 || nodes.some(({ state }) => state === 'paused' || state === 'stopped');
}
