import { BROWSER_ARGS, findHeadlessShell } from '../../../scripts/browser.mjs';

/** Chromium uses only the last `--enable-features`, so this repeats the feature that Playwright enables for screenshots. */
const FEWER_PROCESSES = [
  '--in-process-gpu',
  '--enable-features=NetworkServiceInProcess2,CDPScreenshotNewSurface',
];
/** These features guard against exploits of the browser. */
const MEMORY_GUARDS = 'PartitionAllocBackupRefPtr,PartitionAllocSchedulerLoopQuarantine';

const shell = findHeadlessShell();

/**
 * How a browser is started that needs no real window, with the least CPU time. Each tab still has a process of its own.
 * Undefined: the system has no headless shell.
 */
export const LEAN_LAUNCH =
  shell === undefined
    ? undefined
    : {
        executablePath: shell,
        args: [
          ...BROWSER_ARGS.map((arg) => arg.replace('--disable-features=', `$&${MEMORY_GUARDS},`)),
          ...FEWER_PROCESSES,
        ],
      };
