import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { run } from '../../tools/exercise/command.ts';
import type { RuleName } from '../../tools/exercise/solution/adapter.ts';
import { TASKS } from '../../tools/exercise/tasks/stages.ts';
import type { Task } from '../../tools/exercise/tasks/task.ts';

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'tabraft exercise '));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

export function fileWith(source: string): string {
  const file = join(temporaryFolder(), 'rules.ts');
  writeFileSync(file, source);
  return file;
}

export function taskOf(name: RuleName): Task {
  const task = TASKS.find((each) => each.name === name);
  if (task === undefined) throw new Error(`There is no task ${name}.`);
  return task;
}

/** Runs `npm run exercise` in this process. */
export async function command(
  args: string[],
  root = temporaryFolder(),
): Promise<{ status: number; output: string }> {
  const lines: string[] = [];
  const status = await run(args, { root, cwd: root, print: (line) => lines.push(line) });
  return { status, output: lines.join('\n') };
}
