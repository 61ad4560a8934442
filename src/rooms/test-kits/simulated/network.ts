import { performance } from 'node:perf_hooks';
import { TextDecoder, TextEncoder } from 'node:util';
import type { ClusterOptions } from '../../library/index.ts';
import { createRandom, mixSeed, nextFraction, type Random } from '../../../core/common/random.ts';
import { SimBrowser } from '../../simulated-browser/device/browser.ts';
import { TabNetwork } from '../../simulated-browser/network.ts';
import type { DurationRange } from '../../../sim/threads/virtual-time.ts';
import { digestOf } from '../../simulated-browser/web/cipher.ts';
import type { SimLinks } from '../../simulated-browser/web/links.ts';
import { checkOptions, Conductor, countOf } from '../conductor/conductor.ts';
import type { FaultBook } from '../conductor/fault-book.ts';
import { TestSession } from '../conductor/session.ts';
import { AppTime } from './app-time.ts';
import { SimulatedBrowser } from './browser.ts';
import { InstrumentedTab } from './instrumented-tab.ts';
import { nextTask, RunningTime } from './running-time.ts';
import { SimulatedTab } from './tab.ts';
import type { ShownCall } from './timeline.ts';
import type {
  NetworkOptions,
  TabOptions,
  TestBrowser,
  TestNetwork,
  TestTab,
  UplinkOptions,
} from './types.ts';
import { uplinkLimitOf } from './uplinks.ts';

const POLL_MS = 10;
const UNTIL_MS = 60_000;
const MAX_SEED = 2 ** 32 - 1;

export class SimulatedNetwork extends Conductor<TestTab> implements TestNetwork {
  readonly seed: number;
  readonly running: RunningTime;
  /** The number of `openTabs` calls in flight. */
  forming = 0;
  /** The calls of actions in all tabs. */
  readonly actionCalls: ShownCall[] = [];
  readonly #network: TabNetwork;
  readonly #appTime: AppTime;
  readonly #tabs: SimulatedTab[] = [];
  /** Separate from the platform's generator, so that a test's random numbers do not change the simulated delays. */
  readonly #random: Random;
  readonly #uplink: UplinkOptions | null;
  #isClosed = false;

  constructor(options: NetworkOptions) {
    checkOptions('createTestNetwork', options, [
      'seed',
      'latencyMs',
      'unevenLatency',
      'uplink',
      'virtualTimers',
    ]);
    const { virtualTimers = false, unevenLatency = false, uplink = null } = options;
    if (typeof unevenLatency !== 'boolean') throw new TypeError('unevenLatency: expected true or false');
    if (typeof virtualTimers !== 'boolean') throw new TypeError('virtualTimers: expected true or false');
    completeGlobals();
    const seed = countOf('seed', options.seed ?? 1);
    if (seed > MAX_SEED) throw new TypeError(`seed: expected at most ${MAX_SEED}, received ${seed}`);
    const latency = options.latencyMs === undefined ? {} : { networkMs: spanOf(options.latencyMs) };
    const network = new TabNetwork({ seed, ...latency, hasUnevenLinks: unevenLatency }, nextTask);
    // Validate the uplink options now, instead of when the first browser opens.
    uplinkLimitOf('uplink', uplink, network.time.random);
    const running = new RunningTime(network.time);
    const session = new TestSession({
      seed,
      clockErrorMs: 0,
      now: () => network.time.now,
      sleep: (delayMs) => this.#sleep(delayMs),
      realNow: () => performance.now(),
      digestOf,
      onProgress: () => running.onProgress(),
      onPublish: (book) => applyOutages(book, network.links),
    });
    super(session, ['freeze', 'thaw', 'open-tab']);
    this.seed = seed;
    this.running = running;
    this.#network = network;
    this.#uplink = uplink;
    this.#random = createRandom(mixSeed(seed, 'test'));
    this.#appTime = new AppTime(network.time, running);
    if (virtualTimers) this.#appTime.replaceGlobals();
  }

  get now(): number {
    return this.#network.time.now;
  }

