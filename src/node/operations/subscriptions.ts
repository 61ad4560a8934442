import type { Clock } from '../../base/clock.ts';
import type { LockMessage, Release } from '../../runtime/calls/held-locks.ts';
import type { NodeEvent, PageRequest } from '../contract/contract.ts';
import type { Replica } from '../replica/replica.ts';
import { Watches, type MarkAt, type ResumedWatch } from './watches.ts';

/** How long the first state of a watch may wait for a majority to confirm it. */
const WATCH_READ_MS = 1000;
const WATCH_RETRY_MS = 100;
/** A watch that needs a majority gives each read up to this long, which suits the slowest network. */
const CONFIRM_MS = 30_000;

/** Serves the requests of the page that have more than one response: locks and watches. */
export class Subscriptions {
  /** Sends an event to the page. */
  post: (event: NodeEvent) => void = () => undefined;
  readonly watches: Watches;
  readonly #releases = new Map<number, Release>();

  constructor(
    private readonly replica: Replica,
    private readonly clock: Clock,
    /** Whether the node is still joining, or its tab has shown a newer state than this copy has. */
    private readonly isBehind: () => boolean,
    markAt?: MarkAt,
  ) {
    this.watches = new Watches(replica.values, clock, markAt);
    replica.values.listener = this.watches;
    replica.lease.onTerm = (term, session) => this.post({ type: 'lease', session, term });
  }

  handle(request: PageRequest): void {
    switch (request.type) {
      case 'supply':
        this.replica.driver.supply(request.member);
        return;
      case 'date':
        this.post({ ...request, date: this.replica.lease.date() });
        return;
      case 'watch':
        this.#watch(request);
        return;
      case 'lock': {
        const { id, name, wish, timeoutMs } = request;
        this.#releases.set(
          id,
          this.replica.locks.request(name, wish, timeoutMs, (message) => this.#onLock(id, message)),
        );
        return;
      }
      case 'release':
        this.#releases.get(request.id)?.(() => this.post({ type: 'released', id: request.id }));
        this.#releases.delete(request.id);
    }
  }

  close(): void {
    this.watches.close();
  }

  #onLock(id: number, message: LockMessage): void {
    const { driver, raft } = this.replica;
    // The page learns of the stop by a report, and passes its requests to the next node.
    if (driver.stoppedReason === null && !raft.membership.isRemoved) this.post({ ...message, id });
  }

  /** A reader that is ahead even after a linearizable read has seen another history (docs/decisions/0073). */
  #confirm(watch: ResumedWatch): void {
    const { driver } = this.replica;
    if (driver.stoppedReason !== null) return;
    if (!watch.isAhead) {
      watch.tell();
      return;
    }
    driver.request({ kind: 'read' }, CONFIRM_MS, ({ outcome }) => {
      if (outcome === 'ok') watch.onConfirmed();
      else this.clock.after(WATCH_RETRY_MS, () => this.#confirm(watch));
    });
  }

  /**
   * A new watch starts with the newest state if a majority confirms it soon, and otherwise with this node's copy. A
   * reader that has seen a state never gets an older one: it continues from its revision, or waits for the majority.
   */
  #watch(request: PageRequest & { type: 'watch' }, timeoutMs = WATCH_READ_MS): void {
    const { scope, port, isResumed } = request;
    const { calls, values, driver } = this.replica;
    if (scope.from !== undefined && values.hasRevisions) {
      this.#confirm(this.watches.add(scope, port));
      return;
    }
    calls.read(timeoutMs, (failure) => {
      const takesCopy = !isResumed && scope.from === undefined && !this.isBehind();
      if (driver.stoppedReason !== null) return;
      if (failure === null || (takesCopy && failure.code !== 'not-a-member')) this.watches.add(scope, port);
      else this.clock.after(WATCH_RETRY_MS, () => this.#watch(request, Math.min(2 * timeoutMs, CONFIRM_MS)));
    });
  }
}
