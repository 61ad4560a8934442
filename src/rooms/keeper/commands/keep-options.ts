import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parseUrl } from '../../../shared/config/parse-url.ts';
import { roomOfBackup } from '../backups.ts';
import type { RoomTask } from './room-tasks.ts';
import type { KeeperSettings } from './settings.ts';
import { HOME } from '../../../cli/commands/home/checkout.ts';
import { durationOf, integerOf, UsageError, usageOf } from '../../../cli/commands/usage.ts';

export const KEEP_HELP = `${usageOf(
  'keep',
  '--profile DIR --links FILE [OPTION]...',
  '--profile DIR --health [--room ID]',
  '--profile DIR --add | --backup-now ID | --release ID | --forget ID',
  '--profile DIR --restore FILE [--room ID] [--site URL]',
)}

Keeps rooms online by opening each link in headless Chromium and joining the room as its keeper.

  --profile DIR        browser data folder
  --links FILE         file with one member's link per line and # comments; reloaded when it changes
  --origin URL         accept only links to this origin; may be repeated
  --max-rooms N        maximum number of rooms
  --backups DIR        backup folder (default: backups, next to the links file)
  --backup-every TIME  interval between backups (default: 60m)
  --backup-count N     number of backups to retain per room (default: 24)
  --deploy-every TIME  interval between checks for a new deploy (default: 30s)
  --timeout TIME       time limit for a page to load, open its room or respond (default: 30s)
  --json               print each line as JSON${HOME.aboutJson}

The following commands use the options from the keeper's last start. Only --health needs it to be running.

  --health             print each room's state; exit with 0 only if the rooms are ready
  --add                add a room, reading its member's link from standard input
  --backup-now ID      back up a room
  --release ID         hand a room back to its members, one of whom must be online
  --forget ID          delete a room's replica, backups and link without handing it back
  --restore FILE       replace a room with a backup, and write the new link to the links file
  --room ID            room to check or replace (default: the backup's room)
  --site URL           the app's URL, if the backup's room is not in the links file

See ${HOME.doc('keepers.md')}.`;

type GivenFlags = ReturnType<typeof parseArgs<{ options: typeof FLAGS }>>['values'];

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

const FLAGS = {
  profile: { type: 'string' },
  links: { type: 'string' },
  origin: { type: 'string', multiple: true },
  'max-rooms': { type: 'string' },
  backups: { type: 'string' },
  'backup-every': { type: 'string' },
  'backup-count': { type: 'string' },
  'deploy-every': { type: 'string' },
  timeout: { type: 'string' },
  json: { type: 'boolean', default: false },
  health: { type: 'boolean' },
  add: { type: 'boolean' },
  'backup-now': { type: 'string' },
  release: { type: 'string' },
  forget: { type: 'string' },
  restore: { type: 'string' },
  room: { type: 'string' },
  site: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
} as const;

const COMMANDS = ['health', 'add', 'backup-now', 'release', 'forget', 'restore'] as const;

/** Returns null for `--help`. */
export function parseKeepCommand(args: string[]): KeepCommand | null {
  // Check for links first, because other error messages would print the link and its secret.
  const isAddress = (at: number): boolean => /^--(?:origin|site)(?:=|$)/.test(args[at] ?? '');
  const isLink = (arg: string, at: number): boolean =>
    /\b[cg]=[\w-]{16}/.test(arg) || (arg.includes('://') && !isAddress(at) && !isAddress(at - 1));
  if (args.some(isLink))
    throw new UsageError(
      'A link is a password, and other users can see command-line arguments. Put it in the --links file, or pass it to --add on standard input.',
    );
  const { values, tokens } = parseArgs({ args, options: FLAGS, tokens: true });
  if (values.help) return null;
  const names = tokens.flatMap((token) => (token.kind === 'option' ? token.name : []));
  const repeated = COMMANDS.find((name) => names.indexOf(name) !== names.lastIndexOf(name));
  if (repeated !== undefined) throw new UsageError(`--${repeated}: expected one room per command`);
  const profile = pathOf('--profile', values.profile);
  const task = taskOf(values);
  const links = values.links === undefined && task.kind !== 'keep' ? null : pathOf('--links', values.links);
  const backups = values.backups === undefined ? null : pathOf('--backups', values.backups);
  const settingsAfter = (former: KeeperSettings | null): KeeperSettings => {
    const file = links ?? former?.links;
    if (file === undefined)
      throw new UsageError('--links: expected a path, because no keeper has run on this profile');
    const kept = file === former?.links ? former : null;
    return settingsOf(values, file, backups ?? kept?.backups.folder ?? join(dirname(file), 'backups'), kept);
  };
  // Validate the values now, even if the command will be forwarded to a running keeper.
  settingsOf(values, '', '', null);
  return { task, profile, json: values.json, links, settingsAfter };
}

function settingsOf(
  values: GivenFlags,
  links: string,
  folder: string,
  former: KeeperSettings | null,
): KeeperSettings {
  const timeOf = (flag: 'backup-every' | 'deploy-every' | 'timeout', mostMs: number): number | undefined =>
    values[flag] === undefined ? undefined : durationOf(`--${flag}`, values[flag], 1000, mostMs);
  const countOf = (flag: 'backup-count' | 'max-rooms'): number | undefined =>
    values[flag] === undefined ? undefined : integerOf(`--${flag}`, values[flag], 1);
  return {
    links,
    origins: values.origin?.map((text) => addressOf('--origin', text).origin) ?? former?.origins ?? [],
    maxRooms: countOf('max-rooms') ?? former?.maxRooms ?? null,
    backups: {
      folder,
      everyMs: timeOf('backup-every', WEEK_MS) ?? former?.backups.everyMs ?? HOUR_MS,
      count: countOf('backup-count') ?? former?.backups.count ?? 24,
    },
    deployEveryMs: timeOf('deploy-every', WEEK_MS) ?? former?.deployEveryMs ?? 30_000,
    timeoutMs: timeOf('timeout', HOUR_MS) ?? former?.timeoutMs ?? 30_000,
  };
}

function taskOf(values: GivenFlags): KeepCommand['task'] {
  const [kind = 'keep', ...more] = COMMANDS.filter((name) => values[name] !== undefined);
  if (more.length > 0) throw new UsageError(`Expected only one of --${kind} and --${more.join(', --')}`);
  const room = values.room === undefined ? null : idOf('--room', values.room);
  if (room !== null && kind !== 'restore' && kind !== 'health')
    throw new UsageError('--room needs --restore or --health');
  if (values.site !== undefined && kind !== 'restore') throw new UsageError('--site needs --restore');
  if (kind === 'keep' || kind === 'add') return { kind };
  if (kind === 'health') return { kind, room };
  if (kind !== 'restore') return { kind, room: idOf(`--${kind}`, values[kind]) };
  const file = pathOf('--restore', values.restore);
  const site = values.site === undefined ? null : addressOf('--site', values.site).href;
  return { kind, file, site, room: room ?? roomOfBackup(file) ?? null };
}

function pathOf(option: string, text = ''): string {
  if (text === '') throw new UsageError(`${option}: expected a path`);
  return resolve(text);
}

function addressOf(option: string, text: string): URL {
  const url = /^https?:\/\//i.test(text) ? parseUrl(text) : null;
  if (url !== null) return url;
  throw new UsageError(`${option}: expected an address such as https://potluck.example`);
}

function idOf(option: string, text = ''): string {
  if (/^[\da-f]{8}$/.test(text)) return text;
  throw new UsageError(`${option}: expected a room id from the keeper’s output, such as 3fa9c1d2`);
}
