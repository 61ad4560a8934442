import { TEST_HOOK, type TestHook } from '../../library/platform.ts';
import { openGuest } from '../../library/guest.ts';
import * as library from '../../library/index.ts';
import type { Undo } from '../../../instruments/proxy/kinds.ts';
import type { TestSession, SessionTab } from '../conductor/session.ts';
import type { InstrumentedTab } from './instrumented-tab.ts';
import type { TestBrowser, TestTab } from './types.ts';

/** The symbol under which `tabraft/react` stores a page's open clusters. */
const OPENINGS = Symbol.for('tabraft/openings');

/** The tab that the app's own imports of `tabraft` use. */
let current: SimulatedTab | null = null;

/** A test's handle to a simulated tab. */
export class SimulatedTab implements TestTab {
  /** Stops Vue from wrapping this object in a proxy, which could not access its private fields. */
  readonly [Symbol.toStringTag] = 'TestTab';
  readonly openCluster = this.#inPage(library.openCluster);
  readonly openGuest = this.#inPage(openGuest);
  readonly createCluster = this.#inPage(library.createCluster);
  readonly listClusters = this.#inPage(library.listClusters);
  readonly deleteCluster = this.#inPage(library.deleteCluster);
  readonly deleteAllClusters = this.#inPage(library.deleteAllClusters);
  /** Runs in each new page after a reload. */
  onReload = (): Promise<unknown> => Promise.resolve();
  #isOpen = true;
  /** True from when the nemesis ends the page until it loads the next one. */
  #isAway = false;
  /** The functions that start this tab's apps. They run again on each page load. */
  readonly #apps: (() => void)[] = [];
  /** Whether the current page has got as far as starting its apps. */
  #isLoaded = true;
  #resume: (() => void) | null = null;
  #openings = new Map<string, unknown>();
  readonly #sim: InstrumentedTab;
  readonly #session: TestSession;

  constructor(
    readonly name: string,
    readonly browser: TestBrowser,
    sim: InstrumentedTab,
    session: TestSession,
  ) {
    this.#sim = sim;
    this.#session = session;
  }

  get warnings(): readonly string[] {
    return this.#sim.notices;
  }

  inSession(): SessionTab {
    return {
      name: this.name,
      browser: this.browser,
      isOpen: () => this.#isOpen,
      isSuspended: () => this.#sim.page.isFrozen || this.#sim.browser.isAsleep,
      agents: () => (this.#isOpen && !this.#isAway ? [this.#sim.agent] : []),
      hasApp: () => this.#apps.length > 0,
      leave: (saysGoodbye) => this.#leave(saysGoodbye),
      actions: { freeze: () => this.freeze(), thaw: () => this.resume() },
    };
  }

  makeCurrent(): void {
    this.#expectOpen();
    setCurrent(this, this.#sim.hook(), this.#openings);
  }

  run<T>(app: (tab: this) => T): Promise<Awaited<T>> {
    return new Promise((resolve, reject) => {
      if (typeof app !== 'function') throw new TypeError('run: expected a function');
      this.#expectOpen();
      let isSettled = false;
      const start = (): void => {
        const result = this.#sim.runApp(() => app(this));
        const settle = (): void => {
          // The caller awaits only the first result, so report an error from a later run as uncaught.
          if (isSettled) result.catch((error: unknown) => this.#sim.page.time.fail(error));
          else result.then(resolve, reject);
          isSettled = true;
        };
        result.then(settle, settle);
      };
      this.#apps.push(start);
      this.#session.deps.onProgress?.();
      if (this.#isLoaded) start();
    });
  }

  async reload(): Promise<void> {
    this.#endPage(true);
    await this.#load();
  }

  close(): Promise<void> {
    return this.#end(true);
  }

  crash(): Promise<void> {
    return this.#end(false);
  }

  async freeze(): Promise<void> {
    this.#expectOpen();
    this.#resume ??= this.#sim.freeze();
    await this.#session.publish();
  }

  async resume(): Promise<void> {
    this.#resume?.();
    this.#resume = null;
    await this.#session.publish();
  }

  /** Closes the tab when its network closes. */
  discard(): void {
    this.#isOpen = false;
    this.#sim.close();
    if (current === this) setCurrent(null);
  }

  async #leave(saysGoodbye: boolean): Promise<Undo> {
    this.#endPage(saysGoodbye);
    this.#isAway = true;
    await this.#session.publish();
    return async () => {
      if (!this.#isOpen || !this.#isAway) return;
      this.#sim.crash(); // The old page has ended already. This gives the tab a new one.
      await this.#load();
    };
  }

  async #load(): Promise<void> {
    const { page } = this.#sim;
    this.#isAway = false;
    this.#openings = new Map();
    if (current === this) this.makeCurrent();
    // Stop waiting if the test ends the new page while it is still opening its cluster.
    await Promise.race([this.onReload(), new Promise<void>((resolve) => page.onEnd(resolve))]);
    if (!page.isAlive) return;
    this.#isLoaded = true;
    for (const start of this.#apps) start();
  }

  async #end(saysGoodbye: boolean): Promise<void> {
    if (!this.#isOpen) return;
    this.#endPage(saysGoodbye);
    this.discard();
    await this.#session.publish();
  }

  #endPage(saysGoodbye: boolean): void {
    this.#expectOpen();
    this.#session.deps.onProgress?.();
    this.#resume = null;
    this.#isLoaded = false;
    if (saysGoodbye) this.#sim.closeWithGoodbye();
    else this.#sim.close();
  }

  #expectOpen(): void {
    if (!this.#isOpen) throw new Error(`The tab "${this.name}" is closed. Open another one in its browser.`);
  }

  #inPage<F extends (options: never) => Promise<unknown>>(call: F): F {
    const bound = async (options: never): Promise<unknown> => {
      this.#expectOpen();
      this.#session.deps.onProgress?.();
      return this.#sim.inPage(() => call(options));
    };
    return bound as F;
  }
}

function setCurrent(tab: SimulatedTab | null, hook?: TestHook, openings?: Map<string, unknown>): void {
  current = tab;
  Reflect.set(globalThis, TEST_HOOK, hook);
  Reflect.set(globalThis, OPENINGS, openings);
}
