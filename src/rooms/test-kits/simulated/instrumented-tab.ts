import { leftMsOf } from '../../../shared/base/deadline.ts';
import type { AppSetup, TestHook } from '../../library/platform.ts';
import { ClusterError, type Cluster, type ClusterOptions } from '../../library/index.ts';
import type { AppKind } from '../../library/worker/app-node.ts';
import type { SimBrowser } from '../../simulated-browser/device/browser.ts';
import type { TabNetwork } from '../../simulated-browser/network.ts';
import { SimTab } from '../../simulated-browser/tab.ts';
import type { Thread } from '../../../sim/threads/thread.ts';
import type { NodeControl, Uplink } from '../contract/contract.ts';
import { PageAgent, type OpenedTab } from '../page/agent.ts';
import { TestedNode } from '../page/node.ts';
import { isUpkeep } from '../page/record-calls.ts';
import type { TestedGuest } from '../page/tested-guest.ts';
import type { AppTime } from './app-time.ts';
import type { RunningTime } from './running-time.ts';
import { showAction, type ShownCall } from './timeline.ts';

/** The symbol under which `withActions` stores its runtime and its return value on a cluster. */
const ACTIONS = Symbol.for('tabraft/actions');

type Run = (name: string, ...args: unknown[]) => Promise<unknown>;

/** Wraps `actions.run` as soon as the app adds actions to this cluster. */
function wrapActions(cluster: object, wrap: (run: Run) => Run): void {
  let kept: { readonly actions: { run: Run } } | undefined;
  Object.defineProperty(cluster, ACTIONS, {
    get: () => kept,
    set: (given: NonNullable<typeof kept>) => {
      kept = given;
      given.actions.run = wrap(given.actions.run);
    },
  });
}

/** The date of the trace at virtual time zero. */
const EPOCH_MS = Date.UTC(2030, 0);
/** How often a pending action is reported as activity, which keeps virtual time running. */
const PENDING_MS = 10_000;

export interface TabDeps {
  readonly network: TabNetwork;
  readonly running: RunningTime;
  readonly appTime: AppTime;
  readonly name: string;
  onAction(call: ShownCall): void;
  connect(): Uplink;
}

/** A simulated tab with an agent in each page that it loads, and with the fault proxy in each worker. */
export class InstrumentedTab extends SimTab {
  #loaded: { readonly page: Thread; readonly uplink: Uplink; readonly agent: PageAgent } | null = null;
  #pages = 0;

  constructor(
    browser: SimBrowser,
    private readonly deps: TabDeps,
  ) {
    super(deps.network, browser);
  }

  get agent(): PageAgent {
    return this.#load().agent;
  }

  override inPage<T>(call: () => T): T {
    return this.deps.appTime.inPage(this.#load().page, () => super.inPage(call));
  }

  /** Runs the app's code as a part of the current page. The result never settles if that page ends first. */
  runApp<T>(app: () => T): Promise<Awaited<T>> {
    const { page } = this;
    this.deps.appTime.followPages();
    const result = Promise.resolve().then(() => (page.isAlive ? this.inPage(app) : undefined));
    return result.finally(() => (page.isAlive ? undefined : new Promise(() => undefined))) as Promise<
      Awaited<T>
    >;
  }

  override hook(): TestHook {
    const { page, agent } = this.#load();
    return {
      ...super.hook(),
      adjustGuestNetwork: (network, clock) => agent.wires.wrapGuestSide(network, clock),
      adjustGuest: (guest, options) => this.#guardGuest(page, guest, agent.attachGuest(guest, options)),
    };
  }

  protected override adjust<V>(setup: AppSetup<V>, options: ClusterOptions): AppSetup<V> {
    const { page, agent } = this.#load();
    return {
      ...agent.withFaults(super.adjust(setup, options)),
      onCreated: (cluster, tab) => {
        agent.attach(cluster, tab);
        this.#guard(page, cluster, tab);
      },
    };
  }

  protected override kindOf(worker: Thread): AppKind {
    const { uplink, agent } = this.#load();
    const node = new TestedNode(uplink, () => EPOCH_MS + this.time.now);
    const control: NodeControl = {
      setView: (view) => worker.run(() => node.setView(view)),
      act: (action) => worker.run(() => node.act(action)),
      flush: () => node.flush(),
    };
    agent.workers.add(control);
    worker.onEnd(() => {
      node.flush();
      agent.workers.delete(control);
    });
    return node.kind;
  }

  protected override portDelay(sender: Thread): number {
    if (sender === this.page) this.deps.running.onActivity();
    return super.portDelay(sender);
  }

  #load(): { readonly page: Thread; readonly uplink: Uplink; readonly agent: PageAgent } {
    const { page } = this;
    if (this.#loaded?.page !== page) {
      const uplink = this.deps.connect();
      const id = `${this.deps.name} ${(this.#pages += 1)}`;
      this.deps.appTime.watch(page);
      this.#loaded = { page, uplink, agent: new PageAgent(uplink, () => this.time.now, id) };
    }
    return this.#loaded;
  }

