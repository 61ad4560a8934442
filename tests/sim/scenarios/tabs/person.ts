import type { App } from '../../../../src/sim/workload/app.ts';
import type { Referee } from '../../../../src/sim/workload/referee.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';

interface Closable {
  close(): Promise<void>;
  /** Absent for guests, which have no `leave` method. */
  leave?(): Promise<void>;
}

/** A person with one tab, who opens a cluster as a member or as a guest. */
export abstract class Person<C extends Closable = Closable> {
  /** The current opening of the cluster, or null while it is closed. */
  app: App<C> | null = null;
  hasQuit = false;

  constructor(
    readonly name: string,
    readonly tab: SimTab,
    readonly referee: Referee,
  ) {}

  abstract open(): Promise<void>;

  /** Closes the tab, and loads it again later. */
  reload(afterMs: number, saysGoodbye = false): void {
    if (this.hasQuit) return;
    this.#closeTab(saysGoodbye);
    this.tab.page.after(afterMs, () => void this.open());
  }

  /** Closes the tab permanently. */
  quit(saysGoodbye: boolean): void {
    this.hasQuit = true;
    this.#closeTab(saysGoodbye);
  }

  #closeTab(saysGoodbye: boolean): void {
    if (saysGoodbye) this.tab.sayGoodbye();
    this.app = null;
    this.referee.setRestarting(this.name, false);
    this.tab.crash();
  }

  /** Closes or leaves the cluster, and opens it again later in the same page. */
  async reopen(afterMs: number, how: 'close' | 'leave' = 'close'): Promise<void> {
    const { app } = this;
    if (app === null) return;
    this.app = null;
    app.isClosed = true;
    this.referee.onTransition('departure', app.page);
    await app.call(how, app.cluster[how]?.() ?? app.cluster.close(), { idleMs: 20_000 });
    await app.page.sleep(afterMs);
    await this.open();
  }
}
