import { vi } from 'vitest';
import type { DepartureMessage } from '../../../../src/rooms/library/common/departure-messages.ts';
import type { Fingerprint } from '../../../../src/rooms/library/contract/fingerprint.ts';
import type { RoomStatus } from '../../../../src/rooms/library/contract/room-contract.ts';
import { Lineage, type Successor } from '../../../../src/rooms/library/successors/lineage.ts';
import type { VisitDeps } from '../../../../src/rooms/library/successors/room-visit.ts';
import type { SurvivorDeps } from '../../../../src/rooms/library/successors/surviving-run.ts';
import type { BootstrapState } from '../../../../src/node/replica/bootstrap-state.ts';
import { nodeStatus } from '../../../support/node-status.ts';

export const DATE = 1e12;
export const WEEK_MS = 7 * 24 * 3_600_000;
export const BASE = { lastTerm: 2, lastIndex: 9, checksum: 7 };
export const secretOf = (name: string): string => name.padEnd(22, '_');
export const OWN = secretOf('own');
export const OLD = secretOf('old');
export const NEXT = secretOf('next');
export const TWIN = secretOf('twin');

export function keysOf(secret: string) {
  const name = secret.replaceAll('_', '');
  return { secret, clusterId: name, roomId: `${name}-room` };
}

/** These fingerprints share their history up to index 9. A later `lastWrite` is a write that the others lack. */
export function fingerprintOf(digest: string, lastWrite: number): Fingerprint {
  return { digest, lastWrite, leaders: [{ term: 1, run: 1, lastIndex: 9 }], bases: [] };
}

export function stateOf(term: number, index: number, data = Uint8Array.of(1, 2, 3)): BootstrapState {
  return { term, index, timeMs: 77, lastWrite: 4, data, registers: [] };
}

/** A simulated clock that starts at 0, and lets promises settle between its timers. */
export class AsyncClock {
  #now = 0;
  readonly #timers = new Set<{ readonly at: number; readonly callback: () => unknown }>();
  readonly #checks = new Set<() => void>();

  readonly now = (): number => this.#now;
  readonly deviceNow = (): number => DATE + this.#now;
  readonly soon = (callback: () => void): void => queueMicrotask(callback);

  get pendingTimers(): number {
    return this.#timers.size;
  }

