export interface TestGroup {
  readonly part: 'main' | 'rest' | 'sweeps';
  readonly sharesProcess?: true;
  readonly isBundled?: true;
  readonly hasLargeHeap?: true;
}

export const GROUPS: Readonly<Record<string, TestGroup>>;
export function groupOf(file: string): string;
