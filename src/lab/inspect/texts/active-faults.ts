import type { FaultKind } from '../../model/api.ts';
import { formatCount, plural } from '../../model/texts/format.ts';
import type { FaultEffect, FaultPart } from '../common/findings.ts';

export const healAll = 'Heal all';
export const healAllFaults = 'Heal all faults';
export const invitation = 'Choose a preset to inject a network fault.';
export const ofLesson = 'in a lesson';
export const downDetail = 'It recovers from disk when restarted.';
export const pausedDetail = 'It keeps its state but does not respond.';

const LIST = new Intl.ListFormat('en-GB');
const PERCENT = new Intl.NumberFormat('en', { maximumSignificantDigits: 4 });
const DONE: Record<FaultKind, string> = {
  drop: 'dropped',
  delay: 'delayed',
  hold: 'held',
  duplicate: 'duplicated',
  reorder: 'reordered',
};

export function faultsOn(count: number): string {
  if (count === 0) return 'No active faults';
  return count === 1 ? 'One active fault' : `${formatCount(count)} active faults`;
}

export function isDown(name: string): string {
  return `${name} has crashed`;
}

export function isPaused(name: string): string {
  return `${name} is paused`;
}

export function unheard(names: readonly string[]): string {
  return `${subject(names)} offline: closed, asleep or unreachable.`;
}

/** A button's accessible name. */
export function remedyFor(action: string, fault: string): string {
  return `${action}: ${fault}`;
}

export function counted(counts: readonly { kind: FaultKind; count: number }[]): string {
  const parts = counts.map(
    ({ kind, count }, at) => `${at === 0 ? plural(count, 'message') : formatCount(count)} ${DONE[kind]}`,
  );
  return `${parts.join(', ')} on these links`;
}

export function networkFault(parts: readonly FaultPart[]): string {
  return parts.map((part) => (part.effects.some(dropsAll) ? cut(part) : disturbed(part))).join('. ');
}

function dropsAll({ kind, messages, probability }: FaultEffect): boolean {
  return kind === 'drop' && messages === undefined && probability === 1;
}

function cut({ from, to, isMutual }: FaultPart): string {
  if (from.length > 0 && to.length > 0)
    return isMutual
      ? `${subject(from)} cut off from ${LIST.format(to)}`
      : `${LIST.format(to)} cannot receive from ${LIST.format(from)}`;
  if (isMutual) return `${subject([...from, ...to])} cut off`;
  if (from.length > 0) return `${LIST.format(from)} cannot send messages`;
  return to.length > 0 ? `${LIST.format(to)} cannot receive messages` : 'All links are cut';
}

function disturbed(part: FaultPart): string {
  return `${route(part)}: ${part.effects.map(effect).join(', ')}`;
}

function route({ from, to, isMutual }: FaultPart): string {
  if (from.length > 0 && to.length > 0)
    return `Messages from ${LIST.format(from)} to ${LIST.format(to)}${isMutual ? ' and back' : ''}`;
  if (isMutual) return `Messages to and from ${LIST.format([...from, ...to])}`;
  if (from.length > 0) return `Messages from ${LIST.format(from)}`;
  return to.length > 0 ? `Messages to ${LIST.format(to)}` : 'All messages';
}

function effect({ kind, messages, probability, delayMs }: FaultEffect): string {
  const share = probability === 1 ? '' : `${PERCENT.format(100 * probability)}% `;
  const time =
    kind === 'delay' && delayMs !== undefined ? ` by ${[...new Set(delayMs)].join('–')}\u00a0ms` : '';
  const types = messages === undefined ? '' : ` (only ${LIST.format(messages)})`;
  return share + DONE[kind] + time + types;
}

function subject(names: readonly string[]): string {
  return `${LIST.format(names)} ${names.length === 1 ? 'is' : 'are'}`;
}
