import type { FaultRule } from './api.ts';

/** The id suffix of a rule that its tab will clear shortly. If that tab closes first, the others clear the rule. */
export const TRANSIENT = ':transient';

/** The ids of the preset `swizzle` are public, so they cannot have the suffix. */
const OF_SWIZZLE = /^swizzle:.+:(?:in|out)$/;

export function isTransient(id: string): boolean {
  return id.endsWith(TRANSIENT) || OF_SWIZZLE.test(id);
}

/** Cuts a member off. The ids differ from those of the preset `isolate`, whose rules stay until a person clears them. */
export function transientIsolation(name: string): FaultRule[] {
  return [
    { id: `isolate:${name}:out${TRANSIENT}`, kind: 'drop', from: name },
    { id: `isolate:${name}:in${TRANSIENT}`, kind: 'drop', to: name },
  ];
}