  random(): number {
    return nextFraction(this.#random);
  }

  openBrowser(): SimulatedBrowser {
    const { time, options } = this.#network;
    const device = new SimBrowser(time, options.diskMs);
    const browser: SimulatedBrowser = new SimulatedBrowser(device, this.session, time.random, (given) =>
      this.#openTab(browser, device, given),
    );
    browser.setUplink(this.#uplink);
    return browser;
  }

  openTab(options?: TabOptions): SimulatedTab {
    return this.openBrowser().openTab(options);
  }

  async openTabs(count: number, options: Pick<ClusterOptions, 'app' | 'invitation'>): Promise<never> {
    const tabs: TestTab[] = [];
    let { invitation } = Object(options) as typeof options;
    this.forming += 1;
    try {
      while (tabs.length < countOf('count', count, 1)) {
        const tab = this.openTab();
        // Each tab keeps its own invitation, so that a reload does not open a room that another tab has since created.
        let own = invitation;
        const open = async (): Promise<void> => {
          // The first tab must create the room, even if the app's options have `create: false`.
          const cluster = await tab.openCluster({
            signaling: '/signaling',
            ...options,
            invitation: own,
            create: true,
          });
          own = cluster.invitation;
          invitation = own;
          Object.assign(tab, { cluster });
        };
        tab.onReload = open;
        await open();
        tabs.push(tab);
        // Open the tabs one at a time, so that the first becomes member A and the leader.
        await this.ready(tabs);
      }
    } finally {
      this.forming -= 1;
    }
    return tabs as never;
  }

  override leader<T extends TestTab>(among?: readonly T[]): Promise<T> {
    return super.leader(among) as Promise<T>;
  }

  async sleep(delayMs: number): Promise<void> {
    if (!(delayMs >= 0 && Number.isFinite(delayMs)))
      throw new TypeError(`sleep: expected a time in milliseconds, received ${String(delayMs)}`);
    const { page } = this.#appTime;
    this.running.onProgress(delayMs);
    this.#expectOpen();
    await (page?.sleep(delayMs) ?? this.#sleep(delayMs));
  }

  async until<T>(
    find: () => T,
    options: { readonly timeoutMs?: number } = {},
  ): Promise<NonNullable<Awaited<T>>> {
    checkOptions('until', options, ['timeoutMs']);
    const timeoutMs = countOf('timeoutMs', options.timeoutMs ?? UNTIL_MS);
    const deadline = this.now + timeoutMs;
    for (;;) {
      const found = await find();
      if (found) return found;
      if (this.now >= deadline)
        throw new Error(`Still waiting after ${timeoutMs} ms of virtual time for: ${String(find)}`);
      await this.sleep(POLL_MS);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.running.close();
    for (const tab of this.#tabs) tab.discard();
    this.#appTime.close();
  }

  async #sleep(delayMs: number): Promise<void> {
    this.#expectOpen();
    this.running.onActivity(delayMs);
    await this.#network.time.sleep(delayMs);
  }

  #expectOpen(): void {
    if (this.#isClosed) throw new Error('This test network was closed.');
  }

  #openTab(browser: TestBrowser, device: SimBrowser, options: TabOptions = {}): SimulatedTab {
    const { session, running } = this;
    this.#expectOpen();
    checkOptions('openTab', options, ['name']);
    const name = session.nameFor(options.name);
    const connect = (): ReturnType<TestSession['connect']> => session.connect(name);
    const sim = new InstrumentedTab(device, {
      network: this.#network,
      running,
      appTime: this.#appTime,
      name,
      connect,
      onAction: (call) => this.actionCalls.push(call),
    });
    const tab = new SimulatedTab(name, browser, sim, session);
    this.#tabs.push(tab);
    this.add(tab, tab.inSession());
    return tab;
  }
}

function applyOutages(book: FaultBook, links: SimLinks): void {
  const { outages } = book.view;
  if (outages.length === 0) links.startServer();
  else
    links.stopServer(() => {
      for (const { id } of outages) book.onHit(id);
    });
}

function spanOf(given: number | DurationRange): DurationRange {
  const [min, max] = Array.isArray(given) ? (given as unknown[]) : [given, given];
  return [countOf('latencyMs', min), countOf('latencyMs', max, Number(min))];
}

/** Polyfills the globals that the library needs and jsdom lacks. Existing globals are left unchanged. */
function completeGlobals(): void {
  const globals = globalThis as Record<string, unknown>;
  globals['TextEncoder'] ??= TextEncoder;
  globals['TextDecoder'] ??= TextDecoder;
  (Blob.prototype as Partial<Blob>).arrayBuffer ??= function (this: Blob) {
    return new Promise((resolve, reject) => {
      const reader = new FileReader();
      reader.onload = () => resolve(reader.result as ArrayBuffer);
      reader.onerror = () => reject(new Error('The Blob cannot be read.', { cause: reader.error }));
      reader.readAsArrayBuffer(this);
    });
  };
}
