import type { ReactiveController, ReactiveControllerHost } from 'lit';
import type { Tabraft } from '../model/api.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { PageController } from '../model/page-controller.ts';

/** The minimum time between lock queries while entries are being applied. */
const REFRESH_MS = 400;

/** One lock that some tab holds or waits for. */
export interface LockRow {
  readonly name: string;
  readonly isShared: boolean;
  /** The number of holders. Only a shared lock can have more than one. */
  readonly held: number;
  readonly waiting: number;
  /** The fencing token if this tab's user holds the lock, or else null. */
  readonly token: number | null;
  /** Whether this tab's user has requested the lock and not released it. */
  readonly isAsked: boolean;
}

export interface LocksView {
  readonly rows: readonly LockRow[];
  /** The error message of the last request, if it failed. */
  readonly notice: string | null;
}

interface OwnRequest {
  /** Aborted when the user releases the lock or cancels the request. */
  readonly end: AbortController;
  token: number | null;
}

type Locks = Tabraft['cluster']['locks'];

/** Tracks the user's lock requests, along with all other locks in the cluster. */
export class LockRequests implements ReactiveController {
  #all: Awaited<ReturnType<Locks['query']>> = { held: [], pending: [] };
  readonly #own = new Map<string, OwnRequest>();
  #notice: string | null = null;
  #readAtIndex = -1;
  #timer: ReturnType<typeof setTimeout> | null = null;

  constructor(
    private readonly host: ReactiveControllerHost,
    private readonly current: () => PageController | null,
    private readonly isVisible: () => boolean,
  ) {
    host.addController(this);
  }

  get view(): LocksView {
    const { held, pending } = this.#all;
    const names = new Set([...this.#own.keys(), ...[...held, ...pending].map(({ name }) => name)]);
    const rows = [...names].sort().map((name): LockRow => {
      const holders = held.filter((lock) => lock.name === name);
      const own = this.#own.get(name);
      return {
        name,
        held: holders.length,
        isShared: holders.some(({ mode }) => mode === 'shared'),
        waiting: pending.filter((lock) => lock.name === name).length,
        token: own?.token ?? null,
        isAsked: own !== undefined,
      };
    });
    return { rows, notice: this.#notice };
  }

  /** Waits for the lock, and keeps it until `release`. */
  async request(name: string): Promise<void> {
    const controller = this.current();
    if (controller === null || this.#own.has(name)) return;
    const end = new AbortController();
    const { signal } = end;
    const own: OwnRequest = { end, token: null };
    this.#own.set(name, own);
    this.#say(null);
    try {
      await controller.api.cluster.locks.request(name, { signal }, async ({ token }) => {
        own.token = token;
        this.host.requestUpdate();
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
      });
    } catch (error) {
      if (error !== RELEASED) this.#say(`${name}: ${messageOf(error)}`);
    }
    this.#own.delete(name);
    this.host.requestUpdate();
  }

  release(name: string): void {
    this.#own.get(name)?.end.abort(RELEASED);
  }

  /** Drops the locks and the notice of the previous cluster. */
  forget(): void {
    this.#all = { held: [], pending: [] };
    this.#readAtIndex = -1;
    this.#notice = null;
  }

  hostUpdated(): void {
    const controller = this.current();
    if (controller === null || this.#timer !== null || document.hidden || !this.isVisible()) return;
    const { appliedIndex, role } = controller.view.status;
    if (appliedIndex === this.#readAtIndex || role === 'stopped' || role === 'joining') return;
    this.#readAtIndex = appliedIndex;
    this.#timer = setTimeout(() => void this.#read(controller.api.cluster.locks), REFRESH_MS);
  }

  hostDisconnected(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  async #read(locks: Locks): Promise<void> {
    // A failed query is retried after the node applies its next entry.
    const read = await locks.query().catch(() => null);
    this.#timer = null;
    if (read !== null) this.#all = read;
    this.host.requestUpdate();
  }

  #say(notice: string | null): void {
    this.#notice = notice;
    this.host.requestUpdate();
  }
}

const RELEASED = new Error('The user cancelled the lock request.');
