// The options, help and messages that `npm start` and the installed command `tabraft` share. This file uses no installed
// packages.

import { createRequire } from 'node:module';
import { isIP } from 'node:net';
import { parseArgs } from 'node:util';
import { shellOption } from '../../shared/text/shell.mjs';
import { reportUsageError, USAGE_STATUS, UsageError } from './usage-error.mjs';

const DEFAULT_PORT = 5173;
const STUN_PORT = 3478;
/** The names that `proxy-addr` has for ranges of addresses. */
const PROXY_RANGES = ['loopback', 'linklocal', 'uniquelocal'];
/** The placeholders that messages show instead of option values that may contain a secret. */
const SECRET_VALUES = { 'turn-secret': 'SECRET', redis: 'URL' };

/** The command line and help text for each way of starting the server. */
const COMMANDS = {
  /** Run from a checkout of the project. */
  start: {
    line: 'npm start --',
    does: 'Installs missing packages, builds the lab, and serves it with the signaling server on one port.',
    config: 'configuration file (default: config.json)',
    aboutConfig: 'docs/configuration.md lists the keys of config.json. Most changes need no restart.',
  },
  /** The installed package, run with `npx`. */
  npx: installed('npx --no-install tabraft'),
  /** The installed package, run from an npm script or from the PATH. */
  tabraft: installed('tabraft'),
};

function installed(line) {
  return {
    line,
    does: 'Without a subcommand, tabraft serves the lab or your app, with the signaling server on the same port.',
    config: 'JSON configuration file (default: built-in settings)',
    aboutConfig:
      'docs/configuration.md in the package lists the configuration keys. Most changes need no restart.',
  };
}

/** Returns whether the user started the installed command with `npx` or directly as `tabraft`. */
export function installedCommand(env) {
  return env.npm_command === 'exec' ? 'npx' : 'tabraft';
}

/** The command line with these options, such as `npx --no-install tabraft --port 5174`. */
export function commandLine(command, options) {
  return `${COMMANDS[command].line} ${options}`;
}

/** Returns the command line with one option added or replaced, keeping the user's other options. */
export function changedCommandLine(command, args, option) {
  const options = Object.entries({ ...parse(args), ...parse(option.split(' ')) });
  const words = options.flatMap(([name, values]) => [values].flat().map((value) => wordsOf(name, value)));
  return commandLine(command, words.join(' '));
}

function wordsOf(name, value) {
  if (value === true) return `--${name}`;
  return shellOption(`--${name}`, SECRET_VALUES[name] ?? value);
}

/** The usage line and the list of the subcommands. */
function aboutSubcommands(command, subcommands) {
  if (subcommands.length === 0) return '';
  return `       ${commandLine(command, 'SUBCOMMAND [ARGUMENT...]')}

Each subcommand has its own --help:

${subcommands.map(({ name, about }) => `  ${name.padEnd(16)}${about}`).join('\n')}
`;
}

function helpOf(command, subcommands) {
  const { does, config, aboutConfig } = COMMANDS[command];
  return `Usage: ${commandLine(command, '[OPTION...]')}
${aboutSubcommands(command, subcommands)}
${does}

  --serve FOLDER  serve your app's build folder, such as dist, instead of the lab (docs/deploying.md)
  --algorithm FILE
                  run your own algorithm in the lab, alongside Raft and ABD (docs/own-algorithm.md)
  --https         use HTTPS with a locally generated certificate, stored in .certificates/
  --host ADDRESS  listen on this address; 0.0.0.0 for all interfaces (default: localhost only)
  --port N        listen on this port; 0 for any free port (default: 5173)
  --origin URL    allow pages from this origin, such as https://example.org or app://bundle;
                  required for static hosting, extensions, native apps, and the lab behind a
                  reverse proxy; may be repeated
  --trust-proxy PROXIES
                  trust X-Forwarded-For from these reverse proxies: a hop count, or addresses such as
                  loopback or 10.0.0.0/8,192.0.2.7 (default: none); /healthz?address shows the
                  resulting client address (docs/signaling.md)
  --config FILE   ${config}
  --stun [[ADDRESS:]PORT]
                  run a STUN server so that more tabs connect directly (default: UDP port 3478 on all
                  addresses, regardless of --host)
  --no-relay      do not relay traffic for tabs that cannot connect directly
  --turn-secret SECRET
                  issue temporary credentials for the configured TURN servers, which must share this
                  secret (docs/deploying.md)
  --redis URL     share rooms with other servers through Redis, such as redis://10.0.0.5
                  (docs/signaling.md)
  --log json      log one JSON object per line (default: text)
  --version       show tabraft's version
  --help          show this help

The environment variables HOST, PORT and TURN_SECRET set defaults for --host, --port and --turn-secret.
Prefer TURN_SECRET, because other users on this machine can read command lines.
With --serve and PORT, the server listens on all interfaces, as hosting platforms expect.
Browsers require HTTPS except on localhost. To connect other devices, run
${commandLine(command, '--https --host 0.0.0.0')} (docs/configuration.md).
${aboutConfig}
SIGINT (Ctrl-C) and SIGTERM stop the server.
Exit status: 0 the server was stopped; 1 it could not start; 2 an argument is invalid.`;
}

/** Calls `start` with the options, or prints the version or the help, which lists `subcommands`. Reports invalid options. */
export async function runCommand(command, start, subcommands = []) {
  let options;
  try {
    options = readStartOptions(process.argv.slice(2), process.env);
  } catch (error) {
    if (!reportUsageError(error, commandLine(command, '--help'))) throw error;
    process.exitCode = USAGE_STATUS;
    return;
  }
  if (options.help) console.log(helpOf(command, subcommands));
  else if (options.version) console.log(createRequire(import.meta.url)('tabraft/package.json').version);
  else await start(options);
}

