import type { IncomingMessage } from 'node:http';
import type { Server, Socket } from 'node:net';

type Choice = (request: IncomingMessage) => boolean;

/** Node 22.21, 24.9 and newer ask this function whether a request is an upgrade. */
interface ChoosingServer extends Server {
  shouldUpgradeCallback?: Choice;
}

/** Older versions have no public hook. Their parser passes each request to `onIncoming`, which reads `upgrade`. */
interface ParsedSocket extends Socket {
  readonly parser?: {
    onIncoming: (request: IncomingMessage & { upgrade: boolean }, keepAlive: boolean) => number;
  } | null;
}

/**
 * Makes a server treat the chosen upgrades as ordinary requests, as Node does if a server has no listener for upgrades
 * (RFC 9110, section 7.8). Returns a function that removes the hook.
 */
export function declineUpgrades(server: ChoosingServer, shouldDecline: Choice): () => void {
  let isOver = false;
  const isDeclined: Choice = (request) => !isOver && request.method !== 'CONNECT' && shouldDecline(request);
  const { shouldUpgradeCallback } = server;
  const unhook =
    shouldUpgradeCallback === undefined
      ? hookParsers(server, isDeclined)
      : hookCallback(server, shouldUpgradeCallback, isDeclined);
  return () => {
    isOver = true;
    unhook();
  };
}

function hookCallback(server: ChoosingServer, before: Choice, isDeclined: Choice): () => void {
  const shouldUpgrade: Choice = (request) => !isDeclined(request) && before.call(server, request);
  server.shouldUpgradeCallback = shouldUpgrade;
  return () => {
    if (server.shouldUpgradeCallback === shouldUpgrade) server.shouldUpgradeCallback = before;
  };
}

function hookParsers(server: Server, isDeclined: Choice): () => void {
  const hook = ({ parser }: ParsedSocket): void => {
    // HTTP/2 has no such parser. With TLS, only the socket of `secureConnection` has one.
    if (parser === undefined || parser === null) return;
    const { onIncoming } = parser;
    parser.onIncoming = (request, keepAlive) => {
      if (request.upgrade && isDeclined(request)) request.upgrade = false;
      return onIncoming.call(parser, request, keepAlive);
    };
  };
  server.on('connection', hook).on('secureConnection', hook);
  return () => void server.off('connection', hook).off('secureConnection', hook);
}
