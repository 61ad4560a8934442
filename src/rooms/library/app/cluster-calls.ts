import { checkNames } from '../../../shared/config/option-names.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { ActionsReport } from '../seam/actions-report.ts';
import { TAB_PARTS } from '../seam/common-seam.ts';
import { SEAM, type MemberSeam } from '../seam/seam.ts';
import type { RoomRun } from '../common/room-run.ts';
import { Channels } from '../topics/channels.ts';
import { invalid } from '../../../tab/api/cluster-error.ts';
import type { QuorumState } from '../data/presence/absent-entries.ts';
import { consistencyOf } from '../../../tab/data/calls/call-options.ts';
import { createLiveView } from '../data/views/live.ts';
import { createPredictingView } from '../data/views/predicting-view.ts';
import { viewScopeOf } from '../data/views/view-scope.ts';
import { Presences } from '../data/presence/presence.ts';
import type { Writable } from '../../../tab/api/schemas.ts';
import { Transactions } from '../data/transactions/transactions.ts';
import { GuestServer, type GuestServerSetup } from '../guests/server/guest-server.ts';
import { Invitations } from '../guests/server/invitations.ts';
import { Identity } from '../member/identity.ts';
import { createMemberSeam, wakeForActions, type MemberParts } from './member-seam.ts';
import type { ClusterStatus } from '../status/status.ts';
import { ENDED } from '../../../tab/supervisor/operation-calls.ts';
import type * as Data from '../../../tab/api/types.ts';
import type * as T from '../api/types.ts';

type CallsDeps<V> = RoomTab<V>;

/**
 * The calls of an app's cluster that read and write its data. Most only delegate to a part of the tab, and the
 * interface `Cluster` documents them for apps. `AppCluster` adds the status and the life cycle.
 */
export abstract class ClusterCalls<V> extends EventTarget {
  readonly self: T.Cluster['self'];
  /** The internal interface for add-ons, such as actions. */
  readonly [SEAM]: MemberSeam;
  /** The tab's internal objects, for the test kits and the simulator. */
  readonly [TAB_PARTS]: MemberParts<V>;
  protected readonly identity: Identity;
  protected readonly guestServer: GuestServer<V>;
  protected readonly actionsReport = new ActionsReport();
  readonly #deps: CallsDeps<V>;
  readonly #app: string;
  readonly #channels: Channels;
  readonly #transactions: Transactions<V>;
  readonly #presences: Presences<V>;
  readonly #invitations: Invitations<V>;

