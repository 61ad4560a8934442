import { memberName } from '../../core/raft/configuration.ts';
import type { FaultRule } from './fault-rule.ts';
import type { NodeConfig } from './node-config.ts';

interface Configured extends Pick<NodeConfig, 'servers'> {
  readonly proxy: { readonly rules: readonly FaultRule[] };
}

/** A name that a configured fault rule uses, but that is not in `servers`. */
export interface UnlistedMember {
  readonly path: string;
  readonly name: string;
  /** How many members must have joined for one to get this name, or null if none ever does. */
  readonly joins: number | null;
}

const LETTERS = 26;

export function unlistedMembers({ servers, proxy }: Configured): UnlistedMember[] {
  const names = servers.map(({ name }) => name);
  return proxy.rules.flatMap((rule, index) =>
    (['from', 'to'] as const).flatMap((end) =>
      [rule[end] ?? []]
        .flat()
        .filter((name) => !names.includes(name))
        .map((name) => ({ path: `proxy.rules.${index}.${end}`, name, joins: joinsUntil(name, names) })),
    ),
  );
}

/** Members after the configured ones get the unused letters, and then their number, as in N27. */
function joinsUntil(name: string, configured: readonly string[]): number | null {
  const candidates = /^N[1-9]\d*$/.test(name)
    ? [Number(name.slice(1))]
    : Array.from({ length: configured.length + LETTERS }, (_, ordinal) => ordinal + 1);
  return candidates.find((count) => memberName(count - 1, configured) === name) ?? null;
}
