import { exec } from 'node:child_process';
import { expect, it } from 'vitest';
import { parseOptions } from '../../explore/options.ts';
import { run } from '../../explore/run.ts';

/** Runs `npm run explore` in this process. */
export function command(flags: string): { status: number; output: string } {
  const options = parseOptions(flags.split(' '));
  if (typeof options === 'string') return { status: 0, output: options };
  const lines: string[] = [];
  const status = run(options, { print: (line) => lines.push(line), progress: () => undefined });
  return { status, output: lines.join('\n') };
}

export function spawnCommand(flags: string): Promise<ReturnType<typeof command>> {
  return new Promise((resolve) => {
    const child = exec(`npm run explore -- ${flags}`, (_, stdout, stderr) =>
      resolve({ status: child.exitCode ?? -1, output: stdout + stderr }),
    );
  });
}

/** `plan` has the flags of each command. */
export function testPlan(
  plan: readonly string[],
  start: typeof command | typeof spawnCommand = command,
): void {
  it.each(plan)('no run violates an invariant: %s', async (flags) => {
    const { status, output } = await start(flags);
    expect(status, output).toBe(0);
  });
}
