import type { LockMode, LockWish } from '../../core/kv/locks.ts';
import type { LockAnswer, LocksResult } from '../../node/contract.ts';
import type { LockMessage } from '../../runtime/held-locks.ts';
import type { Failure } from '../../runtime/results.ts';
import { invalid } from '../cluster-error.ts';

/** A lock that this tab holds. */
export interface Lock {
  readonly name: string;
  readonly mode: LockMode;
  /**
   * Each later holder of the lock has a higher one. A resource that remembers the highest token it has seen can refuse
   * a former holder, and so can a transaction with the condition `{ lock, token }`.
   */
  readonly token: number;
  /** Aborts when the lock is lost. */
  readonly signal: AbortSignal;
}

export interface LockOptions {
  /** `exclusive`, the default: nobody else has the lock. `shared`: others may share it. */
  readonly mode?: LockMode;
  /** The callback gets null if the lock is not free. */
  readonly ifAvailable?: boolean;
  /** Takes the lock from its holder. */
  readonly steal?: boolean;
  /** Ends the wait for the lock when it aborts. */
  readonly signal?: AbortSignal;
}

export interface LockInfo {
  readonly name: string;
  readonly mode: LockMode;
  /** The same for all locks of one tab. */
  readonly clientId: string;
}

/** Locks across browsers and devices, with the signature and meaning of `navigator.locks`. */
export interface LockManager {
  request<T>(name: string, callback: (lock: Lock) => T): Promise<Awaited<T>>;
  request<T>(
    name: string,
    options: LockOptions & { readonly ifAvailable?: false },
    callback: (lock: Lock) => T,
  ): Promise<Awaited<T>>;
  request<T>(name: string, options: LockOptions, callback: (lock: Lock | null) => T): Promise<Awaited<T>>;
  query(): Promise<{ readonly held: readonly LockInfo[]; readonly pending: readonly LockInfo[] }>;
}

type Wish = Omit<LockWish, 'owner'>;

export interface LockDeps {
  /** Checks the name, and throws where no node runs. */
  check(name: unknown): void;
  /** Asks this tab's node. The port carries its answers. */
  ask(name: string, wish: Wish, port: MessagePort): void;
  query(): Promise<LocksResult>;
  createChannel(): MessageChannel;
  errorOf(failure: Failure): Error;
}

interface Request {
  readonly name: string;
  readonly wish: Wish;
  readonly onMessage: (message: LockMessage) => void;
  port: MessagePort | null;
  isHeld: boolean;
}

export class ClusterLocks implements LockManager {
  readonly #requests = new Set<Request>();

  constructor(private readonly deps: LockDeps) {}

  async request<T>(
    name: string,
    second: LockOptions | ((lock: Lock) => T),
    third?: (lock: never) => T,
  ): Promise<Awaited<T>> {
    const options = typeof second === 'function' ? {} : second;
    const callback = (typeof second === 'function' ? second : third) as
      ((lock: Lock | null) => T) | undefined;
    if (typeof callback !== 'function') throw invalid('locks: expected a function that runs with the lock');
    const wish = wishOf(options);
    this.deps.check(name);
    options.signal?.throwIfAborted();
    return this.#hold(name, wish, options.signal, callback);
  }

  async query(): ReturnType<LockManager['query']> {
    const result = await this.deps.query();
    if (result.outcome !== 'ok') throw this.deps.errorOf(result);
    const all = result.queues.flatMap(([name, queue]) => queue.map((request) => ({ name, ...request })));
    const infoOf = ({ name, mode, owner }: (typeof all)[number]): LockInfo => ({
      ...{ name, mode, clientId: String(owner) },
    });
    return {
      held: all.filter(({ token }) => token !== null).map(infoOf),
      pending: all.filter(({ token }) => token === null).map(infoOf),
    };
  }

  /** This tab runs another node. The locks of the former one are lost, and requests that wait are sent again. */
  onNewNode(): void {
    for (const request of this.#requests) {
      request.port?.close();
      if (request.isHeld) request.onMessage({ type: 'lost', failure: RESTARTED });
      else this.#ask(request);
    }
  }

  /** The cluster is closed. */
  close(): void {
    for (const request of this.#requests) request.onMessage({ type: 'lost', failure: CLOSED });
  }

  #hold<T>(
    name: string,
    wish: Wish,
    signal: AbortSignal | undefined,
    callback: (lock: Lock | null) => T,
  ): Promise<Awaited<T>> {
    return new Promise((resolve, reject) => {
      const lost = new AbortController();
      const end = (): void => {
        signal?.removeEventListener('abort', onAbort);
        this.#requests.delete(request);
        request.port?.postMessage('release' satisfies LockAnswer);
        request.port?.close();
      };
      const onAbort = (): void => {
        end();
        reject(signal?.reason as Error);
      };
      const run = (lock: Lock | null): void => {
        signal?.removeEventListener('abort', onAbort);
        const result = (async (): Promise<Awaited<T>> => await callback(lock))();
        void result.then(resolve, reject).finally(end);
      };
      const onMessage = (message: LockMessage): void => {
        switch (message.type) {
          case 'granted':
            request.isHeld = true;
            run({ name, mode: wish.mode, token: message.token, signal: lost.signal });
            return;
          case 'unavailable':
            run(null);
            return;
          case 'lost': {
            const reason = new DOMException(message.failure.reason, 'AbortError');
            lost.abort(reason);
            end();
            reject(reason);
            return;
          }
          case 'failed':
            end();
            reject(this.deps.errorOf(message.failure));
        }
      };
      const request: Request = { name, wish, onMessage, port: null, isHeld: false };
      this.#requests.add(request);
      signal?.addEventListener('abort', onAbort);
      this.#ask(request);
    });
  }

  #ask(request: Request): void {
    const { port1, port2 } = this.deps.createChannel();
    port1.onmessage = ({ data }: MessageEvent<LockMessage>) => request.onMessage(data);
    request.port = port1;
    this.deps.ask(request.name, request.wish, port2);
  }
}

const RESTARTED: Failure = {
  outcome: 'failed',
  code: 'lost',
  reason: 'This tab’s node was started again, and has lost its locks.',
};

const CLOSED: Failure = { outcome: 'failed', code: 'lost', reason: 'This cluster was closed.' };

const OPTIONS = ['mode', 'ifAvailable', 'steal', 'signal'];

/** Refuses what `navigator.locks` refuses, too. */
function wishOf(options: LockOptions): Wish {
  const stranger = Object.keys(options).find((name) => !OPTIONS.includes(name));
  if (stranger !== undefined) throw invalid(`there is no "${stranger}", only ${OPTIONS.join(', ')}`);
  const { mode = 'exclusive', ifAvailable = false, steal = false, signal } = options;
  if (!['exclusive', 'shared'].includes(mode)) throw invalid('mode: expected "exclusive" or "shared"');
  if (steal && (ifAvailable || mode === 'shared'))
    throw invalid('steal: expected an exclusive lock, and no ifAvailable');
  if (signal !== undefined && (steal || ifAvailable))
    throw invalid('signal: expected neither steal nor ifAvailable, which do not wait');
  return { mode, ifAvailable, steal };
}
