// Roles, algorithms and faults. The first paint loads this file.

import type { Role } from '../model/api.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';

// Roles

/** Shown instead of `candidate` during the pre-vote phase. */
export const preVote = 'Pre-vote';

export const roles: Readonly<Record<Role, string>> = {
  follower: 'Follower',
  candidate: 'Candidate',
  leader: 'Leader',
  learner: 'Learner',
  observer: 'Observer',
  joining: 'Joining',
  stopped: 'Stopped',
};

/** The names of the algorithms. */

export const raft = 'Raft';
export const abd = 'ABD';
export const custom = 'Yours';

// Fault notices

const STATES = {
  running: 'is running again',
  paused: 'was paused',
  stopped: 'crashed',
  asleep: 'went to sleep',
  gone: 'went offline',
};

export function became(name: string, state: keyof typeof STATES): string {
  return `${name} ${STATES[state]}.`;
}

export function restarted(name: string): string {
  return `${name} restarted.`;
}

/** The names of faults other than presets, keyed by rule id prefix. */
export const sources: Readonly<Record<string, string>> = {
  hold: 'held',
  link: 'faulty link',
  'all-links': 'fault on all links',
  'split-vote': 'split vote',
  lesson: 'lesson fault',
  story: 'story fault',
  test: 'test fault',
};

export function rule(id: string): string {
  return `rule “${id}”`;
}

export function fault(name: string, rules: readonly string[]): string {
  return `${name} (${rules.join('; ')})`;
}

export function began(faults: readonly string[]): string {
  return `Fault injected: ${faults.join('; ')}.`;
}

export function ended(faults: readonly string[]): string {
  return `Fault healed: ${faults.join('; ')}.`;
}

// Fault rule

const BY: Partial<Record<FaultRule['kind'], string>> = { duplicate: 'after' };

/** A rule as a sentence: "delay appendRequest from A to B by 50–200 ms, 30% of the time". */
export function faultSentence({ kind, from, to, messages, probability, delayMs }: FaultRule): string {
  const parts = [
    kind,
    messages === undefined ? 'everything' : join(messages, 'and'),
    ...(from === undefined ? [] : [`from ${join(from, 'or')}`]),
    ...(to === undefined ? [] : [`to ${join(to, 'or')}`]),
    ...(delayMs === undefined ? [] : [`${BY[kind] ?? 'by'} ${delayMs[0]}–${delayMs[1]} ms`]),
  ];
  const text = parts.join(' ');
  return probability === undefined ? text : `${text}, ${formatPercent(probability)} of the time`;
}

function join(words: string | readonly string[], conjunction: string): string {
  if (typeof words === 'string') return words;
  const last = words.at(-1) ?? '';
  return words.length < 2 ? last : `${words.slice(0, -1).join(', ')} ${conjunction} ${last}`;
}

function formatPercent(probability: number): string {
  return `${Number((probability * 100).toFixed(1))}%`;
}
