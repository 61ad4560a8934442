import type { Phases, Tagged } from '../../../node/contract.ts';

export const phases = 'latest operation';
export const deleted = 'deleted';
/** The replica has more registers than it reports. */
export const notKnown = '?';

export function tag({ counter, writer }: Tagged): string {
  return `${counter}·${writer}`;
}

/** Shown next to a value. */
export function namedTag(tagged: Tagged): string {
  return `tag ${tag(tagged)}`;
}

export function register(held: Tagged & { readonly key: string }): string {
  return `${held.key} is ${held.value ?? deleted}, with tag ${tag(held)}`;
}

/** `isLong`: there is room for the operation's kind and key. */
export function firstPhase({ kind, key, queried }: Phases, isLong: boolean): string {
  return `1 query${isLong ? ` (${kind} ${key})` : ''}: ${answers(queried)}`;
}

export function secondPhase({ storing, stored, outcome }: Phases, isLong: boolean): string {
  const end = outcome === null || !isLong ? '' : ` → ${outcome}`;
  if (storing !== null) return `2 store ${tag(storing)}: ${answers(stored)}${end}`;
  return `2 store: ${outcome === null ? 'pending' : outcome === 'ok' ? 'not needed' : 'not started'}${end}`;
}

function answers(replicas: readonly string[]): string {
  return replicas.length === 0 ? 'waiting' : replicas.join(' ');
}
