import type { BrowserContext, Page } from '@playwright/test';
import type { Faults, Repeated } from '../contract/types.ts';

export interface PageOptions {
  /** Names the tab in messages and histories. Defaults to `tab 1`, `tab 2` and so on. */
  readonly name?: string;
}

/** The app's pages in real tabs. When a test has passed so far, the fixture calls `verify`. */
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
