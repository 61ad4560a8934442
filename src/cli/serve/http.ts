import { X509Certificate } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { isIPv6, Server as NetServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { whyNoAlgorithm } from './algorithm-file.ts';
import { AppFiles, isInside } from './app-files.ts';
import { INVITATION, LAB_FRAGMENT, restoreLink } from './encoded-links.ts';
import { PageFiles } from './files.ts';
import { type ServerLog, messageOf, textLog } from '../../../signaling/requests/log.ts';
import type { SignalingLimits, StunAddress } from '../../../signaling/options/options.ts';
import { parseTarget } from '../../../signaling/requests/request-target.ts';
import { respond, readConfig, startServices, wrongConfig } from './services.ts';
import { UnansweredRequests } from './unanswered.ts';
import { offerUpgrades } from '../../../signaling/requests/upgrades.ts';

export interface ServerOptions {
  /** 0: any free port. */
  port: number;
  /** Null: only this machine, as 127.0.0.1 and, if it has IPv6, ::1. */
  host: string | null;
  /**
   * Certificate and key in PEM. Without them, the server uses plain HTTP, and browsers run the page only at
   * localhost. Devices can load the certificate of `authority` at `AUTHORITY_PATH`, to trust the server.
   */
  tls?: { readonly cert: string; readonly key: string; readonly authority?: string | null } | null;
  /** The directory with the output of `vite build`. */
  distDir: string;
  /** The directory with an app's build, which is then served in place of the lab. */
  appDir?: string | null;
  /** The cluster's options (docs/configuration.md). Null: the defaults. */
  configFile: string | null;
  /** A module with the user's own algorithm, which the lab then runs. */
  algorithmFile?: string | null;
  /** Origins of pages that may use signaling, besides the server's own pages and those that the configuration lists. */
  origins?: readonly string[];
  /** The secret shared with the TURN servers. If null, the configuration file's value applies. */
  turnSecret?: string | null;
  /** The Redis URL through which servers share their rooms. If null, the configuration file's value applies. */
  redis?: string | null;
  /** False: the relay is off, whatever the configuration says. */
  relay?: boolean;
  /** The server's STUN port. Null: none. */
  stun?: StunAddress | null;
  /** The number of reverse proxies in front of the server, or their addresses. False: it trusts none. */
  trustProxy?: false | number | string;
  limits?: Partial<SignalingLimits>;
  log?: ServerLog;
}

export interface RunningServer {
  port: number;
  /** The STUN port, or null if STUN is off. */
  stunPort: number | null;
  close(): Promise<void>;
}

/** The server cannot start. The message says why. */
export class StartProblem extends Error {
  constructor(
    message: string,
    /** Command-line options that would avoid the problem, if there are any. */
    readonly wayOut: string | null = null,
  ) {
    super(message);
  }
}

/** iPhones and Android offer to install the certificate that they load from this path. */
export const AUTHORITY_PATH = '/authority.crt';

/** How long a stopping server waits for responses in flight. */
const RESPONSE_TIMEOUT_MS = 5000;

/**
 * How long an idle connection stays open. A load balancer must close it first, or it may send a request just as the server
 * closes, and respond with 502. Load balancers commonly wait for one to ten minutes, and Node for five seconds.
 */
const KEEP_ALIVE_MS = 620_000;

/** An app is served without a Content-Security-Policy, because the server cannot know which sources it needs. */
const APP_HEADERS = { 'X-Content-Type-Options': 'nosniff' };

const LAB_HEADERS = {
  ...APP_HEADERS,
  'Referrer-Policy': 'no-referrer',
  // The page may connect to any peer or signaling server, but runs code only from this server.
  'Content-Security-Policy': [
    "default-src 'self'",
    "worker-src 'self' blob:",
    "connect-src 'self' ws: wss:",
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data:",
    "object-src 'none'",
    "base-uri 'none'",
    "frame-ancestors 'none'",
  ].join('; '),
};

async function checkFiles(options: ServerOptions): Promise<void> {
  const { configFile, distDir, algorithmFile = null, appDir = null, turnSecret = null } = options;
  const config = readConfig(configFile, turnSecret);
  if (!config.ok) throw new StartProblem(wrongConfig(configFile, `\n  ${config.problems.join('\n  ')}`));
  const noAlgorithm = algorithmFile === null ? null : await whyNoAlgorithm(algorithmFile);
  if (noAlgorithm !== null) throw new StartProblem(noAlgorithm);
  if (appDir !== null) {
    checkApp(appDir, configFile);
  } else if (!existsSync(join(distDir, 'index.html'))) {
    throw new StartProblem(`${distDir} contains no built page: run npm run build`);
  }
}

/** Serves the page, the configuration, health checks and signaling on one port. Throws a `StartProblem`. */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
  const { distDir, configFile, host, tls = null, origins = [], turnSecret = null, limits = {} } = options;
  const {
    algorithmFile = null,
    appDir = null,
    redis = null,
    relay = true,
    stun = null,
    trustProxy = false,
    log = textLog,
  } = options;
  await checkFiles(options);

  const services = startServices({
    configFile,
    algorithmFile,
    origins,
    host,
    turnSecret,
    log,
    limits,
    redis,
    relay,
    trustProxy,
    isApp: appDir !== null,
  });
  const { signaling } = services;
  const files = appDir === null ? new PageFiles(distDir) : new AppFiles(appDir);
  const headers = Object.entries(appDir === null ? LAB_HEADERS : APP_HEADERS);
  const fragment = appDir === null ? LAB_FRAGMENT : INVITATION;
  const authority = tls?.authority ?? null;
  const unanswered = new UnansweredRequests();
  const sockets = new Set<Socket>();
  const makeServer = () => {
    const onRequest = (request: IncomingMessage, response: ServerResponse): void => {
      unanswered.add(response);
      for (const [name, value] of headers) response.setHeader(name, value);
      const target = parseTarget(request.url);
      const link = restoreLink(target, fragment);
      if (request.method !== 'GET' && request.method !== 'HEAD') {
        respond(response.setHeader('Allow', 'GET, HEAD'), 405, 'Only GET and HEAD\n');
      } else if (link !== null) {
        response.writeHead(302, { Location: link, 'Cache-Control': 'no-store' }).end();
      } else if (target.path === AUTHORITY_PATH && authority !== null) {
        serveAuthority(authority, response);
      } else {
        services.serveData(request, response, () => void servePage(files, request, response, log));
      }
    };
    const server: Server = tls === null ? createServer(onRequest) : createSecureServer(tls, onRequest);
    watchSockets(server, sockets);
    offerUpgrades(server, (...upgrade) => signaling.handleUpgrade(...upgrade));
    return server;
  };

  const startListening = async (): Promise<[Server, ...Server[]]> => {
    if (stun !== null)
      await signaling.stun.listen(stun).catch((error: unknown) => throwStunProblem(error, stun));
    return listenOnAll(makeServer, options.port, host);
  };

  const servers = await startListening().catch(async (error: unknown) => {
    await signaling.close();
    throw toStartProblem(error, options);
  });
  return {
    port: boundPort(servers[0]),
    stunPort: signaling.stun.port,
    close: async () => {
      // Only stops listening. The HTTP server's own `close` would also cut responses in flight.
      const closed = servers.map(
        (server) => new Promise((resolve) => NetServer.prototype.close.call(server, resolve)),
      );
      await signaling.close();
      await unanswered.settled(RESPONSE_TIMEOUT_MS);
      for (const socket of sockets) socket.destroy();
      await Promise.all(closed);
    },
  };
}

