import type { openGuest } from '../../library/guest.ts';
import type {
  Cluster,
  ClusterOptions,
  Codec,
  createCluster,
  deleteAllClusters,
  deleteCluster,
  Json,
  listClusters,
  NoSchemas,
  openCluster,
  Schemas,
} from '../../library/index.ts';
import type { Faults, Milliseconds, NemesisFault, Repeated } from '../contract/types.ts';

/**
 * A device's upload link, which all its tabs and connections share.
 *
 * Downlinks are unlimited.
 */
export interface UplinkOptions {
  /** Megabits per second. With a range, the seed chooses a rate for each device. */
  readonly mbps: number | readonly [min: number, max: number];
  /** How long a packet can wait in the modem's queue. Defaults to 500. */
  readonly queueMs?: number;
}

export interface NetworkOptions {
  /** Decides all delays, ids and random faults. Defaults to 1. */
  readonly seed?: number;
  /** The one-way delay between two tabs. Defaults to a range of 2 to 20 ms. */
  readonly latencyMs?: Milliseconds;
  /**
   * If true, each pair of browsers has its own steady delay, which the seed chooses from `latencyMs`. Defaults to
   * false.
   */
  readonly unevenLatency?: boolean;
  /** The uplink of each browser. By default, bandwidth is unlimited. */
  readonly uplink?: UplinkOptions;
  /**
   * The global `setTimeout`, `setInterval`, `Date` and `performance.now` follow virtual time until the network closes.
   *
   * `explore` closes it for you. Tests with this option cannot run concurrently, or with your runner's fake timers.
   * Timers wait at least 1 ms, and a `setTimeout` in the test keeps virtual time running.
   *
   * Page code consists of `tab.run` apps, their subscribers, executing actions, and their async continuations. Its
   * timers pause during a freeze or sleep and stop with the page, its `Date` is the device's, and its `performance.now`
   * starts at 0 on each load. For all other code, `Date` starts in September 2001 and `performance.now` is
   * `network.now`. That includes the prediction and the subscribers of an action that you call outside `tab.run`.
   *
   * These still use real time:
   *
   * - Functions that were captured before the network was created, such as the test timeouts of `node:test` and Vitest,
   *   React's scheduler, and a top-level `const { now } = Date`.
   * - `setImmediate`, `requestAnimationFrame`, `AbortSignal.timeout`, `node:timers`, `util.promisify(setTimeout)`,
   *   `performance.timeOrigin` and the default date in `Intl`.
   */
  readonly virtualTimers?: boolean;
}

export interface ExploreOptions extends NetworkOptions {
  /**
   * How many seeds to run, starting at 1. Defaults to 50. Set `seed` or the `TABRAFT_SEED` variable to run only one.
   */
  readonly seeds?: number;
  /** The one-way delay between two tabs. By default, it varies by seed from 1 to 120 ms. */
  readonly latencyMs?: Milliseconds;
  /** With `seed`, injects only the faults with these numbers. A failure's message lists them. */
  readonly keep?: readonly number[] | undefined;
  /**
   * Whether to replay a failing seed with fewer faults, to find those that cause the failure. Defaults to true.
   *
   * Two errors count as the same failure if their first lines differ only in numbers. Shrinking stops after 24 runs or
   * 20 virtual minutes, and the report then notes that the result may not be minimal.
   */
  readonly shrink?: boolean;
  /** The kinds of fault to inject. Defaults to all except `block-direct` and `freeze`. */
  readonly faults?: readonly Exclude<NemesisFault, 'reload'>[];
}

export type Scenario = (network: TestNetwork) => unknown;

export interface Explored {
  readonly seeds: number;
  /** How many faults were injected, and how many operations were checked, in all seeds together. */
  readonly faults: number;
  readonly operations: number;
}

export interface TabOptions {
  /** Names the tab in messages and histories. Defaults to `tab 1`, `tab 2` and so on. */
  readonly name?: string;
}

/** All that a simulated browser had stored at one moment. It can be restored any number of times. */
export interface BrowserBackup {
  readonly [Symbol.toStringTag]: 'BrowserBackup';
}

