import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { roomOfBackup, type BackupPolicy } from '../keep/backups.ts';
import { HOME } from './home/checkout.ts';
import { durationOf, integerOf, UsageError, usageOf } from './usage.ts';

export const KEEP_HELP = `${usageOf(
  'keep',
  '--profile DIR --links FILE [OPTION]...',
  '--profile DIR --links FILE --restore FILE [--room ID]',
  '--profile DIR --links FILE --release ID',
  '--profile DIR --health [--json]',
)}

Keeps rooms open: it opens the app's page with each link in a headless Chromium, as the room's keeper.

  --profile DIR        the folder for the browser's data
  --links FILE         one member's link on each line; # starts a comment
  --backups DIR        the folder for backups (default: backups, beside the links)
  --backup-every TIME  the time between two backups of a room (default: 60m)
  --backup-count N     how many backups of each room stay (default: 24)
  --deploy-every TIME  the time between two checks for a new deploy (default: 30s)
  --timeout TIME       how long a page may take to load, open its room or answer (default: 30s)
  --json               print each line as JSON${HOME.aboutJson}
  --health             print the states of a running keeper; exit with 0 only if all are ready
  --restore FILE       replace a room by its backup, write the new link into the links, and exit
  --room ID            the room to replace (default: the start of the backup's name)
  --release ID         give a room back to its members, of whom one must have it open, and exit

See ${HOME.doc('keepers.md')}.`;

/** All paths are absolute. */
export interface KeepOptions {
  readonly kind: 'browser';
  readonly task:
    | { readonly kind: 'keep' }
    | { readonly kind: 'restore'; readonly room: string; readonly file: string }
    | { readonly kind: 'release'; readonly room: string };
  readonly profile: string;
  readonly links: string;
  readonly backups: BackupPolicy;
  readonly deployEveryMs: number;
  readonly timeoutMs: number;
  readonly json: boolean;
}

type KeepCommand =
  | KeepOptions
  | { readonly kind: 'help' }
  | { readonly kind: 'health'; readonly profile: string; readonly json: boolean };

const HOUR_MS = 3_600_000;
const WEEK_MS = 7 * 24 * HOUR_MS;

const FLAGS = {
  profile: { type: 'string' },
  links: { type: 'string' },
  backups: { type: 'string' },
  'backup-every': { type: 'string', default: '60m' },
  'backup-count': { type: 'string', default: '24' },
  'deploy-every': { type: 'string', default: '30s' },
  timeout: { type: 'string', default: '30s' },
  json: { type: 'boolean', default: false },
  health: { type: 'boolean' },
  restore: { type: 'string' },
  room: { type: 'string' },
  release: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
} as const;

export function parseKeepCommand(args: string[]): KeepCommand {
  // Other errors would quote the link.
  if (args.some((arg) => /:\/\/|\b[cg]=[\w-]{16}/.test(arg)))
    throw new UsageError(
      'A link is a password, and other users can see arguments. Put it into the file of --links.',
    );
  const { values } = parseArgs({ args, options: FLAGS });
  const { json, health, restore, release } = values;
  if (values.help) return { kind: 'help' };
  if ([health, restore, release].filter((value) => value !== undefined).length > 1)
    throw new UsageError('Expected only one of --health, --restore and --release');
  const profile = pathOf('--profile', values.profile);
  if (health) return { kind: 'health', profile, json };
  const links = pathOf('--links', values.links);
  return {
    kind: 'browser',
    task: taskOf(values),
    profile,
    links,
    backups: {
      folder: pathOf('--backups', values.backups ?? join(dirname(links), 'backups')),
      everyMs: durationOf('--backup-every', values['backup-every'], 1000, WEEK_MS),
      count: integerOf('--backup-count', values['backup-count'], 1),
    },
    deployEveryMs: durationOf('--deploy-every', values['deploy-every'], 1000, WEEK_MS),
    timeoutMs: durationOf('--timeout', values.timeout, 1000, HOUR_MS),
    json,
  };
}

function taskOf({
  restore,
  room,
  release,
}: {
  restore?: string;
  room?: string;
  release?: string;
}): KeepOptions['task'] {
  if (restore !== undefined)
    return {
      kind: 'restore',
      file: pathOf('--restore', restore),
      room: idOf('--room', room ?? roomOfBackup(restore)),
    };
  if (room !== undefined) throw new UsageError('--room needs --restore');
  return release === undefined ? { kind: 'keep' } : { kind: 'release', room: idOf('--release', release) };
}

function pathOf(option: string, text = ''): string {
  if (text === '') throw new UsageError(`${option}: expected a path`);
  return resolve(text);
}

function idOf(option: string, text = ''): string {
  if (/^[\da-f]{8}$/.test(text)) return text;
  throw new UsageError(`${option}: expected the id of a room as the keeper prints it, such as 3fa9c1d2`);
}
