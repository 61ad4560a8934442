import { sameBytes } from '../../core/common/bytes.ts';

/** Compares plain data: objects, arrays, maps and bytes. Node's own comparison is not available in a page. */
export function isDeepEqual(one: unknown, other: unknown): boolean {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null)
    return one === other;
  if (one.constructor !== other.constructor) return false;
  if (one instanceof Uint8Array && other instanceof Uint8Array) return sameBytes(one, other);
  const [own, others] = [one, other].map((each) =>
    each instanceof Map ? each : new Map(Object.entries(each)),
  );
  if (own === undefined || own.size !== others?.size) return false;
  return [...own].every(([key, value]) => others.has(key) && isDeepEqual(value, others.get(key)));
}
