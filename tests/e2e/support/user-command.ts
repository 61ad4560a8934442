import { execFile } from 'node:child_process';

/** Runs a command of a project as its user would, without the variables of this test run. */
export function runAsUser(
  cwd: string,
  command: string,
  ...args: string[]
): Promise<{ code: unknown; output: string }> {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(PW|PLAYWRIGHT|TEST_|npm_|NODE_ENV|FORCE_COLOR)/.test(name),
  );
  return new Promise((resolve) =>
    execFile(
      command,
      args,
      { cwd, env: { ...Object.fromEntries(inherited), NO_COLOR: '1' } },
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, output: stdout + stderr }),
    ),
  );
}
