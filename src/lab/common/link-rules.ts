import { PRESETS, type PresetName } from '../../instruments/proxy/presets.ts';
import type { FaultRule } from '../model/api.ts';
import type { Action } from './action.ts';

/** Fault rules that have not yet been given an id or assigned to a link. */
export type LinkEffects = readonly Omit<FaultRule, 'id'>[];

/** Returns a preset's rules. Throws if the preset requires member names. */
export function effectsOfPreset(name: PresetName): LinkEffects {
  const rules = PRESETS.find((preset) => preset.name === name)?.rules({ names: [], members: [] });
  if (!Array.isArray(rules)) throw new Error(`The preset ${name} needs names.`);
  return rules;
}

/** The id of the user's first rule on one direction of a link. Other rules on it use this id plus their kind. */
export function linkRuleId(from: string, to: string): string {
  return `link:${from}>${to}`;
}

/** Returns the actions that replace the fault on one direction of a link. Empty `effects` clear the fault. */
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
