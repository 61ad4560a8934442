import { PRESETS } from '../../instruments/proxy/presets.ts';
import * as text from './texts/fault-notices.ts';

const NAMES = new Map([...PRESETS.map(({ name }) => [name, name] as const), ...Object.entries(text.sources)]);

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
