import { messageOf } from '../../core/common/error-text.ts';
import { ClusterError } from '../../library/addon.ts';
import type { Target } from './target.ts';

const MAX_CALLS = 100;
/** Guests lack some of these. */
const METHODS = [
  'get',
  'entries',
  'put',
  'delete',
  'transact',
  'update',
  'runTransaction',
  'live',
  'watch',
  'presence',
  'channel',
  'invite',
  'invitations',
  'revoke',
  'export',
  'startAnew',
  'joinOtherSide',
  'dismissFork',
];

export interface FailedCall {
  /** The device time of the failure. */
  readonly at: number;
  /** The method with its key, prefix or name, such as `put("seat/1")`. */
  readonly call: string;
  /** The error's code, or else its name. */
  readonly code: string;
  /** Null unless the error is a `ClusterError`. */
  readonly outcome: ClusterError['outcome'] | null;
  readonly message: string;
}

type Method = (...args: unknown[]) => unknown;

/** Records the app's calls that throw, by wrapping the room's methods until `close` is called. */
export class FailedCalls {
  /** The most recent failures, newest first. */
  calls: readonly FailedCall[] = [];
  readonly #restores: (() => void)[] = [];

  constructor(
    private readonly target: Target,
    private readonly onChange: () => void,
  ) {
    for (const name of METHODS) this.#wrap(target.room, name, name);
    if (target.kind === 'member') this.#wrap(target.room.locks, 'request', 'locks.request');
    target.seam.observeAction = (name, result) =>
      result.catch((error: unknown) => this.#fail('run', name, error));
  }

  clear(): void {
    this.calls = [];
    this.onChange();
  }

  close(): void {
    this.target.seam.observeAction = undefined;
    for (const restore of this.#restores.splice(0)) restore();
  }

  #wrap(owner: object, name: string, label: string): void {
    const original = Reflect.get(owner, name) as Method | undefined;
    if (original === undefined) return;
    const wasOwn = Object.hasOwn(owner, name);
    const wrapper: Method = (...args) => {
      // The argument of `revoke` can be a link, which is a secret.
      const fail = (error: unknown): never => this.#fail(label, name === 'revoke' ? null : args[0], error);
      try {
        const result = original.apply(owner, args);
        // Return the derived promise, so that the browser still reports a rejection that the app does not handle.
        return result instanceof Promise ? result.catch(fail) : result;
      } catch (error) {
        return fail(error);
      }
    };
    Reflect.set(owner, name, wrapper);
    this.#restores.push(() => {
      if (Reflect.get(owner, name) !== wrapper) return;
      if (wasOwn) Reflect.set(owner, name, original);
      else Reflect.deleteProperty(owner, name);
    });
  }

  #fail(method: string, argument: unknown, error: unknown): never {
    const { code, name } = Object(error) as { code?: unknown; name?: unknown };
    const call: FailedCall = {
      at: this.target.seam.clock.deviceNow(),
      call: `${method}(${subjectOf(argument)})`,
      code: [code, name].find((each) => typeof each === 'string') ?? 'Error',
      outcome: error instanceof ClusterError ? error.outcome : null,
      message: messageOf(error),
    };
    this.calls = [call, ...this.calls].slice(0, MAX_CALLS);
    this.onChange();
    throw error;
  }
}

function subjectOf(argument: unknown): string {
  if (typeof argument === 'string') return JSON.stringify(argument);
  for (const name of ['key', 'prefix', 'name']) {
    const value: unknown = Reflect.get(Object(argument) as object, name);
    if (typeof value === 'string') return `{ ${name}: ${JSON.stringify(value)} }`;
  }
  return '';
}
