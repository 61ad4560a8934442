import type { MemberMemory } from './supervisor.ts';

/** What a tab keeps over a reload. Where the browser keeps nothing for this page, the page itself does. */
export function tabMemory(): MemberMemory {
  try {
    return sessionStorage;
  } catch {
    const items = new Map<string, string>();
    return {
      getItem: (key) => items.get(key) ?? null,
      setItem: (key, value) => void items.set(key, value),
      removeItem: (key) => void items.delete(key),
    };
  }
}

const taken = new Set<string>();

/**
 * The key under which a tab notes which member of a cluster it runs. A page that opens one cluster several times runs as
 * many members, and each finds its own again.
 */
export function freeSlot(clusterId: string): { readonly key: string; release(): void } {
  let number = 1;
  const keyOf = (): string => `tabraft/${clusterId}/${number}`;
  while (taken.has(keyOf())) number += 1;
  const key = keyOf();
  taken.add(key);
  return { key, release: () => taken.delete(key) };
}
