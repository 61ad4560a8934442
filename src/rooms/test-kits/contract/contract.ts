/**
 * The messages between the three parts of a test kit. The conductor runs in the test. An agent runs in each page, and
 * reaches the page's workers. All messages are plain data.
 */

import type { Instruction } from '../../../core/kv/instruction.ts';
import type { KeyRange } from '../../../core/kv/range.ts';
import type { FaultRule } from '../../../shared/config/fault-rule.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import type { TraceChunk } from '../../../instruments/trace/log/store.ts';

/** The types of the messages between pages, as a fault rule names them. */
export const PAGE_MESSAGES: readonly string[] = ['action', 'channel', 'claim', 'clock'];

/** The message type that fault rules use for all traffic between a guest and a member. */
export const WIRE_MESSAGE = 'guest';

/** Blocks direct paths between the tabs in `one` and those in `other`. Null means all tabs. */
export interface DirectBlock {
  readonly id: string;
  readonly one: readonly string[] | null;
  readonly other: readonly string[] | null;
}

/** The active faults. Rules use tab names instead of member names, because a member has no name until it joins. */
export interface FaultView {
  /** Increases with each change, so that receivers can ignore an outdated view. */
  readonly version: number;
  readonly rules: readonly FaultRule[];
  /** The name of the tab that runs each member, by the member's id. */
  readonly tabs: Readonly<Record<string, string>>;
  readonly blocks: readonly DirectBlock[];
  /** The signaling server is down while this list is not empty. */
  readonly outages: readonly { readonly id: string }[];
  /** Maps the id that each page uses for its connections to the name of its tab. */
  readonly pages: Readonly<Record<string, string>>;
}

export const NO_FAULTS: FaultView = { version: 0, rules: [], tabs: {}, blocks: [], outages: [], pages: {} };

/** The conductor's response to a starting node. `run` counts the member's starts, for the trace. */
export interface Registration {
  readonly run: number;
  readonly view: FaultView;
}

export type Call =
  | { readonly f: 'write'; readonly instructions: readonly Instruction[] }
  | { readonly f: 'read'; readonly of: readonly string[] | KeyRange }
  | { readonly f: 'acquire'; readonly name: string; readonly mode: string; readonly steal: boolean };

export type Answer =
  | { readonly outcome: 'failed' | 'unknown' }
  | { readonly outcome: 'written'; readonly applied: boolean; readonly revision: number }
  | { readonly outcome: 'read'; readonly items: readonly ItemView[] }
  /** `mayStealAgain`: the page may have sent this steal more than once, so an earlier copy may still arrive. */
  | { readonly outcome: 'granted'; readonly token: number; readonly mayStealAgain?: boolean };

/**
 * `id` numbers the calls of one page. `held`: a lock's callback is running and still holds the lock. `released`: the
 * callback has ended while it still held the lock.
 */
export type CallReport = { readonly id: number; readonly cluster: string; readonly atMs: number } & (
  | { readonly type: 'call'; readonly call: Call }
  | { readonly type: 'answer'; readonly answer: Answer }
  | { readonly type: 'held' }
  | { readonly type: 'released' }
);

/** An entry in a new cluster's initial state. */
export interface InitialItem extends ItemView {
  readonly isEphemeral: boolean;
}

export type KitNodeReport =
  /** Sent the first time that a rule affects a message, a block affects a pair of pages, or an outage a socket. */
  | { readonly type: 'hit'; readonly rule: string }
  | { readonly type: 'founded'; readonly cluster: string; readonly items: readonly InitialItem[] }
  | { readonly type: 'trace'; readonly member: string; readonly chunk: TraceChunk };

export type Report = CallReport | KitNodeReport;

/** The channel from a page or a worker to the conductor. */
export interface Uplink {
  /** Resolves once all other nodes know which tab runs this member. */
  register(member: string): Promise<Registration>;
  /** Tells the conductor that the page id `page` belongs to this tab. */
  introduce(page: string): Promise<unknown>;
  report(report: Report): void;
}

export type KitNodeAction = 'pause' | 'resume' | 'campaign';
/** `crash` ends the worker, and `restart` starts a new one. */
export type TabAction = KitNodeAction | 'crash' | 'restart';

/** The methods through which a page's agent controls the node in a worker. */
export interface NodeControl {
  setView(view: FaultView): unknown;
  act(action: KitNodeAction): unknown;
  /** Reports the trace events that have not been sent yet. */
  flush(): unknown;
}

/** The prefix of cluster names in a guest's reports. A guest knows only a digest of the cluster's id. */
export const DIGEST = 'digest:';

/** One open cluster or guest of a page. */
export interface OpeningStatus {
  readonly cluster: string;
  readonly invitation: string;
  /** The state of a guest's invitation, or null for a member. */
  readonly guest: 'invited' | 'revoked' | null;
  readonly member: string | null;
  readonly isReady: boolean;
  /** The current term if this tab is a leader with a quorum, or null otherwise. */
  readonly leads: number | null;
  readonly message: string | null;
  readonly isForked: boolean;
  /** Whether this tab reaches fewer than a majority of the voters. */
  readonly lacksMajority: boolean;
  /** True if the other tabs have no majority without this one. */
  readonly isEssential: boolean;
  /** The number of voters, or 0 while the set of voters is changing. */
  readonly voters: number;
  readonly maxVoters: number;
  /** This tab is a keeper, or is about to become one. */
  readonly isKeeper: boolean;
  readonly onlyKeepersVote: boolean;
  /** The ids of the members that this tab cannot reach. */
  readonly unreachable: readonly string[];
}

/** The methods that the conductor can call on a page's agent. */
export interface AgentCalls {
  setView(view: FaultView): Promise<void>;
  act(action: TabAction): Promise<void>;
  statuses(): Promise<OpeningStatus[]>;
  /** Reads the keys, if the page has this cluster open and reaches a quorum. */
  readBack(cluster: string, keys: readonly string[]): Promise<void>;
  /** Reports each lock that the page still holds. */
  reportHeldLocks(): Promise<void>;
  /** Creates a successor without notifying other pages. The page's node must be isolated first. */
  startApart(): Promise<void>;
  /** Resolves once all reports so far are sent. */
  flush(): Promise<void>;
}
