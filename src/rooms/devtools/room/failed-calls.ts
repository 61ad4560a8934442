import { messageOf } from '../../../core/common/error-text.ts';
import { ClusterError, type GuestCall, type StoredError } from '../../library/addon.ts';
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
  /** The id of the guest for which this tab executed the action, or null for this tab's own call. */
  readonly guest: string | null;
  /** The error's code, or else its name. */
  readonly code: string;
  /** Null unless the error is a `ClusterError`. */
  readonly outcome: ClusterError['outcome'] | null;
  readonly message: string;
}

type Method = (...args: unknown[]) => unknown;

/**
 * Records the app's calls that throw, by wrapping the room's methods until `close` is called. While this tab is the
 * executor, it also records guests' failed actions.
 */
export class FailedCalls {
  /** The most recent failures, newest first. */
  calls: readonly FailedCall[] = [];
  /** The ids of the most recent guest calls. The executor can report a call again when it retries a batch. */
  #guestCallIds: readonly string[] = [];
  readonly #restores: (() => void)[] = [];

  constructor(
    private readonly target: Target,
    private readonly onChange: () => void,
  ) {
    for (const name of METHODS) this.#wrap(target.room, name, name);
    if (target.kind === 'member') {
      this.#wrap(target.room.locks, 'request', 'locks.request');
      target.seam.onGuestFailure = (call, error) => this.#onGuestFailure(call, error);
    }
    target.seam.observeAction = (name, result) =>
      result.catch((error: unknown) => this.#fail('run', name, error));
  }

  clear(): void {
    this.calls = [];
    this.onChange();
  }

  close(): void {
    this.target.seam.observeAction = undefined;
    if (this.target.kind === 'member') this.target.seam.onGuestFailure = undefined;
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
    this.#record({
      call: `${method}(${subjectOf(argument)})`,
      guest: null,
      code: codeOf(error),
      outcome: error instanceof ClusterError ? error.outcome : null,
      message: messageOf(error),
    });
    throw error;
  }

  #onGuestFailure({ id, action, guest }: GuestCall, error: StoredError): void {
    if (this.#guestCallIds.includes(id)) return;
    this.#guestCallIds = [id, ...this.#guestCallIds].slice(0, MAX_CALLS);
    this.#record({
      call: `run(${subjectOf(action)})`,
      guest,
      code: codeOf(error),
      outcome: error.name === 'ClusterError' ? 'failed' : null,
      message: error.message,
    });
  }

  #record(call: Omit<FailedCall, 'at'>): void {
    this.calls = [{ at: this.target.seam.clock.deviceNow(), ...call }, ...this.calls].slice(0, MAX_CALLS);
    this.onChange();
  }
}

function codeOf(error: unknown): string {
  const { code, name } = Object(error) as { code?: unknown; name?: unknown };
  return [code, name].find((each) => typeof each === 'string') ?? 'Error';
}

function subjectOf(argument: unknown): string {
  if (typeof argument === 'string') return JSON.stringify(argument);
  for (const name of ['key', 'prefix', 'name']) {
    const value: unknown = Reflect.get(Object(argument) as object, name);
    if (typeof value === 'string') return `{ ${name}: ${JSON.stringify(value)} }`;
  }
  return '';
}
