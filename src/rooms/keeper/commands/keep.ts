import { existsSync } from 'node:fs';
import { chmod, mkdir, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { endWithNpmShell } from '../../../cli/common/npm-shell.mjs';
import { systemClock } from '../../../shared/base/clock.ts';
import { decodeText } from '../../../shared/text/decode.ts';
import { print, printError } from '../../../cli/common/print.mjs';
import { RoomBackups } from '../backups.ts';
import { findInstallation, NO_INIT } from '../browser/installation.ts';
import { diskSpaceAt } from '../disk-space.ts';
import { withTimeout } from '../deadline.ts';
import { DeployWatch } from '../page/deploys.ts';
import { Keeper, reportOf, type KeeperDeps } from './keeper.ts';
import { KeptBrowser } from '../kept-browser.ts';
import { LinkFile } from './link-file.ts';
import type { RoomLink } from '../links.ts';
import { askHolder, lockProfile } from './profile-lock.ts';
import { causeOf, formatReport, type KeptReport } from '../room-state.ts';
import { runTask, type RoomTask, type TaskResult } from './room-tasks.ts';
import { answer, isHealthy, serve, type KeeperAnswer, type TaskAnswer, type KeeperRequest } from './serve.ts';
import { loadSettings, saveSettings, type KeeperSettings } from './settings.ts';
import { TaskJournal } from './task-journal.ts';
import { parseKeepCommand, type KeepCommand } from './keep-options.ts';
import { exitStatusOf } from '../../../cli/commands/usage.ts';

// The command changes its working directory to the profile's folder, so that the lock's socket can have a
// relative path: socket paths are limited to about 100 bytes.

const STOP_TIMEOUT_MS = 5000;
const HEALTH_TIMEOUT_MS = 10_000;
const BUSY: KeeperAnswer = {
  error: 'No keeper is running on this profile, and another command is using it. Try again.',
};
const NO_ANSWER =
  'The keeper exited before responding. It will complete or undo the command when it next starts.';

const START_FOLDER = process.cwd();

/** The keeper's browser, or null until a page is needed. */
let browser: KeptBrowser | null = null;

const status = await exitStatusOf('keep', async () => {
  const command = parseKeepCommand(process.argv.slice(2));
  if (command.task.kind === 'health') return checkHealth(command, command.task.room);
  if (command.task.kind === 'keep') await keep(command);
  else
    await change(
      command,
      command.task.kind === 'add' ? { kind: 'add', link: await readInput() } : command.task,
    );
  return 0;
});
// Exit explicitly, because a stopped room may still have a retry timer or a request in flight.
process.stdout.write('', () => process.exit(status));

async function checkHealth({ profile, json }: KeepCommand, room: string | null): Promise<number> {
  if (!existsSync(profile)) throw new Error(`There is no profile at ${profile}.`);
  process.chdir(profile);
  const all = await ask({ kind: 'health' }, HEALTH_TIMEOUT_MS);
  if (!Array.isArray(all)) throw new Error('No keeper is running on this profile.');
  const reports = all.filter((report) => room === null || report.room === room);
  if (room !== null && reports.length === 0) throw new Error(`The keeper has no room ${room}.`);
  if (reports.length === 0 && !json) print('The keeper is running and has no rooms.');
  for (const report of reports) printReport(report, json);
  return isHealthy(reports) ? 0 : 1;
}

async function keep(command: KeepCommand): Promise<void> {
  const { profile, json } = command;
  const settings = command.settingsAfter(null);
  const keeper = createKeeper(command, settings);
  await checkLinks(keeper.deps.file, json);
  browser = findBrowser(profile, settings);
  await enter(profile);
  const tell = (room: string, state: string, message: string): void => {
    const time = new Date().toISOString();
    print(json ? JSON.stringify({ time, room, line: null, state, message }) : `${time} ${message}`);
  };
  const onResult = ({ room, state, message }: TaskResult): void => tell(room, state, message);
  await holding(
    keeper,
    (request) => answer(keeper, request, onResult),
    async (stopped) => {
      await saveSettings('.', settings).catch(() => undefined); // A keeper must start on a full disk too.
      const serving = serve(keeper, systemClock, (room, message) =>
        tell(room, 'resumed', `Room ${room}: ${message}`),
      );
      await Promise.race([stopped, serving]);
      await withTimeout('page', settings.timeoutMs, keeper.stop()).catch(() => undefined);
    },
  );
}

/** Forwards the task to a running keeper. If there is none, locks the profile and runs the task here. */
async function change(command: KeepCommand, task: RoomTask): Promise<void> {
  const { profile, json, links } = command;
  const tell = (result: TaskResult): void => print(json ? JSON.stringify(result) : result.message);
  const former = await loadSettings(profile);
  const settings = command.settingsAfter(former);
  await enter(profile);
  const isChanged = settings.links === former?.links && !isDeepStrictEqual(settings, former);
  if (isChanged && Array.isArray(await ask({ kind: 'health' }, HEALTH_TIMEOUT_MS)))
    throw new Error('The keeper is running with different options. Omit yours, or restart it with them.');
  const answered = (await ask({ ...task, links }, 0)) as TaskAnswer | null;
  if (answered !== null) {
    if ('error' in answered) throw new Error(answered.error);
    tell(answered.result);
    return;
  }
  if (task.kind !== 'add') {
    // Resolve Playwright from the user's working directory.
    process.chdir(START_FOLDER);
    browser = findBrowser(profile, settings);
    process.chdir(profile);
  }
  const keeper = createKeeper(command, settings);
  for (const line of await keeper.deps.file.lines().catch(failOf('--links')))
    if ('problem' in line) printReport(reportOf(line, { state: 'bad-link', message: line.problem }), json);
  await holding(
    keeper,
    () => Promise.resolve(BUSY),
    async (stopped) => {
      // On a signal, closing the page makes the task fail. The journal records its unfinished work.
      void stopped.then(() => Promise.all([keeper.stop(), browser?.close()]));
      const result = await runTask(keeper, task);
      const isWaiting = result.state === 'added' || result.state === 'restored';
      tell(isWaiting ? { ...result, message: `${result.message} Start the keeper now.` } : result);
    },
  );
}

/** Runs `work` under the profile's lock, and closes all pages afterwards. */
async function holding(
  keeper: Keeper,
  onRequest: (request: string) => Promise<KeeperAnswer>,
  work: (stopped: Promise<void>) => Promise<void>,
): Promise<void> {
  const respond = async (request: string): Promise<string> => JSON.stringify(await onRequest(request));
  const lock = await lockProfile('.', respond).catch(failOf('--profile'));
  try {
    await work(untilSignal());
  } finally {
    // Ignore pages that fail to close, because closing the browser ends them anyway.
    await withTimeout('page', STOP_TIMEOUT_MS, keeper.closeAll()).catch(() => undefined);
    await browser?.close();
    lock.close();
  }
}

/** Sends a request to the process that holds the profile's lock. Returns null if there is none. */
async function ask(request: KeeperRequest, timeoutMs: number): Promise<KeeperAnswer | null> {
  const text = await askHolder('.', JSON.stringify(request), timeoutMs);
  if (text === '') throw new Error(NO_ANSWER);
  return text === null ? null : (JSON.parse(text) as KeeperAnswer);
}

async function enter(profile: string): Promise<void> {
  // The browser inherits the mask, so its files are private too.
  process.umask(0o077);
  await mkdir(profile, { recursive: true }).catch(failOf('--profile'));
  process.chdir(profile);
}

async function readInput(): Promise<string> {
  if (process.stdin.isTTY) printError('Paste the member’s link, then press Enter and Ctrl-D.');
  return decodeText(await buffer(process.stdin));
}

/** Accepts an empty file, because --add can supply rooms later. Rejects a file that has only invalid lines. */
async function checkLinks(file: LinkFile, json: boolean): Promise<void> {
  const { path } = file;
  await file.text().catch(failOf('--links'));
  const lines = await file.lines();
  const problems = lines.filter((line) => 'problem' in line);
  if (problems.length > 0 && problems.length === lines.length) {
    for (const line of problems)
      printReport(reportOf(line, { state: 'bad-link', message: line.problem }), json);
    throw new Error(`${path} has no member’s link.`);
  }
  if (lines.length === 0) printError(`${path} has no member’s link yet. Add one to it, or use --add.`);
  if (process.platform !== 'win32' && ((await stat(path)).mode & 0o077) !== 0)
    await chmod(path, 0o600).then(
      () => printError(`Other users could read ${path}. It is private now.`),
      () => printError(`Other users may be able to read ${path}. Its links are passwords.`),
    );
}

function createKeeper(command: KeepCommand, settings: KeeperSettings): Keeper {
  return new Keeper({
    file: new LinkFile(settings.links),
    limits: settings,
    journal: new TaskJournal(command.profile),
    backupsOf: (id) => new RoomBackups(settings.backups, id),
    depsOf: (link) => depsOf(link, command, settings),
    print: (report) => printReport(report, command.json),
  });
}

function depsOf(
  link: RoomLink,
  { profile }: KeepCommand,
  settings: KeeperSettings,
): ReturnType<KeeperDeps['depsOf']> {
  return {
    link,
    clock: systemClock,
    timeoutMs: settings.timeoutMs,
    deployEveryMs: settings.deployEveryMs,
    deploys: new DeployWatch(),
    newPage: async () => (browser ??= findBrowser(profile, settings)).newPage(new URL(link.url).origin),
    diskSpace: () => diskSpaceAt('.'),
  };
}

function findBrowser(profile: string, { timeoutMs }: KeeperSettings): KeptBrowser {
  // Disable Playwright's debug output, which would print secret links and backups.
  delete process.env['DEBUG'];
  delete process.env['PWDEBUG'];
  const { chromium, executablePath } = findInstallation();
  const hasSandbox = process.getuid?.() !== 0;
  if (!hasSandbox) printError('Chromium is running without its sandbox because the user is root.');
  if (process.pid === 1) printError(NO_INIT);
  return new KeptBrowser({ chromium, executablePath, profile, hasSandbox, timeoutMs });
}

function untilSignal(): Promise<void> {
  endWithNpmShell('tabraft');
  return new Promise((stop) => {
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => stop());
  });
}

function printReport(report: KeptReport, json: boolean): void {
  print(json ? JSON.stringify(report) : formatReport(report));
}

/** Returns a handler that rethrows an error with the name of the responsible option as a prefix. */
function failOf(option: string): (error: unknown) => never {
  return (error) => {
    throw new Error(`${option}: ${causeOf(error)}`);
  };
}
