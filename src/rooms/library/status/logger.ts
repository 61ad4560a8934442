import type { MemberView, NodeNotice, Role } from '../../../node/contract/contract.ts';
import type { Phase } from './status.ts';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** The fields of each type of event. They never hold keys, lock names, values or credentials. */
export type LogFields =
  /** The term, the leader or this tab's role has changed. */
  | { readonly type: 'election'; readonly term: number; readonly leader: string | null; readonly role: Role }
  /** A member has joined or left, or has gained or lost its vote. */
  | { readonly type: 'membership'; readonly members: readonly Pick<MemberView, 'name' | 'kind'>[] }
  /** `peer` is the id of another tab's page. `name` is null until that tab is known as a member. */
  | {
      readonly type: 'connection';
      readonly peer: string;
      readonly name: string | null;
      readonly state: 'connecting' | 'connected' | 'failed' | 'closed';
    }
  | { readonly type: 'signaling'; readonly state: 'connected' | 'lost' }
  /**
   * An operation is being retried. Depending on `of`, `count` is the number of conflicts of one transaction, resent
   * commands, consecutive connection failures, or node restarts.
   */
  | {
      readonly type: 'retry';
      readonly of: 'transaction' | 'command' | 'connection' | 'signaling' | 'node';
      readonly count: number;
      /** The other page's id. Present only for a connection retry. */
      readonly peer?: string;
    }
  | { readonly type: 'status'; readonly phase: Phase }
  /** Any other event. Without a logger, the warnings and errors among these go to the console. */
  | { readonly type: 'notice' };

/**
 * `type` and the fields are stable. The wording of `message` may change.
 *
 * The level is `info`, with these exceptions: `retry` is `debug` except for a node, `status` is `warn` for a prolonged
 * `no-quorum` and `error` for `stopped`, and a `notice` can also be `warn` or `error`. Very brief states may not be
 * logged.
 */
export type LogEvent = LogFields & { readonly level: LogLevel; readonly message: string };

/**
 * A function that takes each event, or an object such as `console`.
 *
 * An object is called as `info('tabraft: …', { type, …fields })`. For pino, pass `(event) => log[event.level]({
 * tabraft: event }, event.message)`. The logger's exceptions are ignored.
 */
export type Logger =
  | ((event: LogEvent) => unknown)
  | Readonly<Record<LogLevel, (message: string, fields: LogFields) => unknown>>;

/** Hands one event to the app's logger. It never throws. */
export type Log = (level: LogLevel, message: string, fields: LogFields) => void;

const LEVELS: readonly LogLevel[] = ['debug', 'info', 'warn', 'error'];

/** Throws a `TypeError` if the option is not a logger. */
export function parseLogger(given: unknown): Log {
  const logger = given as Logger;
  if (typeof logger !== 'function' && LEVELS.some((level) => typeof logger[level] !== 'function'))
    throw new TypeError('logger: expected a function, or an object with debug, info, warn and error');
  // Prefer the level's method, because some loggers are functions that also have these methods.
  const write = async (level: LogLevel, message: string, fields: LogFields): Promise<unknown> =>
    level in logger
      ? await (logger as Exclude<Logger, CallableFunction>)[level](`tabraft: ${message}`, fields)
      : await (logger as (event: LogEvent) => unknown)({ ...fields, level, message });
  // Ignore the logger's errors, which cannot be reported and must not affect the cluster.
  return (level, message, fields) => void write(level, redact(message), fields).catch(() => undefined);
}

export function logNotice(log: Log, { level, text }: NodeNotice): void {
  log(level === 'warning' ? 'warn' : level, text, { type: 'notice' });
}

/** Cuts each URL down to its origin. The other parts may hold a password, a token or an invitation. */
export function redact(text: string): string {
  return text.replace(/:\/\/(?:[^\s/?#]*@)?([^\s/?#]*)\S*/g, '://$1');
}
