import { dirname, join, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { parseUrl } from '../../../shared/config/parse-url.ts';
import { roomOfBackup } from '../backups.ts';
import type { RoomTask } from './room-tasks.ts';
import type { KeeperSettings } from './settings.ts';
import { HOME } from '../../../cli/commands/home/checkout.ts';
import { toolCommand, UsageError } from '../../../cli/commands/usage.ts';
import { duration, integer, nonEmpty, parse, repeated } from '../../../cli/common/flags.ts';

/** A task from the command line. For `add`, the link has yet to be read from standard input. */
type AskedTask = Exclude<RoomTask, { kind: 'add' }> | { readonly kind: 'add' };

/** The parsed command line of `tabraft keep`. All paths are absolute. */
export interface KeepCommand {
  readonly task:
    | AskedTask
    | { readonly kind: 'keep' }
    | { readonly kind: 'health'; readonly room: string | null };
  readonly profile: string;
  readonly json: boolean;
  /** The path given with `--links`, or null if that flag is absent. */
  readonly links: string | null;
  /**
   * Returns the settings for this command. Absent flags take their values from `former`, the previous run's settings.
   */
  settingsAfter(former: KeeperSettings | null): KeeperSettings;
}

const HOUR_MS = 3_600_000;
const WEEK_MS = 7 * 24 * HOUR_MS;

const DESCRIPTION =
  'Keeps rooms online by opening each link in headless Chromium and joining the room as its keeper.';

const NOTES = `Without a task, it keeps the rooms of the --links file. A task uses the options from the keeper's last start.
Only --health needs the keeper to be running. It ignores a new room that waits for its data, if another is ready.

Log: each room's state changes, and up to ten errors per room per minute. These are uncaught errors, console.error,
failed timers and bugs in actions, so a custom onTimerError must call console.error. With --json, a line is
{ time, room, line, state, message }, and a task's result is { room, state, message }.

Rooms: a profile serves one keeper at a time. At --max-rooms, new links never displace existing rooms. On SIGTERM,
the keeper backs up and closes each room, but retains its votes.

Backups: --backup-count excludes the -last backup from the shutdown, the -manual ones from --backup-now, and
rollbacks. Empty backups are counted separately, and a backup never replaces one with a higher revision. Without a
majority, --backup-now saves the keeper's own data, with a warning.

Deploys: a higher actions version in another tab triggers an early check. A broken deploy is retried after 1 to 15
minutes. If the checks fail, the room stays ready, and its message says why after three failures.

--restore comments out the old link, keeps the old backups, and backs up the old replica before deleting it. If that
fails or the old room has no majority, it warns, and the replica stays until you --forget the old room. --room is
needed only to restore a room again, or for a backup that has no invitations.

--release needs disk space for a second replica while the keeper runs. It writes a backup, transfers the votes, deletes
the replica and comments out the link. If the backup or the transfer fails, the keeper continues to serve the room.

--forget also works after --release, and includes the rooms that this one was restored from.

A killed task is completed or undone at the next start. One that fails halfway, or needs a site that is down, is
retried every ten minutes. Until then, the room may be closed, except after --release.

See ${HOME.doc('keepers.md')}.`;

const TASKS = ['health', 'add', 'backupNow', 'release', 'forget', 'restore'];

/** A setting has no default here, because an absent one keeps its value from the keeper's last start. */
function keepCommand() {
  return toolCommand('keep', DESCRIPTION, NOTES)
    .requiredOption('--profile <dir>', 'browser data folder (required)', readPath)
    .option(
      '--links <file>',
      "file with one member's link per line and # comments; reloaded when it changes",
      readPath,
    )
    .option(
      '--origin <url>',
      'accept only links to this origin; may be repeated',
      repeated((text) => readAddress(text).origin),
    )
    .option('--max-rooms <n>', 'maximum number of rooms', integer(1))
    .option('--backups <dir>', 'backup folder (default: backups, next to the links file)', readPath)
    .option('--backup-every <time>', 'interval between backups (default: 60m)', duration(1000, WEEK_MS))
    .option('--backup-count <n>', 'number of backups to retain per room (default: 24)', integer(1))
    .option(
      '--deploy-every <time>',
      'interval between checks for a new deploy (default: 30s)',
      duration(1000, WEEK_MS),
    )
    .option(
      '--timeout <time>',
      'time limit for a page to load, open its room or respond (default: 30s)',
      duration(1000, HOUR_MS),
    )
    .option('--json', `print each line as JSON${HOME.aboutJson}`)
    .optionsGroup('Tasks:')
    .addOption(task('--health', "print each room's state; exit with 0 only if the rooms are ready"))
    .addOption(task('--add', "add a room, reading its member's link from standard input"))
    .addOption(task('--backup-now <id>', 'back up a room').argParser(once(readId)))
    .addOption(
      task('--release <id>', 'hand a room back to its members, one of whom must be online').argParser(
        once(readId),
      ),
    )
    .addOption(
      task('--forget <id>', "delete a room's replica, backups and link without handing it back").argParser(
        once(readId),
      ),
    )
    .addOption(
      task(
        '--restore <file>',
        'replace a room with a backup, and write the new link to the links file',
      ).argParser(once(readPath)),
    )
    .optionsGroup('Options of tasks:')
    .option('--room <id>', "room to check or replace (default: the backup's room)", readId)
    .option('--site <url>', "the app's URL, if the backup's room is not in the links file", readAddress)
    .optionsGroup('Options:');
}

type Flags = ReturnType<ReturnType<typeof keepCommand>['opts']>;

/** Declares a task, which excludes all others. */
function task<Usage extends string>(usage: Usage, description: string): Option<Usage> {
  const option = new Option(usage, description);
  return option.conflicts(TASKS.filter((name) => name !== option.attributeName()));
}

export function parseKeepCommand(args: string[]): KeepCommand {
  // Check for links first, because other error messages would print the link and its secret.
  const isAddress = (at: number): boolean => /^--(?:origin|site)(?:=|$)/.test(args[at] ?? '');
  const isLink = (arg: string, at: number): boolean =>
    /\b[cg]=[\w-]{16}/.test(arg) || (arg.includes('://') && !isAddress(at) && !isAddress(at - 1));
  if (args.some(isLink))
    throw new UsageError(
      'A link is a password, and other users can see command-line arguments. Put it in the --links file, or pass it to --add on standard input.',
    );
  const flags = parse(keepCommand(), args).opts();
  const { profile, links = null, json = false } = flags;
  const asked = taskOf(flags);
  if (asked.kind === 'keep' && links === null) throw new UsageError('--links: expected a path');
  return { task: asked, profile, json, links, settingsAfter: (former) => settingsOf(flags, former) };
}

function settingsOf(flags: Flags, last: KeeperSettings | null): KeeperSettings {
  const links = flags.links ?? last?.links;
  if (links === undefined)
    throw new UsageError('--links: expected a path, because no keeper has run on this profile');
  const former = links === last?.links ? last : null;
  return {
    links,
    origins: flags.origin ?? former?.origins ?? [],
    maxRooms: flags.maxRooms ?? former?.maxRooms ?? null,
    backups: {
      folder: flags.backups ?? former?.backups.folder ?? join(dirname(links), 'backups'),
      everyMs: flags.backupEvery ?? former?.backups.everyMs ?? HOUR_MS,
      count: flags.backupCount ?? former?.backups.count ?? 24,
    },
    deployEveryMs: flags.deployEvery ?? former?.deployEveryMs ?? 30_000,
    timeoutMs: flags.timeout ?? former?.timeoutMs ?? 30_000,
  };
}

function taskOf({
  health,
  add,
  backupNow,
  release,
  forget,
  restore,
  room,
  site,
}: Flags): KeepCommand['task'] {
  if (restore !== undefined)
    return {
      kind: 'restore',
      file: restore,
      site: site?.href ?? null,
      room: room ?? roomOfBackup(restore) ?? null,
    };
  if (site !== undefined) throw new UsageError('--site needs --restore');
  if (health) return { kind: 'health', room: room ?? null };
  if (room !== undefined) throw new UsageError('--room needs --restore or --health');
  if (backupNow !== undefined) return { kind: 'backup-now', room: backupNow };
  if (release !== undefined) return { kind: 'release', room: release };
  if (forget !== undefined) return { kind: 'forget', room: forget };
  return { kind: add ? 'add' : 'keep' };
}

/** Refuses a repeated task, of which Commander would keep only the last. */
function once(read: (text: string) => string): (text: string, earlier: string | undefined) => string {
  return (text, earlier) => {
    if (earlier !== undefined) throw new InvalidArgumentError('Expected one room per command.');
    return read(text);
  };
}

function readPath(text: string): string {
  return resolve(nonEmpty('a path')(text));
}

function readAddress(text: string): URL {
  const url = /^https?:\/\//i.test(text) ? parseUrl(text) : null;
  if (url !== null) return url;
  throw new InvalidArgumentError('Expected an address such as https://potluck.example.');
}

function readId(text: string): string {
  if (/^[\da-f]{8}$/.test(text)) return text;
  throw new InvalidArgumentError('Expected a room id from the keeper’s output, such as 3fa9c1d2.');
}
