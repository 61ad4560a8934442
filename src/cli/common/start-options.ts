// The server's options, which `npm start` and the installed command `tabraft` share.

import { createRequire } from 'node:module';
import { isIP } from 'node:net';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { CommandOptions } from '../serve/main.ts';
import { hasWildcardHost, originOf, WILDCARD_ADVICE } from '../../shared/config/page-origin.ts';
import { shellOption } from '../../shared/text/shell.mjs';
import { integer, nonEmpty, parse, parseValue, repeated } from './flags.ts';
import { reportUsageError, USAGE_STATUS, UsageError } from './usage-error.mjs';

const DEFAULT_PORT = 5173;
const STUN_PORT = 3478;
/** The names that `proxy-addr` has for ranges of addresses. */
const PROXY_RANGES = ['loopback', 'linklocal', 'uniquelocal'];
/** The placeholders that messages show instead of option values that may contain a secret. */
const SECRET_VALUES: Readonly<Record<string, string>> = { '--turn-secret': 'SECRET', '--redis': 'URL' };

/** The ways to start the server: in a checkout, with `npx`, and from an npm script or the PATH. */
const COMMAND_LINES = { start: 'npm start --', npx: 'npx --no-install tabraft', tabraft: 'tabraft' };
type CommandName = keyof typeof COMMAND_LINES;

const IN_CHECKOUT = {
  does: 'Installs missing packages, builds the lab, and serves it with the signaling server on one port.',
  config: 'configuration file (default: config.json)',
  aboutConfig: 'docs/configuration.md lists the keys of config.json.',
};
const INSTALLED = {
  does: 'Without a subcommand, tabraft serves the lab or your app, with the signaling server on the same port.',
  config: 'JSON configuration file (default: built-in settings)',
  aboutConfig: 'docs/configuration.md in the package lists the configuration keys.',
};

type Environment = Readonly<Record<string, string | undefined>>;

export interface Subcommand {
  readonly name: string;
  readonly about: string;
}

const readPort = integer(0, 65_535);

function serverCommand(name: CommandName, subcommands: readonly Subcommand[] = []) {
  const { does, config, aboutConfig } = name === 'start' ? IN_CHECKOUT : INSTALLED;
  const { version } = createRequire(import.meta.url)('tabraft/package.json') as { version: string };
  return new Command(COMMAND_LINES[name])
    .description(does)
    .option(
      '--serve <folder>',
      "serve your app's build folder, such as dist, instead of the lab (docs/deploying.md)",
      nonEmpty('a folder, such as dist'),
    )
    .addOption(
      new Option(
        '--algorithm <file>',
        'run your own algorithm in the lab, alongside Raft and ABD (docs/own-algorithm.md)',
      ).conflicts('serve'),
    )
    .option('--https', 'use HTTPS with a locally generated certificate, stored in .certificates/')
    .option(
      '--host <address>',
      'listen on this address; 0.0.0.0 for all interfaces (default: localhost only)',
      readHost,
    )
    .option('--port <n>', `listen on this port; 0 for any free port (default: ${DEFAULT_PORT})`, readPort)
    .option(
      '--origin <url>',
      'allow pages from this origin, such as https://example.org or app://bundle; required for static hosting, extensions, native apps, and the lab behind a reverse proxy; may be repeated',
      repeated(readOrigin),
    )
    .option(
      '--trust-proxy <proxies>',
      'trust X-Forwarded-For from these reverse proxies: a hop count, or addresses such as loopback or 10.0.0.0/8,192.0.2.7 (default: none); /healthz?address shows the resulting client address (docs/signaling.md)',
      readProxies,
    )
    .option('--config <file>', config, nonEmpty('a file'))
    .option(
      '--stun [[address:]port]',
      `run a STUN server so that more tabs connect directly (default: UDP port ${STUN_PORT} on all addresses, regardless of --host)`,
      readStun,
    )
    .option('--no-relay', 'do not relay traffic for tabs that cannot connect directly')
    .option(
      '--turn-secret <secret>',
      'issue temporary credentials for the configured TURN servers, which must share this secret (docs/deploying.md)',
      nonEmpty('the secret of the TURN servers'),
    )
    .option(
      '--redis <url>',
      'share rooms with other servers through Redis, such as redis://10.0.0.5 (docs/signaling.md)',
      readRedis,
    )
    .addOption(
      new Option('--log <format>', 'json logs one JSON object per line')
        .choices(['text', 'json'] as const)
        .default('text' as const),
    )
    .version(version, '-v, --version', "print tabraft's version")
    .addHelpText(
      'after',
      `${aboutSubcommands(name, subcommands)}
The environment variables HOST, PORT and TURN_SECRET set defaults for --host, --port and --turn-secret.
Prefer TURN_SECRET, because other users on this machine can read command lines.
With --serve and PORT, the server listens on all interfaces, as hosting platforms expect.
Browsers require HTTPS except on localhost. To connect other devices, run
${commandLine(name, '--https --host 0.0.0.0')} (docs/configuration.md).
${aboutConfig} Most changes need no restart.
SIGINT (Ctrl-C) and SIGTERM stop the server.
Exit status: 0 the server was stopped; 1 it could not start; 2 an argument is invalid.`,
    );
}

function aboutSubcommands(name: CommandName, subcommands: readonly Subcommand[]): string {
  if (subcommands.length === 0) return '';
  const lines = subcommands.map((each) => `  ${each.name.padEnd(10)}${each.about}`);
  return `\nSubcommands, each with its own help (${commandLine(name, '<subcommand> --help')}):\n${lines.join('\n')}\n`;
}

