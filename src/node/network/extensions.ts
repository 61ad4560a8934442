import type { MemberId } from '../../core/common/ids.ts';
import type { Message } from '../../core/message.ts';
import type { Profile } from '../../core/raft/profiles.ts';
import type { Rules } from '../../core/raft/rules.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { Pinger } from '../round-trips/pinger.ts';
import type { LinkStamps } from '../transport/stamps.ts';
import type { SeenWrite } from '../contract/contract.ts';
import type { Follow } from '../operations/page-write.ts';
import type { CreateMachine, NodeHooks, NodeParts, Replica } from '../replica/replica.ts';
import type { LinkGuard, LinkTable } from './links.ts';

// The two ways in which higher layers plug into a `NetworkedReplica`. A node can have both.

/**
 * Adds faults, traces and registers, for the lab and the test kits. An app's node has none, so nothing outside it
 * can disturb or read it. `S` is the type of the stamp on each message.
 */
export interface Instrumentation<S> extends Pick<NodeParts, 'registers' | 'rules'> {
  readonly createMachine?: CreateMachine;
  /** The seed of the core's randomness. Each member mixes its own id into it. */
  readonly seed: number;
  readonly createStamps: () => LinkStamps<S>;
  /** Called once the core exists. `deliver` puts a message on its link. It returns false if it cannot. */
  observe(raft: Raft, deliver: (message: Message, stamp: S | null) => boolean): NodeHooks;
  readonly follow: Follow | null;
  /** Receives every message that the node sends, and is responsible for its delivery. */
  send(message: Message): void;
  onReceived(message: Message, stamp: S | null): void;
  onLinks(linked: readonly MemberId[]): void;
  /** A frame or message from another tab was dropped. `isFirst`: it is the first of its kind. */
  onRejected(what: 'frames' | 'messages', reason: string, isFirst: boolean): void;
}

/** Changes how a node manages its members and links. The library uses it to make a cluster a room. */
export interface NodeExtension {
  readonly profile: Profile;
  /** The node stores its commit index before it closes. */
  readonly flushesOnClose: boolean;
  /** Replaces rules of the core. `run` is a random number that identifies this start of the node. */
  rules(raft: () => Raft, run: number): Partial<Rules>;
  /** Called once, before the first link opens. */
  attach(node: ExtendedNode): ExtensionHooks;
}

/** The parts of a node that its extension can use. */
export interface ExtendedNode {
  readonly core: Replica;
  readonly pinger: Pinger;
  readonly links: Pick<LinkTable, 'review' | 'capabilitiesOf'>;
  readonly run: number;
  readonly send: (message: Message) => void;
  /** Whether a transfer is in progress, a write is queued, or a member's disk is full. */
  readonly isBusy: () => boolean;
}

/** The node's calls to its extension. */
export interface ExtensionHooks {
  readonly guard: LinkGuard;
  /** True if the extension has withdrawn the node from Raft. The node then reports the role `joining`. */
  readonly isAbandoned: boolean;
  /** True if the page must replace the replica. Raft treats the node as removed, but its status must not say so. */
  readonly isOutdated: boolean;
  /** Identifies the node's history up to a revision, for resumed watches. */
  markAt(revision: number): number | null | undefined;
  /**
   * Returns the newest applied write, unless it was returned before. The page must learn of a write no later than it
   * sees the write's effects.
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
  /** Called after each turn of the driver. */
  onTurn(): void;
  close(): void;
}
