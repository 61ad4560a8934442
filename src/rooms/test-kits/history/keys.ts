import { isWithin, type KeyRange } from '../../../core/kv/range.ts';
import { changesOneKey, isCondition, isEphemeral, OPS } from '../../../core/kv/ops.ts';
import { isHidden } from '../../../core/kv/reserved.ts';
import type { InitialItem } from '../contract/contract.ts';
import type { RecordedCall } from './call-log.ts';

/**
 * Collects the keys that one cluster's calls use, and how they use them. This is needed to express ranges, prefixes and
 * JSON comparisons in the checker's model.
 */
export class KnownKeys {
  /** Every key that may have existed, sorted. */
  readonly all: readonly string[];
  /** The keys that a call has set or deleted by name, without the ephemeral and the reserved ones. */
  readonly written: readonly string[];
  readonly #comparedAsJson = new Set<string>();
  readonly #withVersions = new Set<string>();
  readonly #observed = new Set<string>();
  readonly #ranges = new Map<string, KeyRange>();

  constructor(calls: readonly RecordedCall[], initial: readonly InitialItem[]) {
    const all = new Set(initial.map(({ key }) => key));
    const written = new Set<string>();
    for (const { call, ending } of calls) {
      if (ending?.answer.outcome === 'read') for (const { key } of ending.answer.items) all.add(key);
      if (call.f === 'read' && 'limit' in call.of) this.#ranges.set(JSON.stringify(call.of), call.of);
      else if (call.f === 'read') for (const key of call.of as readonly string[]) this.#observed.add(key);
      for (const instruction of call.f === 'write' ? call.instructions : []) {
        const { op, key } = instruction;
        if (changesOneKey(instruction)) {
          all.add(key);
          if (!isEphemeral(instruction) && !isHidden(key, '')) written.add(key);
        }
        if (op === 'ASSERT_JSON') this.#comparedAsJson.add(key);
        if (op === 'ASSERT_VERSION') this.#withVersions.add(key);
        if (isCondition(instruction) && OPS[op].target === 'key') this.#observed.add(key);
      }
    }
    this.all = [...all].sort();
    this.written = [...written];
  }

  /** Whether any read or condition covers the key. */
  isObserved(key: string): boolean {
    return this.#observed.has(key) || [...this.#ranges.values()].some((range) => isWithin(range, key));
  }

  hasVersions(key: string): boolean {
    return this.#withVersions.has(key);
  }

  /**
   * Normalizes a value for the checker, which compares strings. Values that are compared as JSON get sorted object
   * keys.
   */
  valueOf(key: string, text: string): string {
    if (!this.#comparedAsJson.has(key)) return text;
    try {
      return JSON.stringify(JSON.parse(text), (_, value: unknown) =>
        typeof value !== 'object' || value === null || Array.isArray(value)
          ? value
          : Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1))),
      );
    } catch {
      return text; // A string that is not JSON equals only itself.
    }
  }
}
