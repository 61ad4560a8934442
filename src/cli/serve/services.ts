import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { originOf } from '../../shared/config/page-origin.ts';
import { unlistedMembers } from '../../shared/config/rule-members.ts';
import { type Checked, type Config, parseConfig } from '../../shared/config/schema.ts';
import { decodeText } from '../../shared/text/decode.ts';
import { parseJson, repeatedKeys } from '../../shared/text/json.ts';
import { TextError } from '../../shared/text/place.ts';
import { oneLine } from '../../shared/text/printable.mjs';
import { shellOption } from '../../shared/text/shell.mjs';
import { AlgorithmFile } from './algorithm-file.ts';
import { Admission } from '../../../signaling/requests/admission.ts';
import { type IceSettings, withCredentials } from '../../../signaling/options/ice.ts';
import { type ServerLog, messageOf, textLog } from '../../../signaling/requests/log.ts';
import { checkOptions, type SignalingOptions } from '../../../signaling/options/options.ts';
import { parseTarget } from '../../../signaling/requests/request-target.ts';
import { Server } from '../../../signaling/server/server.ts';

/** These options take precedence over the configuration. */
export interface ServiceOptions extends Pick<
  SignalingOptions,
  'server' | 'path' | 'limits' | 'redis' | 'trustProxy'
> {
  /** The cluster's options (docs/configuration.md). Null: the defaults. */
  readonly configFile: string | null;
  /** A module with the user's own algorithm, which the lab then runs. */
  readonly algorithmFile?: string | null;
  /** The pages that may use the server, besides those that the configuration lists. */
  readonly origins?: readonly string[];
  /** The name under which the server listens, if it has one. */
  readonly host?: string | null;
  /** The secret shared with the TURN servers. If null, the configuration file's value applies. */
  readonly turnSecret?: string | null;
  /** False: the relay is off, whatever the configuration says. */
  readonly relay?: boolean;
  /**
   * Whether an app is served instead of the lab. If so, any host name is accepted, and the lab's `/config.json` is not
   * served.
   */
  readonly isApp?: boolean;
  readonly log?: ServerLog;
}

export interface Services {
  readonly signaling: Server;
  /** Answers `/healthz`, `/metrics`, and the lab's `/config.json` and algorithm. Passes other requests to `next`. */
  serveData(request: IncomingMessage, response: ServerResponse, next: () => void): void;
}

/** Starts the signaling, configuration and health endpoints. The dev server uses them too. */
export function startServices(services: ServiceOptions): Services {
  const {
    configFile,
    algorithmFile = null,
    origins = [],
    host,
    turnSecret = null,
    isApp = false,
    log = textLog,
    ...options
  } = services;
  const algorithm = algorithmFile === null ? null : new AlgorithmFile(algorithmFile);
  let lastValid: Config | null = null;
  let lastWarnings: readonly string[] = [];
  /** The file is read on every request, so log only the warnings that are new since the previous read. */
  const readAndWarn = (): Checked<Config> => {
    const { warnings, ...checked } = readConfig(configFile, turnSecret, isApp);
    for (const warning of warnings) if (!lastWarnings.includes(warning)) log.warn(warning);
    lastWarnings = warnings;
    return checked;
  };
  /** The last valid configuration stays in use if an edit makes the file invalid. */
  const currentConfig = (): Config | null => {
    const checked = readAndWarn();
    if (checked.ok) lastValid = checked.config;
    return lastValid;
  };
  const ownNames = typeof host === 'string' ? [host.toLowerCase()] : [];
  const admission = new Admission({
    origins: () =>
      [...origins, ...(currentConfig()?.signaling.origins ?? [])].map((page) => originOf(page) ?? page),
    names: isApp ? null : ownNames,
    advice: (origin) => originAdvice(origin, configFile !== null),
    log,
  });
  const ice = (): IceSettings => iceOf(currentConfig());
  const surroundings = { admission, ice, proxyOption: '--trust-proxy', log };
  const signaling = new Server(checkOptions(withConfig(options, currentConfig())), surroundings);
  const startedAtMs = performance.now();
  /** Returns false, and responds, if the request names a host that is not this server. */
  const admitHost = (request: IncomingMessage, response: ServerResponse): boolean => {
    const rejection = admission.judgeHost(request);
    if (rejection === null) return true;
    signaling.counts.reject('unknown-host');
    respond(response, 403, { problems: [rejection.reason] });
    return false;
  };
  /** Reads the file for each request, so that an edit needs no restart. */
  const serveConfig = async (response: ServerResponse): Promise<void> => {
    const checked = readAndWarn();
    if (checked.ok) {
      respond(response, 200, { ...forPages(checked.config), algorithm: await algorithm?.currentPath() });
      return;
    }
    log.error(wrongConfig(configFile, ` ${checked.problems.join('; ')}`));
    respond(response, 500, { problems: checked.problems });
  };
  return {
    signaling,
    serveData(request, response, next) {
      const { path, query } = parseTarget(request.url);
      if (path === '/config.json' && !isApp) {
        if (admitHost(request, response)) void serveConfig(response);
      } else if (path.startsWith('/algorithm/') && algorithm !== null) {
        if (admitHost(request, response)) void algorithm.serve(path.slice(1) + query, response);
      } else if (path === '/healthz' && new URLSearchParams(query).has('address')) {
        // This is a query, because a new path could shadow an app's route.
        respond(response, 200, { address: signaling.addressOf(request) }, 'no-store');
      } else if (path === '/healthz') {
        const uptimeSeconds = Math.floor((performance.now() - startedAtMs) / 1000);
        respond(response, 200, { status: 'ok', uptimeSeconds, signaling: signaling.health() });
      } else if (path === '/metrics') {
        response.writeHead(200, {
          'Content-Type': 'text/plain; version=0.0.4; charset=utf-8',
          'Cache-Control': 'no-cache',
        });
        response.end(signaling.metrics());
      } else {
        next();
      }
    },
  };
}