  /**
   * Keeps virtual time running until each call's timeout. Also fails calls on an unloaded page, which only a test can
   * make and which would otherwise hang.
   */
  #guard<V>(page: Thread, cluster: Cluster<V>, { data, topics }: OpenedTab<V>): void {
    const { calls } = data;
    const { running } = this.deps;
    const call = calls.call.bind(calls);
    calls.call = (operation, timeout, place) => {
      if (!page.isAlive)
        return Promise.resolve({ outcome: 'failed', code: 'closed', reason: this.#ended().message });
      running.onActivity('of' in operation && isUpkeep(operation.of) ? 0 : leftMsOf(timeout, page.now()));
      return call(operation, timeout, place);
    };
    this.#guardTransfers(data);
    this.#guardActions(page, cluster);
    const transmit = topics.transmit.bind(topics);
    topics.transmit = (to, message) => {
      if (!page.isAlive) return;
      // These topics do not count as activity, because idle pages also sync their clocks and announce their guests.
      if (!['clock', 'guests'].includes(message.topic)) running.onActivity();
      transmit(to, message);
    };
    page.onEnd(() => (cluster.close = () => Promise.resolve()));
  }

  #guardGuest(page: Thread, guest: object, { data }: TestedGuest): void {
    const call = data.request.bind(data);
    data.request = (request, timeout) => {
      if (!page.isAlive) return Promise.reject(this.#ended());
      this.deps.running.onActivity(
        'of' in request && isUpkeep(request.of) ? 0 : leftMsOf(timeout ?? 0, page.now()),
      );
      return call(request, timeout);
    };
    this.#guardTransfers(data);
    this.#guardActions(page, guest);
  }

  #guardTransfers(data: Pick<TestedGuest['data'], 'progress' | 'longTimeoutMs'>): void {
    const onAdvanced = data.progress.onAdvanced.bind(data.progress);
    data.progress.onAdvanced = (since) => {
      this.deps.running.onProgress(data.longTimeoutMs);
      onAdvanced(since);
    };
  }

  #guardActions(page: Thread, cluster: object): void {
    const { running, name } = this.deps;
    wrapActions(cluster, (run) => (...given) => {
      if (!page.isAlive) return Promise.reject(this.#ended());
      let cancel: () => void;
      const keepRunning = (): void => {
        running.onActivity();
        cancel = page.after(PENDING_MS, keepRunning);
      };
      keepRunning();
      const called = run(...given);
      this.deps.onAction(showAction(name, () => this.time.now, given, called));
      return called.then((result) => (running.onProgress(), result)).finally(() => cancel());
    });
  }

  #ended(): ClusterError {
    const reason = `The page of ${this.deps.name} has ended. Use the cluster that its new page has opened.`;
    return new ClusterError('closed', 'failed', reason);
  }
}
