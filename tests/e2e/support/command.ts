import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { build } from 'esbuild';

const ROOT = join(import.meta.dirname, '../../..');
const { scripts: SCRIPTS } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  scripts: Record<string, string>;
};

/**
 * The time limit of a test for each command that it runs. On a busy machine a command takes many seconds just to start.
 */
export const COMMAND_LIMIT_MS = 300_000;

export interface CommandResult {
  readonly status: number | null;
  readonly out: string;
  readonly err: string;
}

/** The source file of `npm run NAME`. */
function entryOf(name: string): string {
  return SCRIPTS[name]?.split(' ').at(-1) ?? '';
}

/** The arguments with which Node runs what `npm run NAME` does. */
export const commandLine = (name: string, args: readonly string[]): string[] => [
  '--import',
  'tsx',
  entryOf(name),
  ...args,
];

/** Commands that one file can hold. Tests start them often. */
const BUNDLED = ['bench', 'check', 'client', 'monitor', 'replay', 'sim'];
/** As deep in the project as the sources of the commands, which find other files from there. */
const BUNDLES = join(ROOT, 'node_modules/.cache/tabraft');

const bundles = new Map<string, Promise<string>>();

/** Runs what `npm run NAME` does until it ends. */
export async function runCommand(name: string, args: readonly string[], input = ''): Promise<CommandResult> {
  return runNode(await fastCommandLine(name, args), process.env, input);
}

/** Like `commandLine`, but it uses the command's bundle if there can be one. */
export async function fastCommandLine(name: string, args: readonly string[]): Promise<string[]> {
  if (!BUNDLED.includes(name)) return commandLine(name, args);
  const file = bundles.get(name) ?? bundle(name);
  bundles.set(name, file);
  return [await file, ...args];
}

/** To compile the sources at each start, as `tsx` does, takes longer than most commands. */
async function bundle(name: string): Promise<string> {
  const file = join(BUNDLES, `${name}.js`);
  const own = join(BUNDLES, `${name}-${process.pid}.js`);
  await build({
    absWorkingDir: ROOT,
    entryPoints: [entryOf(name)],
    outfile: own,
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    target: 'node20',
    logLevel: 'error',
    // They find the project by their own place.
    external: [join(ROOT, 'scripts/*.mjs')],
  });
  // Other test runners may write the same file now.
  await rename(own, file);
  return file;
}

/** Runs a TypeScript file of the project until it ends. */
export const runSource = (
  file: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<CommandResult> => runNode(['--import', 'tsx', file, ...args], env, '');

/** The test runner's process is not blocked meanwhile, so that its time limits work. */
export async function runNode(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  input: string,
  cwd = ROOT,
): Promise<CommandResult> {
  const child = spawn(process.execPath, args, { cwd, env });
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  child.stdin.end(input);
  const [status, out, err] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
  return { status, out, err };
}
