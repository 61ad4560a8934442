import { exec } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { parseOptions } from '../../tools/explore/options.ts';
import { run } from '../../tools/explore/run.ts';
import { recordingIn } from '../../src/lab/counterexample/link.ts';
import type { Recording } from '../../src/lab/counterexample/recording.ts';
import type { Mutant } from '../../src/sim/common/mutant.ts';

/** Runs `npm run explore` in this process. `edit` stands for an edit of the rules. */
export function command(flags: string, edit?: Partial<Mutant>): { status: number; output: string } {
  const options = parseOptions(flags.split(' '));
  if (typeof options === 'string') return { status: 0, output: options };
  const lines: string[] = [];
  const mutant = edit === undefined ? options.mutant : { name: 'edit', breaks: '', bug: '', ...edit };
  const status = run(
    { ...options, mutant },
    { print: (line) => lines.push(line), progress: () => undefined },
  );
  return { status, output: lines.join('\n') };
}

export function spawnCommand(flags: string): Promise<ReturnType<typeof command>> {
  return new Promise((resolve) => {
    const child = exec(`npm run explore -- ${flags}`, (_, stdout, stderr) =>
      resolve({ status: child.exitCode ?? -1, output: stdout + stderr }),
    );
  });
}

/** The run that the lab gets from the link in this text. */
export async function linkedIn(text: string): Promise<Recording> {
  const [file] = /^file:\S+/m.exec(text) ?? [];
  const source = file === undefined ? text : readFileSync(fileURLToPath(file), 'utf8');
  const recording = await recordingIn(/#counterexample=[\w-]+/.exec(source)?.[0] ?? '');
  return typeof recording === 'string' ? expect.fail(`${recording}: ${text}`) : recording;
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