/** A browser on a device of its own. Its tabs share storage and Web Locks. */
export interface TestBrowser {
  openTab(options?: TabOptions): TestTab;
  /**
   * The device's date, in milliseconds since 1970.
   *
   * Clocks start in September 2001, up to an hour apart.
   */
  readonly date: number;
  /** Sets the device's date, as its user can. */
  setDate(date: number | Date): void;
  /** Changes the device's uplink. Null removes its limit. */
  setUplink(uplink: UplinkOptions | null): void;
  /** Copies the browser's storage. With open tabs, the copy is what a crash at this moment would leave. */
  backUp(): BrowserBackup;
  /**
   * Replaces the browser's storage. A backup of another browser makes this one its copy. Throws while a tab is open.
   *
   * While a browser and its copy share a member identity, message faults treat both as the tab that opened last.
   * A restore can undo acknowledged writes, so `verify` may reject the history as not linearizable.
   */
  restore(backup: BrowserBackup): void;
  /**
   * Puts the device to sleep until `wake`. Its pages, workers and monotonic clocks stop without notice, but its wall
   * clock keeps running.
   */
  sleep(): Promise<void>;
  wake(): Promise<void>;
}

/** A simulated tab. As in a browser, calls in flight never settle if its page reloads, closes or crashes. */
export interface TestTab {
  readonly name: string;
  readonly browser: TestBrowser;
  /** The warnings that the library would have written to this tab's console. */
  readonly warnings: readonly string[];
  readonly openCluster: typeof openCluster;
  readonly openGuest: typeof openGuest;
  readonly createCluster: typeof createCluster;
  readonly listClusters: typeof listClusters;
  readonly deleteCluster: typeof deleteCluster;
  readonly deleteAllClusters: typeof deleteAllClusters;
  /** From now on, the functions that the app imports from `tabraft` and `tabraft/guest` use this tab. */
  makeCurrent(): void;
  /**
   * Runs the app in this page, and again on each later page load. Settles with the result of the first run that
   * finishes before its page unloads. The nemesis may close or crash such a tab, and then reopens it.
   *
   * Read `cluster` at the start of each run. Until the first `await`, functions imported from `tabraft` and
   * `tabraft/guest` use this tab too. An error from a run after the promise has settled is uncaught.
   */
  run<T>(app: (tab: this) => T): Promise<Awaited<T>>;
  /** Closes the page gracefully and loads a new one, with the same storage and no open cluster. */
  reload(): Promise<void>;
  /** Closes the tab as a user would, so that its page notifies its peers. */
  close(): Promise<void>;
  /** Kills the tab without notifying its peers. */
  crash(): Promise<void>;
  /** The browser freezes the page until `resume`. */
  freeze(): Promise<void>;
  resume(): Promise<void>;
}

/** A tab returned by `openTabs`. Its `reload` method reopens the cluster and updates `cluster`. */
export interface ClusterTab<V = string, S extends Schemas = NoSchemas> extends TestTab {
  readonly cluster: Cluster<V, S>;
}

export interface TestNetwork extends Faults<TestTab> {
  readonly seed: number;
  /** The virtual time in milliseconds. */
  readonly now: number;
  openBrowser(): TestBrowser;
  /** Opens a tab in a new browser. */
  openTab(options?: TabOptions): TestTab;
  /** Opens one cluster in this many new browsers, and waits until they are `ready`. They have a signaling server. */
  openTabs<N extends number, S extends Schemas = NoSchemas>(
    count: N,
    options: ClusterOptions<string, S> & { readonly codec?: undefined },
  ): Promise<Repeated<ClusterTab<string, S>, N>>;
  openTabs<N extends number, S extends Schemas = NoSchemas>(
    count: N,
    options: ClusterOptions<Uint8Array, S> & { readonly codec: 'bytes' },
  ): Promise<Repeated<ClusterTab<Uint8Array, S>, N>>;
  openTabs<N extends number, V = Json, S extends Schemas = NoSchemas>(
    count: N,
    options: ClusterOptions<V, S> & { readonly codec: 'json' | Codec<V> },
  ): Promise<Repeated<ClusterTab<V, S>, N>>;
  /** Waits until one of the tabs is a leader with a quorum, and returns it. `among` defaults to all open tabs. */
  leader<T extends TestTab = TestTab>(among?: readonly T[]): Promise<T>;
  /** Waits in virtual time. Inside `tab.run`, the timer pauses and is discarded along with the page. */
  sleep(delayMs: number): Promise<void>;
  /** Resolves with the first truthy result. Rejects after `timeoutMs` of virtual time, 60,000 unless set. */
  until<T>(find: () => T, options?: { readonly timeoutMs?: number }): Promise<NonNullable<Awaited<T>>>;
  /** A seeded replacement for `Math.random`. */
  random(): number;
  /** Ends all tabs, stops the time, and restores the global timers. A network that is idle stops by itself. */
  close(): void;
}
