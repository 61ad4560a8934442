export interface TestGroup {
  readonly part: 'main' | 'rest' | 'sweeps';
  readonly sharesProcess?: true;
  readonly isBundled?: true;
  readonly hasLargeHeap?: true;
}

export const GROUPS: Readonly<Record<string, TestGroup>>;
export const E2E_GROUPS: Readonly<Record<string, { readonly workers: number }>>;
export function placeOf(file: string): { readonly group: string; readonly tier: 'gate' | 'full' } | null;
export function patternsOf(group: string, ending: 'test' | 'e2e'): { include: string[]; exclude: string[] };
export function isOnlyGate(): boolean;
