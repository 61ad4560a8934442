import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { toolCommand, UsageError } from '../../src/cli/commands/usage.ts';
import { integer, oneOf, parse } from '../../src/cli/common/flags.ts';
import { shellOption } from '../../src/shared/text/shell.mjs';
import { check, type Print } from './check.ts';
import { createFile } from './solution/file.ts';
import { STAGES, TASKS } from './tasks/stages.ts';

const DEFAULT_FILE = 'my-raft/rules.ts';
/** Another port than the lab's is another origin, so a wrong rule cannot damage the lab's stored data. */
const DEFAULT_PORT = 5180;
const STAGE_NAMES = STAGES.map(({ name }) => name);

const DESCRIPTION = `Write ${TASKS.length} of Raft's rules yourself (docs/exercise.md). The first run creates ${DEFAULT_FILE}. Later runs check that file, and never change it.`;

const NOTES =
  'Exit status: 0 the rules pass, or the file was created; 1 a rule is blank or wrong; 2 bad usage.';

export interface Environment {
  /** The checkout. */
  readonly root: string;
  /** The directory in which the user typed the command. */
  readonly cwd: string;
  readonly print: Print;
}

/** Runs `npm run exercise`, and returns its exit status. */
export async function run(args: string[], { root, cwd, print }: Environment): Promise<number> {
  const command = toolCommand('exercise', DESCRIPTION, NOTES)
    .argument(
      '[stage]',
      `check only one of ${STAGE_NAMES.join(', ')}; "tabs" serves the lab with your rules`,
      oneOf([...STAGE_NAMES, 'tabs']),
    )
    .option('--file <file>', "use another existing file, such as a student's submission")
    .option('--port <n>', `the port for tabs (default: ${DEFAULT_PORT})`, integer(0, 65_535));
  const flags = parse(command, args).opts();
  const [target] = command.processedArgs;
  const stages = STAGES.filter(({ name }) => target === undefined || name === target);
  if (target !== 'tabs' && flags.port !== undefined) throw new UsageError('--port applies only to tabs');

  const file = flags.file === undefined ? join(root, DEFAULT_FILE) : resolve(cwd, flags.file);
  if (flags.file === undefined && createFile(file)) {
    print(
      `Created ${DEFAULT_FILE} with ${TASKS.length} blank rules. Write the first one, then run this command again.`,
    );
    return 0;
  }
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) {
    // Notepad appends .txt, and Windows hides it.
    const hint = existsSync(`${file}.txt`) ? `, but there is ${file}.txt` : '';
    throw new UsageError(`There is no file ${file}${hint}`);
  }
  print(`Rules from ${flags.file ?? DEFAULT_FILE}\n`);
  const fileOption = flags.file === undefined ? '' : ` ${shellOption('--file', flags.file)}`;
  const tabsCommand = `npm run exercise -- tabs${fileOption}`;
  if (target !== 'tabs') return (await check(file, stages, print, tabsCommand)) ? 0 : 1;
  const { serveTabs } = await import('./tabs.ts');
  await serveTabs(file, flags.port ?? DEFAULT_PORT, tabsCommand, print);
  // The server sets the exit code if it cannot start.
  return Number(process.exitCode ?? 0);
}