  after(delayMs: number, callback: () => unknown): () => void {
    const timer = { at: this.#now + Math.max(0, delayMs), callback };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /** Resolves with `value` after the delay. */
  delay<T>(delayMs: number, value: T): Promise<T> {
    return new Promise((resolve) => this.after(delayMs, () => resolve(value)));
  }

  /** Like `AppHandle.until`. Every timer counts as a change. */
  readonly until = (holds: () => boolean, timeoutMs: number): Promise<boolean> =>
    new Promise((resolve) => {
      const finish = (): void => {
        this.#checks.delete(check);
        cancel();
        resolve(holds());
      };
      const check = (): void => {
        if (holds()) finish();
      };
      const cancel = this.after(timeoutMs, finish);
      this.#checks.add(check);
      check();
    });

  async pass(durationMs = 0): Promise<void> {
    const end = this.#now + durationMs;
    do await this.#settle();
    while (this.#fireNext(end));
    this.#now = end;
  }

  /** Passes time until `work` settles, and no further. */
  async finish<T>(work: Promise<T>): Promise<T> {
    const progress = { isSettled: false };
    void Promise.allSettled([work]).then(() => (progress.isSettled = true));
    const deadline = this.#now + 600_000;
    for (;;) {
      await this.#settle();
      if (progress.isSettled) return work;
      if (!this.#fireNext(deadline)) throw new Error('The work is still pending after ten minutes.');
    }
  }

  async #settle(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    const waiting = this.#checks.size;
    for (const check of this.#checks) check();
    if (this.#checks.size < waiting) await this.#settle();
  }

  #fireNext(end: number): boolean {
    const [next] = [...this.#timers].sort((one, other) => one.at - other.at);
    if (next === undefined || next.at > end) return false;
    this.#timers.delete(next);
    this.#now = next.at;
    next.callback();
    return true;
  }
}

export interface FakePeer {
  state?: string;
  memberId?: string | null;
  isLocal?: boolean;
  isApart?: boolean;
  /** The message types that the peer's release cannot read. */
  hasGreeted?: boolean;
}

/** The mesh of the page `m`. A peer in `pages` is connected, unless it has another `state`. */
function fakeMesh() {
  const pages = new Map<string, FakePeer>();
  const sent: { page: string; message: DepartureMessage }[] = [];
  const peers = () =>
    [...pages].map(([page, peer]) => ({ page, memberId: page, state: 'connected', ...peer }));
  const mesh = {
    self: 'm',
    pages,
    peers,
    isClosed: false,
    onSend: (_page: string, _message: DepartureMessage): unknown => undefined,
    sentTo: (page: string) => sent.filter((each) => each.page === page).map(({ message }) => message),
    connectedPages: () => peers().flatMap(({ page, state }) => (state === 'connected' ? page : [])),
    isPresent: (page: string) => pages.has(page),
    hasGreeted: (page: string) => pages.get(page)?.hasGreeted !== false,
    send: (page: string, message: DepartureMessage): boolean => {
      sent.push({ page, message });
      mesh.onSend(page, message);
      return true;
    },
    dismiss: (page: string) => pages.set(page, { state: 'closed' }),
    close: (): void => {
      mesh.isClosed = true;
    },
  };
  return mesh;
}

interface VisitHandlers {
  onChange(): void;
  onSignaling(signaling: { state: string }): void;
  onConnected(page: string): void;
  onGreeted(page: string): void;
  onMessage(page: string, value: object): boolean;
}

export function fakeBrowser() {
  const clock = new AsyncClock();
  const hints = new Map<string, string>();
  const meshes: (ReturnType<typeof fakeMesh> & VisitHandlers & { options: { keys: { secret: string } } })[] =
    [];
  const platform = {
    clock,
    browserStorage: {
      getItem: (key: string) => hints.get(key) ?? null,
      setItem: (key: string, value: string) => void hints.set(key, value),
      removeItem: (key: string) => void hints.delete(key),
    },
    createSecret: () => 'fresh',
    deriveKeys: (secret: string) => Promise.resolve(keysOf(secret)),
    openMesh: (options: { keys: { secret: string } }, _host: unknown, handlers: VisitHandlers) => {
      const mesh = Object.assign(fakeMesh(), handlers, { options });
      meshes.push(mesh);
      return mesh;
    },
  };
  const network = { signalingUrl: 'signaling', reconnectMs: 5, relay: false, iceServers: { list: [] } };
  return {
    clock,
    hints,
    platform,
    meshes,
    visits: { platform, network, app: 'app' } as unknown as VisitDeps,
    /** The secrets of the signaling rooms in which a mesh is open. */
    visitedRooms: () => meshes.filter(({ isClosed }) => !isClosed).map(({ options }) => options.keys.secret),
    meshIn: (secret: string) => {
      const mesh = meshes.findLast(({ options }) => options.keys.secret === secret);
      if (mesh === undefined) throw new Error(`No mesh was opened in ${secret}.`);
      return mesh;
    },
  };
}

/** Nested values need only the fields that the test depends on. */
export type StatusChanges = Partial<Record<keyof RoomStatus, unknown>>;

/** A run of the member `m`, which has a quorum. If `hasQuorum` is set to false, it also lacks a majority. */
export function fakeRun(browser = fakeBrowser(), secret = OWN) {
  const { clock, platform } = browser;
  const mesh = fakeMesh();
  const ancestors: Successor[] = [];
  const lineage = new Lineage(platform, keysOf(secret).clusterId, () => ancestors);
  const run = {
    status: nodeStatus() as RoomStatus | null,
    lineage,
    isRunning: true,
    signaling: { state: 'connected' },
    destination: null as Successor | null,
    awaitsAnnouncement: false,
    hearsOfLeader: false,
    connections: { isApart: (page: string) => mesh.pages.get(page)?.isApart === true },
    replica: { forkedPages: [] as string[], logCopy: vi.fn<() => Promise<Uint8Array | null>>() },
    node: { fingerprint: vi.fn(() => Promise.resolve(fingerprintOf(secret, 5))) },
    refresh: () => Promise.resolve(),
    bootstrapState: vi.fn(() => Promise.resolve<BootstrapState | null>(stateOf(2, 9))),
    until: clock.until,
  };
  const setStatus = (changes: StatusChanges): void => {
    run.status = { ...run.status, ...changes } as RoomStatus;
  };
  setStatus({
    memberId: 'm',
    lastIndex: 9,
    voting: { lastTerm: 2, electionTimeoutMs: 1000 },
    members: [
      { id: 'm', kind: 'voter', reachable: true },
      { id: 'peer', kind: 'voter', reachable: false },
    ],
  });
  const onChange = vi.fn();
  const deps = { clock, mesh, run, secret, onChange } as unknown as SurvivorDeps;
  return { ...browser, mesh, ancestors, lineage, run, setStatus, onChange, deps };
}
