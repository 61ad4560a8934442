/**
 * The seam is the internal interface between an open cluster or guest and an add-on such as `tabraft/actions`. An
 * add-on is a separate bundle, and gets these functions at run time so that an app does not ship their code twice.
 */

import type { DeviceClock } from '../../shared/base/clock.ts';
import type { Instruction } from '../../core/kv/instruction.ts';
import type { KeyRange } from '../../core/kv/range.ts';
import type { WatchScope } from '../../node/contract/contract.ts';
import type { ItemView } from '../../node/contract/item-view.ts';
import type { KeyScope } from '../../node/contract/key-scope.ts';
import type { ScopeIndex } from '../../node/contract/scope-index.ts';
import type { ClusterError } from '../../tab/api/cluster-error.ts';
import type {
  LiveOptions,
  PredictedSnapshot,
  ReadOptions,
  Snapshot,
  TransactionResult,
} from '../../tab/api/types.ts';
import type { Claim } from '../../tab/data/calls/claims.ts';
import type { OpenWrites } from '../../tab/data/calls/open-writes.ts';
import type { Mirror, MirrorListener } from '../data/views/mirror.ts';
import type { PredictedItems } from '../data/views/predicted-items.ts';
import type { ViewCache } from '../data/views/view-cache.ts';
import type { ViewEntries } from '../data/views/view-entries.ts';
import type { ViewStore } from '../data/views/view-store.ts';
import type { WriteOverlay, Source, Write } from '../data/transactions/write-overlay.ts';
import type { ReadSet } from '../data/transactions/read-set.ts';
import type { OpenScope } from '../data/transactions/transaction-scope.ts';
import type { PendingWrites } from '../../tab/data/writes/pending-writes.ts';
import type { ActionsDiagnosis } from '../status/diagnosis.ts';
import type { PageLimits } from '../../tab/supervisor/page-limits.ts';

/**
 * The property of a cluster or a guest that holds its seam. Raise the number when an interface below loses or changes a
 * part, so that an earlier add-on finds no seam.
 */
export const SEAM: unique symbol = Symbol.for('tabraft/seam/2');
/** Raise this when an interface gains a part. An add-on rejects a seam with fewer additions than it knows. */
export const SEAM_ADDITIONS = 7;

export type Seam = MemberSeam | GuestSeam;

/** The part of the seam that members and guests share. */
export interface CommonSeam {
  /** The library's `SEAM_ADDITIONS`. Absent in release 0.4.0. */
  readonly additions?: number;
  readonly clock: DeviceClock;
  readonly limits: PageLimits;
  /** The best guess of the cluster's time. 0: it is not known yet. */
  clusterTime(): number;
  /** The error with which all calls now fail. Null while calls are served or queued. */
  failure(): ClusterError | null;
  /** The current default action timeout, which adapts to the round-trip time. */
  defaultTimeoutMs(): number;
  /** When a transfer that calls may be waiting for last advanced, by the monotonic clock. */
  transferAdvancedAt(): number;
  /** The writes that `close` waits for. */
  readonly openWrites: Pick<OpenWrites, 'begin' | 'beginSeries' | 'untilIdle'>;
  /** Registers a wait for the executor, so that the status can report a long one. Call the result to end the wait. */
  beginWait(): () => void;
  /**
   * Reports the highest version that has executed, and whether this page's version is lower. Returns advice for the
   * user, or null if the page is not outdated.
   */
  noteVersion(highest: number, isOutdated: boolean): string | null;
  /** Advice for a guest's user when the members run an older version. */
  remedyForMembers(): string;

  /** The id of this page. Null: it has no connections now. */
  page(): string | null;
  /** The message may be lost or reordered. `page` may be this one. A guest's messages all go to its member. */
  send(page: string, topic: string, body: unknown): void;
  /** Sets the listener for a topic. Each topic can have only one. */
  listen(topic: string, listener: (body: never, page: string) => void): void;

  /** Reads keys at one revision, including reserved ones. It does not decode them. A guest's list must have one key. */
  read(of: readonly string[] | KeyRange, options: ReadOptions): Promise<readonly ItemView[]>;
  /** Starts to keep a copy of some keys in the page. */
  mirror(scope: WatchScope, listener: MirrorListener): Mirror;
  /**
   * Resolves once this tab's views of `keys` (by default, all views) show the revision. It stops waiting shortly after
   * `deadline`, which is a monotonic time.
   */
  untilShown(revision: number, deadline?: number, keys?: readonly string[]): Promise<void>;
  /** The parts of a live view. Throws for an invalid scope. */
  createView(options: LiveOptions): ViewParts;
  /** An empty index, which finds the views of a key. */
  createScopeIndex<T>(): ScopeIndex<T>;

  /** Returns a value as the key's schema parses it. Throws if the schema rejects it. */
  parse(key: string, value: unknown): unknown;
  /** Replaces the option `schemas`, after a hot reload. Throws a `TypeError` if it is invalid. */
  replaceSchemas(schemas: unknown): void;
  /** The listener is called when views must parse their entries again. */
  onSchemas(listener: () => void): void;

