import { PRESETS, type PresetName } from '../../instruments/proxy/presets.ts';
import type { FaultRule } from '../model/api.ts';
import type { Action } from './action.ts';

/** What a fault does to messages, regardless of the link. */
export type LinkEffects = readonly Omit<FaultRule, 'id'>[];

/** The effects of a preset that applies to all links if it is given no names. */
export function effectsOfPreset(name: PresetName): LinkEffects {
  const rules = PRESETS.find((preset) => preset.name === name)?.rules({ names: [], members: [] });
  if (!Array.isArray(rules)) throw new Error(`The preset ${name} needs names.`);
  return rules;
}

/** The id of the first rule that the user has set on one direction of a link. Further rules append their kind. */
export function linkRuleId(from: string, to: string): string {
  return `link:${from}>${to}`;
}

/** The actions that replace the fault set on one direction of a link. Without `effects`, they clear it. */
export function setLinkFault(
  active: readonly FaultRule[],
  from: string,
  to: string,
  effects: LinkEffects,
): Action[] {
  const base = linkRuleId(from, to);
  const rules = effects.map((effect, at) => ({
    ...effect,
    id: at === 0 ? base : `${base}:${effect.kind}`,
    from,
    to,
  }));
  const obsolete = active.filter(
    ({ id }) => (id === base || id.startsWith(`${base}:`)) && !rules.some((rule) => rule.id === id),
  );
  return [
    ...rules.map((rule): Action => ({ kind: 'set-rule', rule })),
    ...obsolete.map(({ id }): Action => ({ kind: 'clear-rule', id })),
  ];
}
