import { existsSync } from 'node:fs';
import { chmod, mkdir, readFile, stat } from 'node:fs/promises';
import { endWithNpmShell } from '../common/npm-shell.mjs';
import { systemClock } from '../../base/clock.ts';
import { RoomBackups } from '../keep/backups.ts';
import { withTimeout } from '../keep/deadline.ts';
import { DeployWatch } from '../keep/page/deploys.ts';
import { diskSpaceAt } from '../keep/disk-space.ts';
import { findInstallation, NO_INIT } from '../keep/browser/installation.ts';
import { KeptBrowser } from '../keep/kept-browser.ts';
import { KeptRoom, type KeptRoomDeps } from '../keep/kept-room.ts';
import { readLinks, type BadLink, type RoomLink } from '../keep/links.ts';
import { askHolder, lockProfile } from '../keep/profile-lock.ts';
import { causeOf, formatReport, type KeptReport, type KeptState } from '../keep/room-state.ts';
import { releaseRoom, restoreRoom } from '../keep/room-tasks.ts';
import { KEEP_HELP, parseKeepCommand, type KeepOptions } from './keep-options.ts';
import { exitStatusOf } from './usage.ts';

// The command works in the profile's folder, because the path of a socket may have only about 100 bytes.

const STOP_TIMEOUT_MS = 5000;

/** The last report for each line of the file. */
const reports = new Map<number, KeptReport>();

const status = await exitStatusOf('keep', async () => {
  const command = parseKeepCommand(process.argv.slice(2));
  if (command.kind === 'health') return checkHealth(command.profile, command.json);
  if (command.kind === 'help') console.log(KEEP_HELP);
  else await run(command);
  return 0;
});
// A stopped room may still wait for a retry or a request.
process.stdout.write('', () => process.exit(status));

async function checkHealth(profile: string, json: boolean): Promise<number> {
  if (!existsSync(profile)) throw new Error(`There is no profile at ${profile}.`);
  process.chdir(profile);
  const states = JSON.parse((await askHolder('.')) ?? '[]') as KeptReport[];
  if (states.length === 0) throw new Error('No keeper runs on this profile.');
  for (const state of states.sort((a, b) => a.line - b.line)) print(state, json);
  return states.every(({ state }) => state === 'ready') ? 0 : 1;
}

async function run(options: KeepOptions): Promise<void> {
  const { profile, task } = options;
  const links = await loadLinks(options);
  const browser = findBrowser(options);
  // The browser inherits the mask, so its files are private too.
  process.umask(0o077);
  await mkdir(profile, { recursive: true }).catch(failOf('--profile'));
  process.chdir(profile);
  const lock = await lockProfile('.', () => JSON.stringify([...reports.values()])).catch(failOf('--profile'));
  const stopped = untilSignal();
  try {
    const rooms = links.map((link) => depsOf(link, browser, options));
    if (task.kind === 'keep') await keep(rooms, stopped);
    else {
      // The task then fails with its page, unless it only has the file left to write.
      void stopped.then(() => browser.close());
      await runTask(task, rooms, options);
    }
  } finally {
    await browser.close();
    lock.close();
  }
}

async function keep(all: readonly KeptRoomDeps[], stopped: Promise<void>): Promise<void> {
  const rooms = all.map((deps) => new KeptRoom(deps));
  await Promise.race([stopped, ...rooms.map((room) => room.run())]);
  // A page that does not close ends with the browser.
  await withTimeout('page', STOP_TIMEOUT_MS, Promise.all(rooms.map((room) => room.stop()))).catch(
    () => undefined,
  );
}

async function runTask(
  task: Exclude<KeepOptions['task'], { kind: 'keep' }>,
  rooms: readonly KeptRoomDeps[],
  { links, json }: KeepOptions,
): Promise<void> {
  const deps = rooms.find(({ link }) => link.id === task.room);
  if (deps === undefined) {
    const known = rooms.map(({ link }) => `${link.id} (line ${link.line})`).join(', ');
    throw new Error(
      `${links} has no room ${task.room}. It may be restored or released already. The file has ${known}.`,
    );
  }
  const tell = (room: string, state: string, message: string): void =>
    console.log(json ? JSON.stringify({ room, state, message }) : message);
  if (task.kind === 'release') {
    await releaseRoom(deps, links);
    tell(task.room, 'released', `Room ${task.room} is back with its members.`);
  } else {
    const id = await restoreRoom(deps, links, await readFile(task.file).catch(failOf('--restore')));
    tell(
      id,
      'restored',
      `Room ${task.room} is restored as ${id}. Its new member’s link is in ${links}. Start the keeper now.`,
    );
  }
}

/** Reports the bad lines, and returns the others. */
async function loadLinks({ links: file, json }: KeepOptions): Promise<RoomLink[]> {
  const lines = await readLinks(file).catch(failOf('--links'));
  for (const line of lines)
    if ('problem' in line) report(line, { state: 'bad-link', message: line.problem }, json);
  const links = lines.filter((line) => 'id' in line);
  if (links.length === 0) throw new Error(`${file} has no member’s link.`);
  if (process.platform !== 'win32' && ((await stat(file)).mode & 0o077) !== 0)
    await chmod(file, 0o600).then(
      () => console.error(`Other users could read ${file}. It is private now.`),
      () => console.error(`Other users may be able to read ${file}. Its links are passwords.`),
    );
  return links;
}

function findBrowser({ profile, timeoutMs }: KeepOptions): KeptBrowser {
  // With these, Playwright would print links and backups.
  delete process.env['DEBUG'];
  delete process.env['PWDEBUG'];
  const { chromium, executablePath } = findInstallation();
  const hasSandbox = process.getuid?.() !== 0;
  if (!hasSandbox) console.error('Chromium runs without its sandbox, because this user is root.');
  if (process.pid === 1) console.error(NO_INIT);
  return new KeptBrowser({ chromium, executablePath, profile, hasSandbox, timeoutMs });
}

function depsOf(link: RoomLink, browser: KeptBrowser, options: KeepOptions): KeptRoomDeps {
  return {
    link,
    clock: systemClock,
    timeoutMs: options.timeoutMs,
    deployEveryMs: options.deployEveryMs,
    backups: new RoomBackups(options.backups, link.id),
    deploys: new DeployWatch(),
    newPage: () => browser.newPage(new URL(link.url).origin),
    diskSpace: () => diskSpaceAt('.'),
    onChange: (state) => report(link, state, options.json),
    onError: (message) =>
      print(
        { time: new Date().toISOString(), room: link.id, line: link.line, state: 'error', message },
        options.json,
      ),
  };
}

function untilSignal(): Promise<void> {
  endWithNpmShell('tabraft');
  return new Promise((stop) => {
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => stop());
  });
}

function report(link: RoomLink | BadLink, state: KeptState, json: boolean): void {
  const next = {
    time: new Date().toISOString(),
    room: 'id' in link ? link.id : null,
    line: link.line,
    ...state,
  };
  reports.set(link.line, next);
  print(next, json);
}

function print(state: KeptReport, json: boolean): void {
  console.log(json ? JSON.stringify(state) : formatReport(state));
}

/** Returns a handler that throws the error again, with the option that led to it. */
function failOf(option: string): (error: unknown) => never {
  return (error) => {
    throw new Error(`${option}: ${causeOf(error)}`);
  };
}
