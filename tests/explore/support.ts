import { expect, it } from 'vitest';
import type { Bounds } from '../../explore/explore.ts';
import { parseOptions } from '../../explore/options.ts';
import { flagsOf, run } from '../../explore/run.ts';

/** Runs `npm run explore` in this process. */
export function command(flags: string): { status: number; output: string } {
  const options = parseOptions(flags.split(' '));
  if (typeof options === 'string') return { status: 0, output: options };
  const lines: string[] = [];
  const status = run(options, { print: (line) => lines.push(line), progress: () => undefined });
  return { status, output: lines.join('\n') };
}

export function testPlan(plan: readonly Bounds[]): void {
  it.each(plan.map(flagsOf))('no run violates an invariant: %s', (flags) => {
    const { status, output } = command(flags);
    expect(status, output).toBe(0);
  });
}
