import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { integerOf, UsageError } from '../../src/cli/commands/usage.ts';
import { shellOption } from '../../src/shared/text/shell.mjs';
import { check, type Print } from './check.ts';
import { createFile } from './solution/file.ts';
import { STAGES, TASKS } from './tasks/stages.ts';

const DEFAULT_FILE = 'my-raft/rules.ts';
/** Another port than the lab's is another origin, so a wrong rule cannot damage the lab's stored data. */
const DEFAULT_PORT = '5180';
const STAGE_NAMES = STAGES.map(({ name }) => name).join(', ');

const HELP = `Usage: npm run exercise -- [STAGE] [--file FILE]
       npm run exercise -- tabs [--file FILE] [--port N]

Write ${TASKS.length} of Raft's rules yourself (docs/exercise.md).
The first run creates ${DEFAULT_FILE}. Later runs check that file, and never change it.

  STAGE        check only one of ${STAGE_NAMES}
  tabs         serve the lab with your rules
  --file FILE  use another existing file, such as a student's submission
  --port N     the port for tabs (default: ${DEFAULT_PORT})
  --help       print this text

Exit status: 0 the rules pass, or the file was created; 1 a rule is blank or wrong; 2 bad usage.`;

export interface Environment {
  /** The checkout. */
  readonly root: string;
  /** The directory in which the user typed the command. */
  readonly cwd: string;
  readonly print: Print;
}

/** Runs `npm run exercise`, and returns its exit status. */
export async function run(args: string[], { root, cwd, print }: Environment): Promise<number> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: { file: { type: 'string' }, port: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
  });
  if (values.help) {
    print(HELP);
    return 0;
  }
  const target = positionals.join(' ');
  const stages = STAGES.filter(({ name }) => target === '' || name === target);
  if (target !== 'tabs' && stages.length === 0)
    throw new UsageError(`Expected one of ${STAGE_NAMES} or tabs, received "${target}"`);
  if (target !== 'tabs' && values.port !== undefined) throw new UsageError('--port applies only to tabs');
  const port = integerOf('--port', values.port ?? DEFAULT_PORT, 0, 65_535);

  const file = values.file === undefined ? join(root, DEFAULT_FILE) : resolve(cwd, values.file);
  if (values.file === undefined && createFile(file)) {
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
  print(`Rules from ${values.file ?? DEFAULT_FILE}\n`);
  const fileOption = values.file === undefined ? '' : ` ${shellOption('--file', values.file)}`;
  const tabsCommand = `npm run exercise -- tabs${fileOption}`;
  if (target !== 'tabs') return (await check(file, stages, print, tabsCommand)) ? 0 : 1;
  const { serveTabs } = await import('./tabs.ts');
  await serveTabs(file, port, tabsCommand, print);
  // The server sets the exit code if it cannot start.
  return Number(process.exitCode ?? 0);
}
