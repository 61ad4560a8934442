import type { FaultRule, LinkCounters } from '../../model/api.ts';
import { linkState } from '../../../instruments/proxy/rules.ts';
import { FAULTS } from '../../../shared/config/fault-rule.ts';
import { TRANSIENT } from '../../model/script-rules.ts';
import type { FaultEffect, FaultPart } from '../../model/findings.ts';

/** The rules that one action has set, such as both directions of an isolation. */
export interface NetworkFault {
  readonly id: string;
  readonly rules: readonly FaultRule[];
  readonly parts: readonly FaultPart[];
}

/** Groups rules by id, but describes them by content, because the user can edit or clear any single rule. */
export function networkFaults(all: readonly FaultRule[]): NetworkFault[] {
  return [...groupBy(all, faultIdOf)].map(([id, rules]) => ({ id, rules, parts: partsOf(rules) }));
}

function faultIdOf({ id }: FaultRule): string {
  const link = /^link:(.+)>([^:]+)/.exec(id);
  if (link !== null) return `link:${link.slice(1).sort().join('+')}`;
  return id
    .replace(new RegExp(`:(?:in|out|there|back)(?=${TRANSIENT}$|$)`), '')
    .replace(/^flaky:\w+:/, 'flaky:')
    .replace(/^(majorities-ring|swizzle):.+/, '$1');
}

function partsOf(rules: readonly FaultRule[]): FaultPart[] {
  const directions = [...groupBy(rules, ({ from, to }) => JSON.stringify([side(from), side(to)])).values()];
  const parts = new Map<string, FaultPart>();
  for (const direction of directions) {
    const from = side(direction[0].from);
    const to = side(direction[0].to);
    const effects = direction.map(effectOf);
    const oppositeKey = JSON.stringify([to, from, effects]);
    const opposite = parts.get(oppositeKey);
    if (opposite === undefined)
      parts.set(JSON.stringify([from, to, effects]), { from, to, isMutual: false, effects });
    else parts.set(oppositeKey, { ...opposite, isMutual: true });
  }
  return [...parts.values()];
}

function side(names: FaultRule['from']): string[] {
  return [names ?? []].flat();
}

function effectOf({ kind, messages, probability = 1, delayMs }: FaultRule): FaultEffect {
  return { kind, messages, probability, delayMs };
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, [T, ...T[]]> {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}

/** Message counts on a fault's links, by fault kind. They include messages affected by earlier faults. */
export function countsOf(
  { rules }: NetworkFault,
  links: readonly LinkCounters[],
): { kind: FaultRule['kind']; count: number }[] {
  const own = links.filter(({ from, to }) => linkState(rules, from, to).state !== 'open');
  const kinds = new Set(rules.map(({ kind }) => kind));
  return [...kinds].map((kind) => ({
    kind,
    count: own.reduce((sum, link) => sum + link[FAULTS[kind].counter], 0),
  }));
}
