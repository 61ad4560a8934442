import type { PageCommand } from '../../common/action.ts';
import { RULE_PREFIX, TESTS } from '../../consistency/common/catalog.ts';
import { stateOf, type PageView } from '../../model/view.ts';

/** The commands that heal faults obstructing the running test, except those that the test injected. */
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

/** `heal`: heal all faults, and run the test. */
export type NextStep = 'run' | 'again' | 'heal' | 'open-tab' | 'cancel';

/** Chooses the action of the panel's main button. */
export function nextStepOf({ test, rules, nodes, status, isScripted }: PageView): NextStep {
  if (test?.report === null) return 'cancel';
  // Don't offer healing if the faults belong to a lesson or another tab's test, or the last test passed despite them.
  const mayStay =
    isScripted === true || (test?.report.passed === true && test.report.obstacles !== undefined);
  const hasFault = rules.length > 0 || nodes.some(({ state }) => state === 'paused' || state === 'stopped');
  if (hasFault && !mayStay) return 'heal';
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  const needed = TESTS.find(({ name }) => name === test?.name)?.voters ?? 0;
  if (voters.length < needed || voters.some(({ name }) => stateOf(nodes, name) === 'gone')) return 'open-tab';
  return test === null ? 'run' : 'again';
}