/**
 * Times out a server's idle sockets, and lists the open ones in `sockets`. The server's own list lacks upgraded sockets,
 * and those that are still in their TLS handshake.
 */
function watchSockets(server: Server, sockets: Set<Socket>): void {
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  // Also close a connection whose client has stopped reading its response. `ws` lifts this timeout for WebSockets.
  server.timeout = KEEP_ALIVE_MS;
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
}

function checkApp(appDir: string, configFile: string | null): void {
  if (!existsSync(appDir)) throw new StartProblem(`${appDir} does not exist: build the app first`);
  if (!existsSync(join(appDir, 'index.html'))) {
    const wayOut = existsSync(join('dist', 'index.html')) ? '--serve dist' : null;
    throw new StartProblem(`${appDir} has no index.html: specify the app's build folder`, wayOut);
  }
  // Only the native call normalizes letter case on macOS and expands short names on Windows.
  if (configFile !== null && isInside(realpathSync.native(appDir), realpathSync.native(configFile))) {
    throw new StartProblem(`${configFile} is in ${appDir}, where every visitor could read it: move it out`);
  }
}

function throwStunProblem(error: unknown, { port, host }: StunAddress): never {
  const isTaken = error instanceof Error && isCode(error.cause, 'EADDRINUSE');
  if (!isTaken) throw new StartProblem(messageOf(error));
  const address = host === null ? '' : `${isIPv6(host) ? `[${host}]` : host}:`;
  const wayOut = `--stun ${address}${port === 3480 ? 3481 : 3480}`;
  throw new StartProblem(
    `${messageOf(error)}. Stop the program that is using it, or choose another port`,
    wayOut,
  );
}