/** Returns whether the user started the installed command with `npx` or directly as `tabraft`. */
export function installedCommand(env: Environment): CommandName {
  return env['npm_command'] === 'exec' ? 'npx' : 'tabraft';
}

/** The command line with these options, such as `npx --no-install tabraft --port 5174`. */
export function commandLine(name: CommandName, options: string): string {
  return `${COMMAND_LINES[name]} ${options}`;
}

/** Returns the command line with one option added or replaced, keeping the user's other options. */
export function changedCommandLine(name: CommandName, args: readonly string[], option: string): string {
  const wordsByFlag = { ...wordsOf(args), ...wordsOf(option.split(' ')) };
  return commandLine(name, Object.values(wordsByFlag).flat().join(' '));
}

/** The words with which a shell repeats each flag in `args`, without secrets. */
function wordsOf(args: readonly string[]): Record<string, string[]> {
  const command = serverCommand('tabraft');
  const wordsByFlag: Record<string, string[]> = {};
  for (const option of command.options) {
    const flag = `--${option.name()}`;
    command.on(`option:${option.name()}`, (value: unknown) => {
      const words = typeof value === 'string' ? shellOption(flag, SECRET_VALUES[flag] ?? value) : flag;
      (wordsByFlag[flag] ??= []).push(words);
    });
  }
  parse(command, args);
  return wordsByFlag;
}

/** Calls `start` with the options of this process, or reports an invalid one. The help lists `subcommands`. */
export async function runCommand(
  name: CommandName,
  start: (options: CommandOptions) => Promise<void>,
  subcommands: readonly Subcommand[] = [],
): Promise<void> {
  let options: CommandOptions;
  try {
    options = readStartOptions(process.argv.slice(2), process.env, serverCommand(name, subcommands));
  } catch (error) {
    if (!reportUsageError(error, commandLine(name, '--help'))) throw error;
    process.exitCode = USAGE_STATUS;
    return;
  }
  await start(options);
}

/** Reads the options from the command line, or else from the environment. Throws if one is invalid. */
export function readStartOptions(
  args: readonly string[],
  env: Environment,
  command = serverCommand('tabraft'),
): CommandOptions {
  const flags = parse(command, args).opts();
  // Commander's own `env()` would take an empty variable for a value.
  const variable = <T>(name: string, read: (text: string) => T): T | undefined =>
    env[name] ? parseValue(name, env[name], read) : undefined;
  // If PORT is set for an app, assume a hosting platform. It connects from outside the container, so listen on all
  // interfaces.
  const defaultHost = flags.serve !== undefined && flags.port === undefined && env['PORT'] ? '0.0.0.0' : null;
  return {
    https: flags.https ?? false,
    host: flags.host ?? variable('HOST', readHost) ?? defaultHost,
    port: flags.port ?? variable('PORT', readPort) ?? DEFAULT_PORT,
    origins: flags.origin ?? [],
    config: flags.config ?? null,
    algorithm: flags.algorithm ?? null,
    turnSecret: flags.turnSecret ?? variable('TURN_SECRET', String) ?? null,
    redis: flags.redis ?? null,
    appDir: flags.serve ?? null,
    relay: flags.relay,
    stun: flags.stun === true ? { port: STUN_PORT, host: null } : (flags.stun ?? null),
    trustProxy: flags.trustProxy ?? false,
    log: flags.log,
  };
}

function readHost(text: string): string {
  const host = text.replace(/^\[(.*)\]$/, '$1');
  if (/^[A-Za-z0-9.:_-]{1,253}$/.test(host)) return host;
  throw new InvalidArgumentError('Expected an address or a name, such as 0.0.0.0.');
}

function readStun(text: string): NonNullable<CommandOptions['stun']> {
  const [, host, port] = /^(?:([\w.-]+|\[[\da-f:.]+\]):)?(\d+)$/i.exec(text) ?? [];
  if (port === undefined) throw new InvalidArgumentError('Expected a port such as 3478, or 192.0.2.7:3478.');
  return { port: readPort(port), host: host === undefined ? null : readHost(host) };
}

function readRedis(text: string): string {
  if (/^rediss?:\/\/[^/]/.test(text) && URL.canParse(text)) return text;
  // Commander's message would include the URL, which may contain a password.
  throw new UsageError('--redis: expected an address such as redis://10.0.0.5:6379');
}

function readProxies(text: string): number | string {
  if (/^[1-9]\d?$/.test(text)) return Number(text);
  if (text.split(',').every((one) => isProxyRange(one.trim()))) return text;
  throw new InvalidArgumentError(
    'Expected the number of proxies, or their addresses, such as loopback or 10.0.0.0/8.',
  );
}

function isProxyRange(text: string): boolean {
  if (PROXY_RANGES.includes(text)) return true;
  const [, address = '', prefixBits = '1'] = /^([\da-f:.]+)(?:\/([1-9]\d*))?$/i.exec(text) ?? [];
  const family = isIP(address);
  return family !== 0 && Number(prefixBits) <= (family === 4 ? 32 : 128);
}

function readOrigin(text: string): string {
  if (hasWildcardHost(text)) throw new InvalidArgumentError(`Wildcards do not work: ${WILDCARD_ADVICE}.`);
  const origin = text === '*' ? text : originOf(text);
  if (origin !== null) return origin;
  throw new InvalidArgumentError('Expected the address of a site, such as https://example.org, or *.');
}
