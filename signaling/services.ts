import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { basename } from 'node:path';
import { NODE_DEFAULTS } from '../src/config/node-config.ts';
import { type Checked, type Config, isTurnServer, parseConfig } from '../src/config/schema.ts';
import { decodeText } from '../src/text/decode.ts';
import { parseJson } from '../src/text/json.ts';
import { TextError } from '../src/text/place.ts';
import { Admission, originOf } from './admission.ts';
import { type Log, textLog } from './log.ts';
import { checkOptions, type SignalingOptions } from './options.ts';
import { type SignalingServer, startSignaling } from './server.ts';
import { createTurnCredentials } from './turn.ts';

export interface ServiceOptions extends Omit<SignalingOptions, 'origins'> {
  /** The cluster's options (docs/configuration.md). Null: the defaults. */
  readonly configFile: string | null;
  /** The pages that may use the server, besides those that the configuration lists. */
  readonly origins?: readonly string[];
  /** The name under which the server listens, if it has one. */
  readonly host?: string | null;
  /** What the server shares with the TURN servers. Null: what the configuration says. */
  readonly turnSecret?: string | null;
  readonly log?: Log;
}

export interface Services {
  readonly signaling: SignalingServer;
  /** Answers `/config.json`, `/healthz` and `/metrics`, and passes all other requests to `next`. */
  answerData(request: IncomingMessage, response: ServerResponse, next: () => void): void;
}

/** Starts what a server offers beside the page: signaling, configuration and health. The dev server uses it too. */
export function startServices(services: ServiceOptions): Services {
  const { configFile, origins = [], host, turnSecret = null, log = textLog, ...options } = services;
  let configured: readonly string[] = [];
  const admission = new Admission({
    origins: () => {
      const config = readConfig(configFile, turnSecret);
      // An edit that goes wrong must not lock out the pages that were listed before.
      if (config.ok) configured = config.config.signaling.origins;
      return [...origins, ...configured].map((page) => originOf(page) ?? page);
    },
    names: typeof host === 'string' ? [host.toLowerCase()] : [],
    advice: (origin) =>
      `start it with --origin ${origin}, or add "${origin}" to signaling.origins in its configuration`,
    log,
  });
  const signaling = startSignaling(checkOptions(options), admission, log);
  const startedAtMs = performance.now();
  /** Reads the file for each request, so that an edit needs no restart. */
  const answerConfig = (request: IncomingMessage, response: ServerResponse): void => {
    const refusal = admission.judgeHost(request);
    if (refusal !== null) {
      signaling.counts.refuse('unknown-host');
      answer(response, 403, { problems: [refusal.reason] });
      return;
    }
    const checked = readConfig(configFile, turnSecret);
    if (checked.ok) {
      answer(response, 200, forPages(checked.config));
      return;
    }
    log.error(wrongConfig(configFile, ` ${checked.problems.join('; ')}`));
    answer(response, 500, { problems: checked.problems });
  };
  return {
    signaling,
    answerData(request, response, next) {
      const path = request.url?.split('?')[0];
      if (path === '/config.json') {
        answerConfig(request, response);
      } else if (path === '/healthz') {
        const uptimeSeconds = Math.floor((performance.now() - startedAtMs) / 1000);
        answer(response, 200, { status: 'ok', uptimeSeconds, signaling: signaling.health() });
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

/**
 * Without what is for this server only. Pages refuse a key that they do not know, and a page of release 0.0.1 may
 * still come. So a newer key is sent only if it does not have its default.
 */
function forPages({ signaling, timing, iceServers, ...rest }: Config): object {
  const { url, reconnectMs, turnSecret } = signaling;
  const { removeLearnerMs, ...known } = timing;
  const hasDefault = removeLearnerMs === NODE_DEFAULTS.timing.removeLearnerMs;
  return {
    ...{ ...rest, timing: hasDefault ? known : timing, signaling: { url, reconnectMs } },
    iceServers: iceServers.map((server) =>
      turnSecret === null ? server : withCredentials(server, turnSecret),
    ),
  };
}

/** A TURN server with credentials of its own keeps them. */
function withCredentials(server: Config['iceServers'][number], turnSecret: string): object {
  const isComplete = server.username !== undefined && server.credential !== undefined;
  return isComplete || !isTurnServer(server) ? server : { ...server, ...createTurnCredentials(turnSecret) };
}

/** Reads and checks a configuration file. Null: the defaults. `turnSecret` takes precedence over the file's. */
export function readConfig(file: string | null, turnSecret: string | null = null): Checked<Config> {
  if (file === null) return parseConfig({}, turnSecret);
  try {
    return parseConfig(parseJson(decodeText(readFileSync(file))), turnSecret);
  } catch (error) {
    const reason = error instanceof TextError ? 'not JSON' : 'cannot be read';
    const message = error instanceof Error ? error.message : String(error);
    return { ok: false, problems: [`${basename(file)}: ${reason}: ${message}`] };
  }
}

export function wrongConfig(configFile: string | null, problems: string): string {
  return `${basename(configFile ?? 'The built-in configuration')} is wrong:${problems}`;
}

export function answer(response: ServerResponse, status: number, body: string | object): void {
  const isText = typeof body === 'string';
  response.writeHead(status, {
    'Content-Type': isText ? 'text/plain; charset=utf-8' : 'application/json; charset=utf-8',
    'Cache-Control': 'no-cache',
  });
  response.end(isText ? body : JSON.stringify(body));
}
