/** The calls that `tabraft/testing` and `tabraft/playwright` share: docs/testing/your-app.md. `T` is a tab. */

import type { PresetName } from '../../../instruments/proxy/presets.ts';

/** Which messages between the tabs a fault applies to. */
export interface MessageFilter<T> {
  /** The sending tabs. Defaults to all tabs. */
  readonly from?: T | readonly T[];
  /** The receiving tabs. Defaults to all tabs. */
  readonly to?: T | readonly T[];
  /**
   * The message types to match: Raft messages such as `appendRequest`, page messages (`action`, `channel`, `claim` and
   * `clock`), or `guest` for guest traffic. Defaults to all types.
   *
   * `action` matches calls and executor heartbeats, but not results, which travel through the log. `claim` matches the
   * key claims of conflicting transactions, and `clock` the synchronization of the room clock. Channel messages are
   * never duplicated.
   */
  readonly messages?: readonly string[];
  /** The probability that a matching message is affected, from 0 to 1. Defaults to 1. */
  readonly probability?: number;
}

/** Selects every pair among these tabs. */
export interface Between<T> {
  readonly between: readonly T[];
}

/** A fixed time, or the bounds of a random one. */
export type Milliseconds = number | readonly [min: number, max: number];

/** A tuple of `N` items, or an array if `N` is not known. */
export type Repeated<T, N extends number, R extends T[] = []> = number extends N
  ? T[]
  : R['length'] extends N
    ? R
    : Repeated<T, N, [...R, T]>;

export type { PresetName };

/**
 * `freeze`, `close-tab` and `crash-tab` exist only in simulated tabs, and `reload` only in real ones.
 *
 * `crash` and `restart` affect only the worker. `close-tab` and `crash-tab` affect only tabs that use `tab.run`, and
 * healing reopens the page. `block-direct` targets one tab or pair. The nemesis aims a third of the applicable faults
 * at guests.
 */
export type NemesisFault =
  | PresetName
  | 'hold'
  | 'pause'
  | 'crash'
  | 'restart'
  | 'campaign'
  | 'block-direct'
  | 'freeze'
  | 'close-tab'
  | 'crash-tab'
  | 'reload';

/** A fault in force. */
export interface Fault {
  /**
   * Ends this fault. Other faults stay active.
   *
   * It delivers the messages that this fault has held or delayed.
   */
  heal(): Promise<void>;
}

export interface NemesisOptions {
  /** The kinds of fault to inject. Defaults to all except `block-direct`, `freeze` and `reload`. */
  readonly faults?: readonly NemesisFault[];
  /** How long to keep repeating `work`. By default, it runs once. */
  readonly durationMs?: number;
  /** Decides the order and the victims of the faults. */
  readonly seed?: number;
}

/** The result of `verify`. */
export interface Verified {
  /** The number of operations checked, including the final reads. */
  readonly operations: number;
}

/**
 * Methods that inject faults and check the results. A call that starts a fault resolves once all nodes apply it.
 *
 * Only `stopSignaling` affects signaling, and no fault affects a tab's closing notification.
 *
 * They apply between guests and members too, except for `duplicate`, `reorder` and `blockDirect`. That connection is
 * reliable and ordered, so a dropped or held message is retried every 200 ms and blocks later ones. Include guests in
 * the groups of a partition. Guests have no worker, so `crashWorker` throws for them.
 */
