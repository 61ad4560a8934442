import { ClusterError, type Lock, type LockOptions } from '../../tab/index.ts';
import type { App } from './app.ts';
import { STOLEN, type Tokens } from './tokens.ts';

const WORK_STEP_MS = 100;
/** A page that wakes up fires the abort event within this time. */
const WAKE_MS = 500;

/** Requests locks with all options, works while it holds them, and checks that no other tab has them meanwhile. */
export class LockClient {
  /** The client makes no further request while this many have not settled. */
  maxPending = 4;
  readonly #pending = new Set<string>();
  #requests = 0;
  /** The number of the last plain request that was granted. */
  #granted = 0;

  constructor(
    private readonly app: App,
    private readonly tokens: Tokens,
    private readonly onGrant?: (lock: Lock) => void,
  ) {
    const { referee } = app;
    referee.finalChecks.push(() => {
      const detail = `${[...this.#pending].join(', ')} still waits`;
      referee.check(this.#pending.size === 0 || !app.page.isAlive, 'settles', detail);
    });
    void app.repeat([1, 2500], () => {
      for (let left = referee.time.draw([1, 2]); left > 0 && this.#pending.size < this.maxPending; left -= 1)
        void this.#request();
    });
  }

  #drawOptions(name: string): LockOptions {
    const { app } = this;
    if (name === STOLEN && app.chance(0.5)) return { steal: true };
    if (app.chance(0.2)) return { ifAvailable: true };
    if (app.chance(0.2)) return { mode: 'shared' };
    if (app.chance(0.75)) return {};
    const controller = new AbortController();
    void app.pause(app.chance(0.5) ? [0, 40] : [40, 3000]).then(() => controller.abort());
    return { signal: controller.signal };
  }

  async #request(): Promise<void> {
    const { app } = this;
    const { referee } = app;
    const name = app.chance(0.2) ? STOLEN : 'job';
    const options = this.#drawOptions(name);
    const number = (this.#requests += 1);
    const calledAt = referee.time.now;
    const label = `${app.name}: request ${number} for ${name} {${Object.keys(options).join()}}`;
    const runs: (Lock | null)[] = [];
    referee.note('lock requested', label);
    this.#pending.add(label);
    try {
      const result = await app.cluster.locks.request(name, options, async (lock) => {
        const isWanted = this.#pending.has(label) && options.signal?.aborted !== true;
        referee.check(runs.push(lock) === 1 && isWanted, 'once', label);
        referee.check(lock !== null || options.ifAvailable === true, 'waits', `${label} got null`);
        referee.note(lock === null ? 'lock unavailable' : 'lock granted', `${label} ${lock?.token}`);
        if (name !== STOLEN && Object.keys(options).length === 0) {
          referee.check(
            number > this.#granted,
            'order',
            `${label} was granted after request ${this.#granted}`,
          );
          this.#granted = number;
        }
        const isCounted = lock !== null && name !== STOLEN;
        app.heldLocks += Number(isCounted);
        await (lock === null ? app.pause([0, 2000]) : this.#work(lock, label));
        app.heldLocks -= Number(isCounted);
        return label;
      });
      referee.check(result === label, 'settles', `${label} resolved with ${result}`);
    } catch (error) {
      const [lock] = runs;
      const isOverloaded =
        error instanceof ClusterError &&
        error.code === 'overloaded' &&
        app.causes.overloaded?.(calledAt, error) === true;
      if (isOverloaded) app.documented(label, error);
      else if (lock === undefined) this.#checkRejection(label, options, error);
      else referee.check(error === lock?.signal.reason, 'errors', `${label}: ${String(error)}`);
      if (lock) referee.note('lock lost', label);
      const isExpected = lock ? name === STOLEN : options.signal?.aborted === true;
      referee.check(
        isExpected || isOverloaded || !referee.isCalmSince(calledAt),
        'works',
        `${label}: ${String(error)}`,
      );
    }
    this.#pending.delete(label);
  }

  /** Checks the error of a lock request that was rejected before its callback ran. */
  #checkRejection(label: string, { signal, ifAvailable = false }: LockOptions, error: unknown): void {
    const { app } = this;
    if (error === signal?.reason || (app.isClosed && error instanceof DOMException)) return;
    const known = app.documented(label, error);
    const isFinal = known.code === 'too-large' || app.isClosed || app.isFinal(known);
    app.referee.check(ifAvailable || isFinal, 'waits', `${label}: ${known.message}`);
  }

  async #work(lock: Lock, label: string): Promise<void> {
    const { app, tokens } = this;
    const { referee, page } = app;
    const { token, signal } = lock;
    const rival = (): number => tokens.rivalOf(lock);
    referee.check(token > rival(), 'tokens', `${label} got token ${token} after token ${rival()}`);
    tokens.add(lock);
    this.onGrant?.(lock);
    // Some holders poll the signal, and the others rely on its event.
    const isPolling = app.chance(0.5);
    let hasFired = false;
    signal.addEventListener('abort', () => (hasFired = true));
    const endsAt = page.now() + referee.time.draw(app.chance(0.15) ? [8000, 25_000] : [0, 600]);
    let wokeAt = -Infinity;
    while (!(isPolling ? signal.aborted : hasFired)) {
      const isExcused = !isPolling && page.now() < wokeAt + WAKE_MS;
      referee.check(
        rival() <= token || isExcused,
        'oneHolder',
        `${label} still uses token ${token} after token ${rival()} was granted`,
      );
      if ((page.now() >= endsAt && referee.time.now >= app.busyUntil) || !referee.isBusy) return;
      const before = referee.time.now;
      await page.sleep(WORK_STEP_MS);
      if (referee.time.now > before + WORK_STEP_MS) wokeAt = page.now();
    }
  }

  /** Requests, aborts and releases a lock of its own. Queries and writes in between must see each step. */
  async probeOrder(): Promise<void> {
    const { cluster, referee } = this.app;
    const name = this.app.uniqueName();
    const calledAt = referee.time.now;
    const controller = new AbortController();
    const counts = [this.#count(name)];
    const requests = [cluster.locks.request(name, () => Promise.all(counts))];
    counts.push(this.#count(name));
    requests.push(cluster.locks.request(name, { signal: controller.signal }, () => []));
    counts.push(this.#count(name));
    controller.abort();
    counts.push(this.#count(name));
    await Promise.allSettled(requests);
    const found = (await Promise.all([...counts, this.#count(name)])).join();
    if (!referee.isCalmSince(calledAt) || referee.limits.pendingRequests !== undefined) return;
    referee.note('lock order checked');
    referee.check(found === '0,1,2,1,0', 'order', `the queue of ${name} had ${found} requests`);
  }

  /** The number of requests for the lock when a query or a write takes effect. */
  async #count(name: string): Promise<number | null> {
    const { app } = this;
    if (app.chance(0.3)) {
      const written = await app.call('mark', app.cluster.delete('mark'));
      return written instanceof ClusterError
        ? null
        : (app.referee.oracle.at(written.revision).requests.get(name) ?? 0);
    }
    const found = await app.call('query', app.cluster.locks.query(), { idleMs: app.ownTimeoutMs() });
    return found instanceof ClusterError
      ? null
      : [...found.held, ...found.pending].filter((lock) => lock.name === name).length;
  }
}
