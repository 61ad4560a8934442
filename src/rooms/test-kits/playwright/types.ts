import type { BrowserContext, Page } from '@playwright/test';
import type { Faults, Repeated } from '../contract/types.ts';

export interface PageOptions {
  /** Names the tab in messages and histories. Defaults to `tab 1`, `tab 2` and so on. */
  readonly name?: string;
}

/**
 * The app's pages in real tabs. When a test has passed so far, the fixture calls `verify`.
 *
 * The app and the tests must use the same tabraft release, and all members and guests must be in attached contexts.
 * Each write is recorded before it is sent, which adds a few milliseconds, so a write that starts during unload may
 * never be sent. After a failure, the `traces` folder next to `trace.log` is the input for `tabraft monitor`.
 *
 * Each person and keeper starts with the test's `storageState`, without tabraft's own data. They share the login, but
 * each is a new member or guest. The `page` fixture and your own contexts get the state unchanged, so save it before
 * the app opens a room, or they are all copies of one browser.
 *
 * `page.clock` affects a context's pages, but not their workers. The room clock follows the leader's page, so change
 * the clock in every context:
 *
 * - `fastForward` and `runFor` advance `room.now()` and action timers. `pauseAt` advances and then stops them. With
 *   `setSystemTime` and `setFixedTime`, they follow forward jumps, ignore backward ones, and keep running.
 * - A forward jump looks like sleep. Beyond about five seconds, the page may lose its locks, and pending calls may time
 *   out. The next lock request can then wait 2.5 seconds.
 * - While the clock is paused, the library's timeouts run in real time through `scheduler.postTask`. In a browser
 *   without it, call `resume` before a tab joins.
 */
export interface Tabraft extends Faults<Page> {
  /** Opens the address in a new browser context, which shares no storage with others. */
  openPerson(url: string, options?: PageOptions): Promise<Page>;
  /** Works like `openPerson`, and makes that browser a keeper of each cluster that the app opens there. */
  openKeeper(url: string, options?: PageOptions): Promise<Page>;
  /** Opens another tab of the same person, by default at the same address. */
  openTab(beside: Page, url?: string, options?: PageOptions): Promise<Page>;
  /**
   * Opens the address for this many people, and waits until they are `ready`. The first page must open a cluster. The
   * others get the address with its invitation as the fragment, or `link(invitation)`.
   */
  openPeople<N extends number>(
    count: N,
    url: string,
    link?: (invitation: string) => string,
  ): Promise<Repeated<Page, N>>;
  /**
   * Instruments a context that you created. Call it before the app loads. The `context` fixture is already attached.
   */
  attach(context: BrowserContext): Promise<void>;
  /** Waits until the page has opened a cluster, and returns its invitation. */
  invitation(page: Page): Promise<string>;
  /** Kills the page's process, so that it says no goodbye. Only in Chromium. */
  crash(page: Page): Promise<void>;
}

export interface TabraftFixtures {
  readonly tabraft: Tabraft;
}
