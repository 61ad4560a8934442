// npm and npx run a command in a shell, and pass SIGTERM only to that shell. On Debian and Ubuntu, the shell (dash)
// then exits and leaves the command running. This file ends the command in that case. It uses only Node's built-in
// modules.

import { clearInterval, setInterval } from 'node:timers';

const CHECK_EVERY_MS = 100;

/** If npm has started this process as `command`, the process gets SIGTERM when npm's shell ends. */
export function endWithNpmShell(command) {
  if (!waitsFor(process.env.npm_lifecycle_script ?? '', command)) return;
  const shell = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === shell) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, CHECK_EVERY_MS);
  timer.unref();
}

/**
 * Whether an npm script ends by running `command` in the foreground. If not, the server may be meant to outlive its
 * parent: it was started with `&`, or by another program from which it inherited `npm_lifecycle_script`.
 */
export function waitsFor(script, command) {
  const last = script.split(/&&|;/).at(-1).trim();
  const withoutVariables = last.replace(/^(?:\w+=\S*\s+)*/, '').replaceAll(/["']/g, '');
  const isInBackground = last.replaceAll('>&', '>').includes('&');
  return `${withoutVariables} `.startsWith(`${command} `) && !isInBackground;
}
