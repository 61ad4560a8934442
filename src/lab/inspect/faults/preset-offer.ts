import type { FaultRule } from '../../model/api.ts';
import type { Preset } from '../../../instruments/proxy/presets.ts';
import { TRANSIENT } from '../../model/transient-rules.ts';
import type { PageView } from '../../model/view.ts';

/** The action that clicking a preset performs. */
export type PresetOffer =
  | { readonly kind: 'set'; readonly names: readonly string[]; readonly rules: readonly FaultRule[] }
  | { readonly kind: 'heal'; readonly rules: readonly FaultRule[] }
  | { readonly kind: 'impossible' };

/** Determines what clicking the preset does. `chosen` lists the members that the user has selected. */
export function offerOf(
  preset: Preset,
  { nodes, rules }: Pick<PageView, 'nodes' | 'rules'>,
  chosen: readonly string[],
): PresetOffer {
  const on = rules.filter(({ id }) => id.startsWith(`${preset.name}:`) && !id.endsWith(TRANSIENT));
  if (chosen.length === 0 && on.length > 0) return { kind: 'heal', rules: on };
  const names = chosen.length === 0 ? defaultNames(preset, nodes) : chosen;
  const planned = preset.rules({ names, members: nodes.map(({ name }) => name) });
  if (typeof planned === 'string') return { kind: 'impossible' };
  const same = on.filter((rule) => planned.some(({ id }) => id === rule.id));
  return same.length === planned.length
    ? { kind: 'heal', rules: same }
    : { kind: 'set', names, rules: planned };
}

/** Picks a preset's default targets from the running members, so that the fault has a visible effect. */
function defaultNames(preset: Preset, nodes: PageView['nodes']): string[] {
  const running = nodes.filter(({ state }) => state === 'running').map(({ name }) => name);
  switch (preset.name) {
    case 'isolate':
      return running.slice(-1);
    case 'split':
      return running.slice(0, Math.floor(running.length / 2));
    default:
      return preset.needsName === true ? running.slice(0, 1) : [];
  }
}