/** Mentions the configuration only if the server was given a file, because it never looks for one by itself. */
function originAdvice(origin: string, hasFile: boolean): string {
  const flag = `start it with ${shellOption('--origin', origin)}`;
  return hasFile ? `${flag}, or add "${origin}" to signaling.origins in its configuration` : flag;
}

/** Adds the options that the server reads from its configuration only at its start. */
function withConfig(options: SignalingOptions, config: Config | null): SignalingOptions {
  if (config === null) return options;
  const { redis, relay, connectionsPerAddress } = config.signaling;
  const { relayRoomBytesPerSecond, relayAddressBytesPerSecond, relayServerBytesPerSecond } = config.signaling;
  const { textConnectionBytesPerSecond, textAddressBytesPerSecond, textServerBytesPerSecond } =
    config.signaling;
  const rates = {
    relayRoomBytesPerSecond,
    relayAddressBytesPerSecond,
    relayServerBytesPerSecond,
    textConnectionBytesPerSecond,
    textAddressBytesPerSecond,
    textServerBytesPerSecond,
  };
  return {
    ...options,
    limits: { connectionsPerAddress, ...rates, ...options.limits },
    redis: options.redis ?? redis,
    relay: relay && options.relay !== false,
  };
}

/** Returns the configuration for pages, without the server's own keys, which include its secrets. */
function forPages(config: Config): object {
  const { url, reconnectMs } = config.signaling;
  return {
    ...config,
    signaling: { url, reconnectMs },
    iceServers: withCredentials(iceOf(config)),
  };
}

function iceOf(config: Config | null): IceSettings {
  return { iceServers: config?.iceServers ?? [], turnSecret: config?.signaling.turnSecret ?? null };
}

/** A parsed configuration file. Duplicate keys are only warnings, because earlier releases accepted them. */
type ConfigFile = Checked<Config> & { readonly warnings: readonly string[] };

/** Reads and checks a configuration file. Null: the defaults. `turnSecret` takes precedence over the file's. */
export function readConfig(file: string | null, turnSecret: string | null = null, isApp = false): ConfigFile {
  if (file === null) return { ...parseConfig({}, turnSecret), warnings: [] };
  try {
    const text = decodeText(readFileSync(file));
    const checked = parseConfig(parseJson(text), turnSecret);
    const repeated = repeatedKeys(text);
    // Report duplicate keys too, because the overridden value may explain a problem.
    if (!checked.ok)
      return { ok: false, problems: [...checked.problems, ...repeated].map(oneLine), warnings: [] };
    const idle = isApp ? labSettingsIn(checked.config) : waitingRulesIn(checked.config);
    return {
      ...checked,
      warnings: [...repeated, ...idle].map((warning) => oneLine(`${basename(file)}: ${warning}`)),
    };
  } catch (error) {
    const reason = error instanceof TextError ? 'not JSON' : 'cannot be read';
    const message = messageOf(error);
    return { ok: false, problems: [`${basename(file)}: ${reason}: ${message}`], warnings: [] };
  }
}

/** Describes the rules for members that are not in `servers`. They are valid, because a later tab gets that name. */
function waitingRulesIn(config: Config): string[] {
  return unlistedMembers(config).map(
    ({ path, name, joins }) =>
      `${path}: "${name}" is not in servers, so the rule applies to it only once ${joins} members have joined`,
  );
}

/** Describes the changed settings that only the lab reads. They are valid, because one file may serve both uses. */
function labSettingsIn(config: Config): string[] {
  const defaults = parseConfig({});
  return (['servers', 'timing', 'storage', 'proxy', 'trace', 'limits'] as const)
    .filter((key) => defaults.ok && !isDeepStrictEqual(config[key], defaults.config[key]))
    .map((key) => `${key}: only the lab reads this key, so it has no effect with --serve`);
}

export function wrongConfig(configFile: string | null, problems: string): string {
  return `${basename(configFile ?? 'The built-in configuration')} is invalid:${problems}`;
}

export function respond(
  response: ServerResponse,
  status: number,
  body: string | object,
  caching: 'no-cache' | 'no-store' = 'no-cache',
): void {
  const isText = typeof body === 'string';
  response.writeHead(status, {
    'Content-Type': isText ? 'text/plain; charset=utf-8' : 'application/json; charset=utf-8',
    'Cache-Control': caching,
  });
  response.end(isText ? body : JSON.stringify(body));
}