export interface Faults<T> {
  /** Cuts the groups off from each other. If only one group is given, the remaining tabs form a second one. */
  partition(...groups: (T | readonly T[])[]): Promise<Fault>;
  /** Cuts each tab off from all others, including those that open later. */
  isolate(...tabs: T[]): Promise<Fault>;
  drop(filter?: MessageFilter<T>): Promise<Fault>;
  delay(delayMs: Milliseconds, filter?: MessageFilter<T>): Promise<Fault>;
  /** Keeps messages, and delivers them once the fault is healed. */
  hold(filter?: MessageFilter<T>): Promise<Fault>;
  duplicate(filter?: MessageFilter<T>): Promise<Fault>;
  reorder(filter?: MessageFilter<T>): Promise<Fault>;
  /** Injects one of the lab's predefined network faults. */
  preset(name: PresetName, ...tabs: T[]): Promise<Fault>;
  /**
   * Blocks WebRTC between each of these tabs and all others, so that they use the signaling server's relay. Without
   * tabs, it blocks all pairs. It also applies to tabs that are opened or reloaded later.
   *
   * Direct connections are closed when the call resolves. The relay takes a moment to connect, so calls may need a
   * longer `timeoutMs`. Message faults also act on relayed connections. Tabs of one browser use a local connection
   * instead, and with `relay: false`, browsers are disconnected entirely. `verify` rejects a block that never applied
   * to two tabs in the same room.
   */
  blockDirect(...tabs: T[] | [Between<T>]): Promise<Fault>;
  /**
   * Takes the signaling server down for all members and guests, including those that open later. Direct connections
   * stay open, and relayed ones end. A tab that opens or reloads finds only the tabs of its own browser.
   *
   * Real tabs still load the app, as they would from a service worker, because only their signaling sockets are closed.
   * Tabs retry for themselves, so they reconnect up to five seconds after the fault is healed.
   */
  stopSignaling(): Promise<Fault>;
  /** Heals all message faults, unblocks all paths, restores signaling, and stops the nemesis. */
  heal(): Promise<void>;
  /** Ends the tab's worker in the middle of its work. The library starts another one. */
  crashWorker(tab: T): Promise<void>;
  /**
   * Causes a fork (split brain): isolates the tab, calls `startAnew` in it, and reconnects it. The other tabs keep the
   * old room. Resolves once both sides can write and all their members report the fork.
   *
   * That takes about ten seconds in real tabs. The tab must be the only one in its browser, and the others must have a
   * majority without it. In a room of two, pass the second tab. In a room with a keeper, pass a user's tab.
   */
  stageFork(tab: T): Promise<void>;
  /**
   * Injects random faults while `work` runs, and heals them. Resolves with a description of each.
   *
   * Faults occur one at a time. It rejects if none had an effect.
   */
  nemesis(work: (round: number) => unknown, options?: NemesisOptions): Promise<string[]>;
  /**
   * Waits until one of the tabs is a leader with a quorum, and returns it. `among` defaults to all open tabs.
   *
   * Exclude a newly isolated leader, which still believes that it leads.
   */
  leader(among?: readonly T[]): Promise<T>;
  /**
   * Waits until the tabs can write and reach each other, the voters are assigned, and the guests are connected. `tabs`
   * defaults to all open tabs except revoked guests.
   *
   * With keepers, it waits until they hold all the votes. Exclude tabs that have closed the room.
   */
  ready(tabs?: readonly T[]): Promise<void>;
  /**
   * Rejects unless each fault has hit a message, one of the app's calls has succeeded, and the history is linearizable.
   *
   * It first reads up to 100 written keys in each tab that has a majority. Guests' linearizable reads are checked too,
   * and their actions and presence count as member writes. The library's own calls do not count as the app's. It also
   * rejects in these cases:
   *
   * - The checker cannot decide within 20 seconds.
   * - Two tabs held a lock in conflicting modes, or still do.
   * - A read returned a key that it did not request, or a range is out of order or exceeds its limit.
   * - A read returned an outdated revision, or one at which its value was not written.
   * - A transaction was applied although a range that it read had changed. This check skips ephemeral keys and keys
   *   with an `unknown` write, and does not confirm that a reported conflict was real.
   *
   * Ephemeral keys may disappear at any time, and an `unknown` write may have any revision. A lock counts as held until
   * its callback finishes, `verify` runs, or a `steal` that could take it is requested. If its signal aborts or its tab
   * closes or freezes first, it may have been lost at any time. Calls in different real tabs count as concurrent if
   * they are less than 2 ms apart.
   */
  verify(): Promise<Verified>;
  /** The events of all nodes as text, in causal order. */
  trace(): Promise<string>;
}
