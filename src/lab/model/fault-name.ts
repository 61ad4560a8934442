import type { PresetName } from '../../instruments/proxy/presets.ts';
import * as text from '../texts/model.ts';

/** Listed again, so that the first download need not include the presets' code. The compiler checks the list. */
const PRESETS: { readonly [Name in PresetName]: Name } = {
  isolate: 'isolate',
  split: 'split',
  'majorities-ring': 'majorities-ring',
  bridge: 'bridge',
  'one-way': 'one-way',
  flaky: 'flaky',
  slow: 'slow',
  swizzle: 'swizzle',
};

const NAMES = new Map(Object.entries({ ...PRESETS, ...text.sources }));

/**
 * Derives a fault's name from a rule id, which is all that a trace records. Tests prefix preset ids with `test:`. A
 * user's own rule is named after its id.
 */
export function faultName(id: string): string {
  const [source = '', detail] = id.split(':');
  if (detail === undefined) return text.rule(id);
  const preset = source === 'test' ? NAMES.get(detail) : undefined;
  return preset ?? NAMES.get(source) ?? text.rule(id);
}