function serveAuthority(authority: string, response: ServerResponse): void {
  const { raw } = new X509Certificate(authority);
  response.writeHead(200, {
    'Content-Type': 'application/x-x509-ca-cert',
    'Content-Disposition': 'attachment; filename="tabraft-authority.crt"',
    'Cache-Control': 'no-cache',
  });
  response.end(raw);
}

async function servePage(
  files: PageFiles | AppFiles,
  request: IncomingMessage,
  response: ServerResponse,
  log: ServerLog,
): Promise<void> {
  try {
    await files.answer(request, response);
  } catch (error) {
    // Log only the path, because the query may contain a link's secret.
    log.error(`${parseTarget(request.url).path} cannot be read: ${messageOf(error)}`);
    if (response.headersSent) response.destroy();
    else respond(response, 500, 'The file cannot be read\n');
  }
}

/** Listens on 127.0.0.1 and ::1 unless `host` is set, because browsers may use either for `localhost`. */
async function listenOnAll(
  makeServer: () => Server,
  port: number,
  host: string | null,
): Promise<[Server, ...Server[]]> {
  const first = await listen(makeServer(), port, host ?? '127.0.0.1');
  if (host !== null) return [first];
  try {
    return [first, await listen(makeServer(), boundPort(first), '::1')];
  } catch (error) {
    if (isCode(error, 'EADDRNOTAVAIL') || isCode(error, 'EAFNOSUPPORT')) return [first]; // This machine has no IPv6.
    first.close();
    throw error;
  }
}

function listen(server: Server, port: number, host: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ port, host, exclusive: true }, () => resolve(server));
  });
}

function toStartProblem(error: unknown, { port, host }: ServerOptions): unknown {
  if (isCode(error, 'EADDRINUSE')) {
    return new StartProblem(
      `Port ${port} is taken: stop the program that is using it, or choose another port`,
      `--port ${port === 5174 ? 5175 : 5174}`,
    );
  }
  if (isCode(error, 'EACCES')) {
    if (port <= 1023)
      return new StartProblem(`Port ${port} requires elevated privileges: choose one above 1023`);
    // Windows reserves whole ranges for Hyper-V and WSL, so the next port would fail too.
    return new StartProblem(`The system reserves port ${port}: let it choose a free one`, '--port 0');
  }
  if (isCode(error, 'EADDRNOTAVAIL') || isCode(error, 'ENOTFOUND')) {
    return new StartProblem(
      `"${host ?? ''}" is not an address of this machine: use a local address or 0.0.0.0`,
    );
  }
  return error;
}

function boundPort(server: Server): number {
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('The server has no port.');
  return address.port;
}

function isCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
