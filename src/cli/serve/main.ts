import { X509Certificate } from 'node:crypto';
import { basename } from 'node:path';
import { OWN_NAMES, type Reach, reachOf, urlOf } from './addresses.ts';
import { type Certificate, certificateFor } from './certificate.ts';
import { unreadConfigNotice } from './unread-config.ts';
import { AUTHORITY_PATH, type RunningServer, startServer, StartProblem } from './http.ts';
import { MissingClient } from '../../../signaling/redis/redis.ts';
import { SIGNALING_PATH } from '../../../signaling/protocol/messages.ts';
import { jsonLog, type ServerLog, messageOf, textLog } from '../../../signaling/requests/log.ts';

/** The options of the command line. */
export interface CommandOptions {
  https: boolean;
  /** Null: only this machine. */
  host: string | null;
  port: number;
  /** The sites whose pages may use the server, besides its own. `*`: all. */
  origins: string[];
  /** The file given with `--config`. Null: there was none. */
  config: string | null;
  /** The file given with `--algorithm`. Null: there was none. */
  algorithm: string | null;
  /** The secret shared with the TURN servers. If null, the configuration file's value applies. */
  turnSecret: string | null;
  /** The Redis URL through which servers share their rooms. If null, the configuration file's value applies. */
  redis: string | null;
  /** The folder given with `--serve`. Null: the server serves the lab. */
  appDir: string | null;
  /** False: the relay is off, whatever the configuration says. */
  relay: boolean;
  /** The server's STUN port. Null: none. A `host` of null means all addresses. */
  stun: { port: number; host: string | null } | null;
  /** The number of reverse proxies in front of the server, or their addresses. False: it trusts none. */
  trustProxy: false | number | string;
  log: 'text' | 'json';
}

export interface ServeOptions extends CommandOptions {
  /** Returns the operator's command with this option added or replaced, for advice in an error message. */
  commandLine: (option: string) => string;
  /** The directory of the built page. */
  distDir: string;
  /** The directory for the certificate of `--https`. */
  certificatesDir: string;
}

/** Serves until a signal ends the process. If the server cannot start, it prints the reason and sets exit code 1. */
export async function serve(options: ServeOptions): Promise<void> {
  const log = options.log === 'json' ? jsonLog : textLog;
  try {
    await start(options, log);
  } catch (error) {
    if (error instanceof StartProblem) log.error(adviceOn(error, options.commandLine));
    else log.error(error instanceof MissingClient ? error.message : stackOf(error));
    process.exitCode = 1;
  }
}

async function start(options: ServeOptions, log: ServerLog): Promise<void> {
  const { https, host, port, origins, config, turnSecret, redis, distDir, certificatesDir } = options;
  const { appDir, relay, stun, trustProxy } = options;
  const unread = unreadConfigNotice(config);
  if (unread !== null) log.warn(unread);
  const reach = reachOf(host);
  const certificate = https ? await findCertificate(reach, certificatesDir) : null;
  const server = await startServer({
    port,
    host,
    origins,
    turnSecret,
    redis,
    distDir,
    log,
    tls: certificate,
    configFile: config,
    algorithmFile: options.algorithm,
    appDir,
    relay,
    stun,
    trustProxy,
  });
  stopOnSignals(server, log);
  if (options.log === 'json') {
    const stunPort = server.stunPort ?? undefined;
    log.info('The server listens.', { port: server.port, stunPort, fingerprint: certificate?.fingerprint });
  } else {
    for (const line of greeting(reach, server, certificate, appDir)) log.info(line);
  }
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

function adviceOn({ message, wayOut }: StartProblem, commandLine: ServeOptions['commandLine']): string {
  return wayOut === null ? message : `${message}, as in ${commandLine(wayOut)}`;
}

/**
 * A second Ctrl-C ends the process immediately. A second SIGTERM does not, because npm forwards the signal even when
 * the whole process group has already received it.
 */
function stopOnSignals(server: RunningServer, log: ServerLog): void {
  let isStopping = false;
  const onSignal = (): void => {
    if (isStopping) return;
    isStopping = true;
    void stop(server, log);
  };
  process.once('SIGINT', onSignal).on('SIGTERM', onSignal);
  // Windows has no SIGTERM. A process manager there can send Ctrl-Break.
  process.once('SIGBREAK', onSignal);
}

async function stop(server: RunningServer, log: ServerLog): Promise<void> {
  log.info('Stopping.');
  await server.close();
  process.exit(0);
}

async function findCertificate({ here, elsewhere }: Reach, directory: string): Promise<Certificate> {
  const names = [...new Set([...OWN_NAMES, ...here, ...elsewhere])];
  try {
    return await certificateFor(names, { directory, nowMs: Date.now() });
  } catch (error) {
    const reason = messageOf(error);
    throw new StartProblem(
      `Cannot create a certificate because ${basename(directory)}/ cannot be used: ${reason}`,
    );
  }
}

/**
 * The startup message: the page's URLs, and any advice on certificates and network access. Each URL is an origin with
 * its own storage, so a tab at another one joins a cluster only with that cluster's `#c=…` appended.
 */
function greeting(
  { here, elsewhere }: Reach,
  { port, stunPort }: RunningServer,
  certificate: Certificate | null,
  appDir: string | null,
): string[] {
  const scheme = certificate === null ? 'http' : 'https';
  const urls = (hosts: readonly string[]) => hosts.map((host) => urlOf(scheme, host, port));
  return [
    ...urls(here).map((url) => `tabraft: ${url}`),
    ...urls(elsewhere).map((url) => `tabraft: ${url} from any device on this network`),
    ...(stunPort === null
      ? []
      : [`STUN is listening on UDP port ${stunPort}. Open this port in your firewall.`]),
    ...(certificate === null ? [] : aboutCertificate(certificate)),
    ...(elsewhere.length === 0 ? [] : aboutNetwork(certificate, urls(elsewhere), appDir !== null)),
    appDir === null
      ? 'Open it in three tabs to form a cluster. Ctrl-C stops the server.'
      : `Serving ${appDir}, with signaling at ${SIGNALING_PATH}. Ctrl-C stops the server.`,
  ];
}

function aboutCertificate({ madeBecause, fingerprint }: Certificate): string[] {
  return [
    ...(madeBecause === null ? [] : [`Created a new certificate because ${madeBecause}.`]),
    'The certificate is locally generated, so each browser shows a warning once. Its SHA-256 fingerprint:',
    `  ${fingerprint}`,
  ];
}

/** iPhones block the page's connections until the authority is trusted. Accepting the warning is not enough. */
function aboutAuthority(authority: string, url: string): string[] {
  return [
    `iPhones and iPads must trust this certificate authority first (see docs/configuration.md): ${new URL(AUTHORITY_PATH, url).href}`,
    `  ${new X509Certificate(authority).fingerprint256}`,
  ];
}

function aboutNetwork(certificate: Certificate | null, [url]: readonly string[], isApp: boolean): string[] {
  if (certificate === null) {
    const https = isApp ? 'HTTPS, which a hosting platform or a reverse proxy provides' : '--https';
    return [`Browsers on other devices need ${https}.`];
  }
  const { authority } = certificate;
  return [
    ...(authority === null || url === undefined ? [] : aboutAuthority(authority, url)),
    'To get a link that other devices can use, open the network address instead of localhost.',
    'Anyone on this network who has the link can read, write and delete all data in the cluster.',
    'Tabs connect only to this server, to each other, and to servers listed in the configuration.',
  ];
}
