export interface Shard {
  readonly index: number;
  readonly count: number;
}

export function parseShard(text: string): Shard | null;
export function narrowToShard(args: string[], shard: Shard, runner: 'vitest' | 'playwright'): string[];