  constructor(deps: CallsDeps<V>, setup: GuestServerSetup, selfId: string) {
    super();
    this.#deps = deps;
    this.#app = setup.app;
    this.#transactions = new Transactions(deps.data);
    this.identity = new Identity(deps, selfId);
    this.self = Object.freeze({ id: this.identity.id, isKeeper: deps.setup.keeper === true, isGuest: false });
    this.#channels = new Channels(deps.setup.platform.clock, deps.topics, this.identity.id);
    this.#presences = new Presences({
      data: deps.data,
      memberOf: () => deps.supervisor.run?.memberId ?? null,
      quorumOf: () => quorumStateOf(this.status),
      isReached: (member) => isReached(deps.supervisor.run, member),
    });
    deps.listeners.add(() => this.#presences.onChange());
    this.guestServer = new GuestServer(deps, setup, this.identity.clock, this.#channels);
    this.#invitations = new Invitations(this.guestServer);
    this[TAB_PARTS] = { data: deps.data, topics: deps.topics, sharedClock: this.identity.clock };
    this[SEAM] = createMemberSeam(deps, this.guestServer, this.actionsReport);
    // Wake this tab's idle node whenever the page sends an action request.
    wakeForActions(deps);
  }

  abstract get status(): ClusterStatus;

  get locks(): Data.LockManager {
    return this.#deps.data.locks;
  }

  async get(key: string, options?: Data.ReadOptions): Promise<Data.Entry<V> | null> {
    return this.#deps.data.get(key, options);
  }

  async entries(range?: Data.Range, options?: Data.ReadOptions): Promise<Data.Entry<V>[]> {
    return this.#deps.data.entries(range, options);
  }

  /**
   * `put`, `delete` and `transact` are not `async`: each extra promise costs time and garbage, and thousands may be in
   * flight.
   */
  put(key: string, value: Writable<V>, options?: Data.PutOptions): Promise<Data.Written> {
    return this.#deps.data.put(key, value, options);
  }

  delete(key: string | { readonly prefix: string }, options?: Data.CallOptions): Promise<Data.Written> {
    return this.#deps.data.delete(key, options);
  }

  transact(
    transaction: Data.Transaction<Writable<V>>,
    options?: Data.CallOptions,
  ): Promise<Data.TransactionResult> {
    return this.#deps.data.transact(transaction, options);
  }

  /**
   * Reads a key, calls `change`, and writes its result. Null deletes the key. After a conflicting write it retries
   * until the timeout, so `change` must have no side effects.
   */
  async update(
    key: string,
    change: (value: V | undefined) => unknown,
    options?: Data.RetryOptions,
  ): Promise<Data.Updated<V>> {
    return this.#transactions.update(key, change, options);
  }

  /**
   * Runs the callback's reads and writes as one serializable transaction, and returns its result. After a conflict it
   * retries until the timeout, so the callback must have no side effects. If the callback throws, nothing is written.
   */
  async runTransaction<R>(
    callback: (tx: Data.TransactionScope<V>) => R,
    options?: Data.RetryOptions,
  ): Promise<Awaited<R>> {
    return this.#transactions.run(callback, options);
  }

  watch(
    scope: Data.Watched,
    options: Data.WatchOptions & { readonly batch: true },
  ): AsyncIterableIterator<Data.WatchBatch<V>>;
  watch(scope: Data.Watched, options?: Data.WatchOptions): AsyncIterableIterator<Data.KeyChange<V>>;
  watch(scope: Data.Watched, options?: Data.WatchOptions): AsyncIterableIterator<unknown> {
    return this.#deps.data.watch(scope, options);
  }

  live(options: Data.LiveOptions & { readonly predict: true }): Data.PredictingView<V>;
  live(options: Data.LiveOptions): Data.LiveView<V>;
  /** Creates a view of some keys that stays up to date. With `predict`, it also shows this tab's uncommitted writes. */
  live(options: Data.LiveOptions): Data.LiveView<V> {
    const { data } = this.#deps;
    const scope = viewScopeOf(data, options);
    return options.predict === true
      ? createPredictingView(data, scope, options)
      : createLiveView(data, options);
  }

  presence(name: string): Data.Presence<V> {
    return this.#presences.hold(name);
  }

  channel<M>(name: string): Data.Channel<M> {
    return this.#channels.open(name);
  }

  now(): number {
    return this.identity.clock.now();
  }

  /** Creates a guest's link. */
  async invite(options: T.InviteOptions): Promise<string> {
    return this.#changeInvitations(() => this.#invitations.invite(options));
  }

  async invitations(options?: Data.ReadOptions): Promise<T.Invitation[]> {
    return this.#invitations.list(options);
  }

  liveInvitations(): T.InvitationsView {
    return this.#invitations.live();
  }

  async revoke(invitation: string, options?: T.RevokeOptions): Promise<boolean> {
    return this.#changeInvitations(() => this.#invitations.revoke(invitation, options));
  }

  /** Runs `change` as a tracked write, so that `close()` waits for it and the status reports it if it is slow. */
  #changeInvitations<R>(change: () => Promise<R>): Promise<R> {
    const { openWrites, waits } = this.#deps.data;
    const end = openWrites.begin();
    return change().finally(waits.begin('cluster')).finally(end);
  }

  /**
   * Returns a backup file, which the worker writes from a captured state. If `invitations` is true, guest links keep
   * working after a restore. Errors always have the outcome `failed`, because an export changes nothing.
   */
  async export(options: Data.ExportOptions = {}): Promise<Blob> {
    const { data, supervisor } = this.#deps;
    const problem = checkNames(options, ['consistency', 'timeoutMs', 'invitations']);
    if (problem !== null) throw invalid(problem);
    const { invitations = false } = options;
    if (typeof invitations !== 'boolean') throw invalid('invitations: expected true or false');
    const call = { method: 'capture', consistency: consistencyOf(options) } as const;
    const captured = await data.calls.call(
      call,
      data.startTimeout(options),
      // A local export skips ahead of the writes that this tab holds back for another tab's transaction.
      call.consistency === 'local' ? 'first' : 'last',
    );
    if (captured.outcome !== 'ok') throw data.deps.errorOf({ ...captured, outcome: 'failed' });
    const request = {
      app: this.#app,
      roomId: supervisor.keys.roomId,
      capture: captured.value,
      withInvitations: invitations,
    };
    const file = (await supervisor.run?.replica.backup(request)) ?? null;
    // The worker has ended since the capture.
    if (file === null) throw data.deps.errorOf({ ...ENDED, outcome: 'failed' });
    return file;
  }
}

/** Tells the presence feature whether the quorum is lost. During an election, that is not known yet. */
function quorumStateOf({ hasQuorum, outage }: ClusterStatus): QuorumState {
  if (hasQuorum) return 'present';
  return outage === null || outage.cause === 'election' ? 'unknown' : 'lost';
}

/**
 * Whether the member is reachable and its tab is staying open. `ending` lists the members run by a closing tab or a
 * stand-in. Presence uses this check to hide the entries of closed tabs, which cannot be deleted without a quorum.
 */
function isReached(run: RoomRun | null, member: string): boolean {
  const { members = [], voting } = run?.status ?? {};
  return (
    members.some(({ id, reachable }) => id === member && reachable) &&
    voting?.ending?.includes(member) !== true
  );
}