  /** Puts uncommitted writes on top of a source. */
  layer(below: Source, writes?: Map<string, Write>): WriteOverlay;
  /** A `tx` with the app's codec and schemas, as `runTransaction` has it. */
  openScope(source: Source, options?: { readonly callsFinish: boolean }): OpenScope<unknown>;
  /** Throws for a value that JSON would change. */
  toJson(value: unknown): string;
  /** Returns why a string cannot be stored, or null if it can. `maxBytes` defaults to the size limit for values. */
  checkText(text: unknown, maxBytes?: number): string | null;
}

export interface ViewParts extends ViewStore<unknown, PredictedSnapshot<unknown>> {
  readonly scope: KeyScope;
  readonly items: PredictedItems;
  readonly entries: ViewEntries<unknown>;
  /** For the 0.4.0 add-on, which passes all items on each call. */
  decode(items: readonly ItemView[]): Pick<Snapshot<unknown>, 'entries' | 'error'>;
}

/** A member can also write, and so can execute actions. */
export interface MemberSeam extends CommonSeam {
  readonly kind: 'member';
  readonly pendingWrites: Pick<PendingWrites, 'listen' | 'predict' | 'keysIn' | 'nextOrder'>;
  createId(): string;
  /** False: this tab does not know the cluster's time yet, or its device has just woken and may be behind. */
  isSureOfTime(): boolean;
  /** The listener is called after a change of the status or the connections. Returns a function that removes it. */
  onStatus(listener: () => void): () => void;
  /**
   * The listener is called when a page connects over a new path. Messages sent to it just before may have been lost.
   */
  onGreeted(listener: (page: string) => void): void;
  /** Whether this tab is connected to the page and can reach its node. */
  isReachable(page: string): boolean;
  /** The name of the page's member. Null if the page is unreachable or is not a member. */
  nameOf(page: string): string | null;
  /**
   * How long a page may be silent before it counts as blocked. A crashed node is reported as unreachable by then. Do
   * not rename this method, because the add-ons of earlier releases call it.
   */
  patienceMs(): number;

  /** Creates a `ReadSet`, which collects a transaction's reads as commit conditions. */
  readSet(copy: Source, inFlight: Map<string, Write>): ReadSet;
  /** `first`: the commit does not wait for the claims of transactions. */
  commit(instructions: readonly Instruction[], place: 'first' | 'last'): Promise<TransactionResult>;
  /** Takes a claim, which gives a transaction priority after a conflict. */
  takeClaim(): Claim;
  /** Notifies a waiting page of this tab's commit promptly. The leader would otherwise wait until the next tick. */
  pushCommitTo(page: string): void;
  /** The worker commits the transaction unless the page calls this again within two seconds. Null cancels it. */
  commitIfBlocked(instructions: readonly Instruction[] | null): void;

  /** A hint: the cluster time up to which a page of this browser has started running timers, or 0 if unknown. */
  timersBegunUpTo(): number;
  /** Stores that hint for `timersBegunUpTo`. It persists even if the page blocks immediately afterwards. */
  noteTimersBegun(upTo: number): void;

  /** Reads the `grant` of a guest's request from a source. A transaction that has read it fails after a revocation. */
  readGrant(grant: unknown, source: Source): Promise<InvitationAt>;
  /** Routes this member's guest requests to the page that `executor` returns, instead of broadcasting them. */
  routeGuestCalls(executor: () => string | null): void;
  /** Makes the other members replace an executor that is gone, as they do while guests wait. */
  askForExecutor(): void;

  /** Reports the health of actions to the status and to this member's guests. */
  setHealth(health: ActionsHealth): void;
  /** Registers the function that supplies the `actions` part of `diagnose()`. */
  onDiagnose(diagnose: () => ActionsDiagnosis): void;
}

/** `outdated`: a higher version of the actions has executed. `no-executor`: in addition, no open member has that version. */
export type ActionsHealth = 'current' | 'outdated' | 'no-executor';

/** The invitation with which a guest came, as an action sees it. */
export interface CallerInvitation {
  readonly id: string;
  readonly label: string | null;
}

/** Returns a guest's invitation, or null if it is not valid at the given cluster time. */
export type InvitationAt = (now: number) => CallerInvitation | null;

export interface GuestSeam extends CommonSeam {
  readonly kind: 'guest';
  /** The opening id that the member assigns to all of this tab's calls. */
  readonly opening: string;
  /** The guest's view cache, or null if caching is off. */
  readonly cache: ViewCache | null;
  /** Null: no member has told the guest its rights yet. */
  invitation(): CallerInvitation | null;
  /** Returns a `forbidden` error, or null if the request is allowed or the guest's permissions are not yet known. */
  refusal(want: KeyScope | { readonly action: string }): ClusterError | null;
  /** Whether the serving member reports that all open members are too outdated to execute actions. */
  lacksExecutor(): boolean;
  /**
   * The listener is called whenever another member starts serving this guest. `isOtherOrigin`: the old and new members'
   * clusters are separated by a restore from backup, so they share neither receipts nor revisions.
   */
  onWelcome(listener: (isOtherOrigin: boolean) => void): void;
}
