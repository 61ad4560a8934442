import type { MemberId } from '../../core/common/ids.ts';
import type { Message } from '../../core/message.ts';
import type { Profile } from '../../core/raft/profiles.ts';
import type { Rules } from '../../core/raft/rules.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { Pinger } from '../round-trips/pinger.ts';
import type { LinkStamps } from '../transport/stamps.ts';
import type { SeenWrite } from '../contract/contract.ts';
import type { NewerData } from '../operations/local-reads.ts';
import type { StoredState } from '../storage/storage.ts';
import type { Invoke } from '../operations/node-operations.ts';
import type { Follow } from '../operations/page-write.ts';
import type { CreateMachine, NodeHooks, NodeParts, Replica } from '../replica/replica.ts';
import type { LinkGuard, LinkTable } from './links.ts';
import type { WriteAdmission } from './write-admission.ts';

// The two ways in which higher layers plug into a `NetworkedReplica`. A node can have both.

/**
 * Adds fault injection, traces and registers to a node, for the lab and the test kits. An app's node has no
 * instrumentation, so these tools cannot disturb or inspect it. `S` is the type of the stamp, the trace data attached
 * to each message.
 */
export interface Instrumentation<S> extends Pick<NodeParts, 'registers' | 'rules'> {
  readonly createMachine?: CreateMachine;
  /** The seed of the core's randomness. Each member mixes its own id into it. */
  readonly seed: number;
  readonly createStamps: () => LinkStamps<S>;
  /**
   * Returns the hooks that observe the node. Called once the core exists. `deliver` sends a message over its link, and
   * returns false if that fails.
   */
  observe(raft: Raft, deliver: (message: Message, stamp: S | null) => boolean): NodeHooks;
  readonly follow: Follow | null;
  readonly invoke?: Invoke;
  /** Receives every message that the node sends, and is responsible for its delivery. */
  send(message: Message): void;
  onReceived(message: Message, stamp: S | null): void;
  onLinks(linked: readonly MemberId[]): void;
  /** Called when an incoming frame or message is rejected. `isFirst` is true for the first rejection of each kind. */
  onRejected(what: 'frames' | 'messages', reason: string, isFirst: boolean): void;
}

/** Changes how a node manages its members and links. The library uses it to make a cluster a room. */
export interface NodeExtension {
  readonly profile: Profile;
  /** If true, the node stores its commit index before it closes. */
  readonly flushesOnClose: boolean;
  /** Returns overrides for the core's rules. `run` is a random number that changes each time the node starts. */
  rules(raft: () => Raft, run: number): Partial<Rules>;
  /** Looks for data that the browser has in addition to the node's replica. Called once, before the node starts. */
  findNewerData(stored: StoredState): Promise<NewerData | null>;
  /** Called once, before the first link opens. */
  attach(node: ExtendedNode): ExtensionHooks;
}

/** The parts of a node that its extension can use. */
export interface ExtendedNode {
  readonly core: Replica;
  readonly pinger: Pinger;
  readonly links: Pick<LinkTable, 'review' | 'capabilitiesOf'>;
  readonly admission: Pick<WriteAdmission, 'keepsUp' | 'setHeld'>;
  readonly run: number;
  readonly send: (message: Message) => void;
  /** Whether a transfer is in progress, a write is queued, or a member's disk is full. */
  readonly isBusy: () => boolean;
}

/** The interface through which a node notifies and queries its extension. */
export interface ExtensionHooks {
  readonly guard: LinkGuard;
  /** True if the extension has withdrawn the node from Raft. The node then reports the role `joining`. */
  readonly isAbandoned: boolean;
  /** True if the page must replace the replica. Raft treats the node as removed, but its status must not say so. */
  readonly isOutdated: boolean;
  /** Identifies the node's history up to a revision, for resumed watches. */
  markAt(revision: number): number | null | undefined;
  /**
   * Returns the newest applied write, or null if it has already been returned. The node reports it to the page, which
   * must know the write's log position by the time it sees the write's effects.
   */
  takeNewWrite(): SeenWrite | null;
  /** Inspects each incoming message before the node does. Return true to consume the message. */
  intercept(message: Message): boolean;
  /** Called before the node handles a change of its links, or probes one. */
  onNetworkChange(): void;
  /** Called after the node has handled a change of its links. */
  onLinks(linked: readonly MemberId[]): void;
  /** Receives each message on the links' port that is not a `LinkCommand`. */
  onHint(hint: unknown): void;
  /**
   * Called when a transfer between the leader and a follower has made progress. `member` is its other end. It may extend
   * waits that started at or after `since`. Returns true if the extension is waiting for it, so that the page is told.
   */
  onProgress(member: MemberId, since: number): boolean;
  /** Called after each turn of the driver. */
  onTurn(): void;
  close(): void;
}
