import type { PageCommand } from '../../common/action.ts';
import { capitalized, plural } from '../../model/texts/format.ts';

export const waitingToReload = 'Waiting for pending operations before reloading…';

export function groupsFormed(count: number): string {
  return `${plural(count, 'group')} formed.`;
}

export function noClass(reason: string): string {
  return `Could not open a class: ${reason}`;
}

export function noStory(reason: string): string {
  return `Could not explain the outcome: ${reason}`;
}

export function noTest(name: string, reason: string): string {
  return `Could not run ${name}: ${reason}`;
}

export function running(command: PageCommand): string {
  return `${nameOf(command)}…`;
}

export function failed(command: PageCommand, reason: string): string {
  return `${nameOf(command)}: ${reason}`;
}

/** Display names for commands whose `kind` is not suitable as one. */
const NAMES: Readonly<Partial<Record<PageCommand['kind'], string>>> = {
  lead: 'make leader',
  promote: 'make voter',
  'clear-all-rules': 'heal',
  'clear-rule': 'heal',
};

function nameOf(command: PageCommand): string {
  if (command.kind === 'preset') return [capitalized(command.preset), ...command.names].join(' ');
  const verb = capitalized(NAMES[command.kind] ?? command.kind.replaceAll('-', ' '));
  return 'name' in command ? `${verb} ${command.name ?? 'this node'}` : verb;
}
