import { html, type TemplateResult } from 'lit';
import type { FaultKind, LinkCounters } from '../model/api.ts';
import { formatCount, plural } from './format.ts';
import type { FaultEffect, FaultPart } from '../model/findings.ts';
import * as actions from './actions.ts';

// Active faults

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

// Fault form

export const addOrEdit = 'Add or edit a rule';
export const kind = 'Kind';
export const chance = 'Probability (%)';
export const atLeast = 'Min delay (ms)';
export const atMost = 'Max delay (ms)';
export const from = 'From (default: any member)';
export const to = 'To (default: any member)';
export const messages = 'Message types (default: all)';
export const add = 'Add rule';
export const change = 'Update rule';

export function editRule(id: string): string {
  return `Edit rule ${id}`;
}

/** Previews a rule's effect, given the description returned by `faultSentence()`. */
export function preview(rule: string): string {
  return `It will ${rule}.`;
}

// Faults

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

// Link matrix

export const noLinks = 'There are no links yet: open another tab.';
export const links = 'Links between members';
export const fromTo = 'from ↓ to →';

export const surplus = 'Deliveries can exceed sends, because a duplicated message arrives twice.';
export const countedApart =
  'The sender and receiver also report their counts at different times, and a node’s counts reset when ' +
  'it restarts or goes offline.';

/** `rules`: the ids of the rules that cause this `state`. */
export function link(from: string, to: string, state: string, rules: readonly string[]): string {
  return `${from} to ${to}: ${state}${rules.length === 0 ? '' : ` by ${rules.join(', ')}`}`;
}

/** Describes a link's state and message counts. `counters` is undefined if no tab has reported them. */
export function details(
  from: string,
  to: string,
  state: string,
  rules: readonly string[],
  counters: LinkCounters | undefined,
): TemplateResult {
  const counts = Object.entries(counters ?? {})
    .filter((entry): entry is [string, number] => typeof entry[1] === 'number')
    .filter(([what, count]) => count > 0 || what === 'sent' || what === 'delivered')
    .map(([what, count]) => `${formatCount(count)} ${what}`)
    .join(', ');
  const by = rules.length === 0 ? '' : ` (${rules.join(', ')})`;
  // Use one text node. Otherwise a longer number would cause a layout shift of the text after it.
  return html`<strong>${from} to ${to}</strong>${`: ${state}${by}. ${counts}.`}`;
}

// Presets

export const presets = 'Presets for the selected members';
export const breakNetwork = 'Break the network';
export const aimAt = 'Target';
export const more = 'More presets';
export const what = 'What the presets do';
export const needsMembers = 'too few members';
export const needsOtherChoice = 'select other members';

/** What each preset does, in a few words. A preset's only name is the one in `window.tabraft`. */
export const hints: Readonly<Record<string, string>> = {
  isolate: 'no way in or out',
  split: 'two groups',
  bridge: 'halves share a member',
  'one-way': 'loss in one direction',
  flaky: 'drops 20%',
  slow: 'up to 600 ms',
  'majorities-ring': 'majorities differ',
  swizzle: 'stalls in turn',
};