/** Reads the options from the command line, or else from the environment. Throws if one is invalid. */
export function readStartOptions(args, env) {
  const { help = false, https = false, host, port, origin = [], config = null, ...rest } = parse(args);
  const { redis = null, log = 'text', serve: appDir = null, stun, version = false } = rest;
  // The URL may contain a password, so the message must not include it.
  if (redis !== null && !(/^rediss?:\/\/[^/]/.test(redis) && URL.canParse(redis)))
    throw new UsageError('--redis: expected an address such as redis://10.0.0.5:6379');
  if (log !== 'text' && log !== 'json') throw new UsageError(`--log is "${log}": expected text or json`);
  if (config === '') throw new UsageError('--config is "": expected a file');
  if (appDir === '') throw new UsageError('--serve is "": expected a folder, such as dist');
  const { algorithm = null } = rest;
  if (algorithm !== null && appDir !== null)
    throw new UsageError('--algorithm is for the lab, so it cannot be combined with --serve');
  // If PORT is set for an app, assume a hosting platform. It connects from outside the container, so listen on all
  // interfaces.
  const defaultHost = appDir !== null && port === undefined && env.PORT ? '0.0.0.0' : undefined;
  const turnSecret = rest['turn-secret'] ?? (env.TURN_SECRET || null);
  if (turnSecret === '') throw new UsageError('--turn-secret is "": expected the secret of the TURN servers');
  return {
    help,
    version,
    https,
    host: host === undefined ? readHost('HOST', env.HOST || defaultHost) : readHost('--host', host),
    port: port === undefined ? readPort('PORT', env.PORT || undefined) : readPort('--port', port),
    origins: origin.map(readOrigin),
    config,
    algorithm,
    turnSecret,
    redis,
    appDir,
    relay: rest['no-relay'] !== true,
    stun: stun === undefined ? null : readStun(stun),
    trustProxy: readProxies(rest['trust-proxy']),
    log,
  };
}

function parse(args) {
  // parseArgs does not support optional values, so give a bare --stun its default.
  const isBare = (arg, at) => arg === '--stun' && (args[at + 1] ?? '-').startsWith('-');
  const { values } = parseArgs({
    args: args.map((arg, at) => (isBare(arg, at) ? `--stun=${STUN_PORT}` : arg)),
    options: {
      help: { type: 'boolean', short: 'h' },
      version: { type: 'boolean', short: 'v' },
      https: { type: 'boolean' },
      host: { type: 'string' },
      port: { type: 'string' },
      origin: { type: 'string', multiple: true },
      config: { type: 'string' },
      algorithm: { type: 'string' },
      'turn-secret': { type: 'string' },
      redis: { type: 'string' },
      serve: { type: 'string' },
      'no-relay': { type: 'boolean' },
      stun: { type: 'string' },
      'trust-proxy': { type: 'string' },
      log: { type: 'string' },
    },
  });
  return values;
}

function readPort(name, text) {
  if (text === undefined) return DEFAULT_PORT;
  const port = Number(text);
  if (/^\d+$/.test(text) && port <= 65_535) return port;
  throw new UsageError(`${name} is "${text}": expected a number from 0 to 65535`);
}

/** Parses the address to listen on. Returns null if none is given, which means loopback only. */
function readHost(name, text) {
  if (text === undefined) return null;
  const host = text.replace(/^\[(.*)\]$/, '$1');
  if (/^[A-Za-z0-9.:_-]{1,253}$/.test(host)) return host;
  throw new UsageError(`${name} is "${text}": expected an address or a name, such as 0.0.0.0`);
}

function readStun(text) {
  const [, host, port] = /^(?:([\w.-]+|\[[\da-f:.]+\]):)?(\d+)$/i.exec(text) ?? [];
  if (port === undefined)
    throw new UsageError(`--stun is "${text}": expected a port such as 3478, or 192.0.2.7:3478`);
  return { port: readPort('--stun', port), host: readHost('--stun', host) };
}

/** Parses `--trust-proxy`. Returns false, meaning that no proxy is trusted, if the option is absent. */
function readProxies(text) {
  if (text === undefined) return false;
  if (/^[1-9]\d?$/.test(text)) return Number(text);
  if (text.split(',').every((one) => isProxyRange(one.trim()))) return text;
  throw new UsageError(
    `--trust-proxy is "${text}": expected the number of proxies, or their addresses, such as loopback or 10.0.0.0/8`,
  );
}

function isProxyRange(text) {
  if (PROXY_RANGES.includes(text)) return true;
  const [, address = '', prefixBits = '1'] = /^([\da-f:.]+)(?:\/([1-9]\d*))?$/i.exec(text) ?? [];
  const family = isIP(address);
  return family !== 0 && Number(prefixBits) <= (family === 4 ? 32 : 128);
}

/** Duplicates the logic of src/shared/config/page-origin.ts, which this file cannot import. */
function readOrigin(text) {
  if (text === '*') return text;
  const { protocol, host } = URL.canParse(text) ? new URL(text) : { protocol: '', host: '' };
  if (host.includes('*'))
    throw new UsageError(`--origin is "${text}": origins are compared exactly, so list each one`);
  const isOfPage = host === '' ? protocol === 'file:' : !/^wss?:$/.test(protocol);
  if (isOfPage) return `${protocol}//${host}`.toLowerCase();
  throw new UsageError(
    `--origin is "${text}": expected the address of a site, such as https://example.org, or *`,
  );
}
