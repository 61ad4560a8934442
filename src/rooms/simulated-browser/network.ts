import { APP_DEFAULTS } from '../../shared/config/node-config.ts';
import { SimBrowser } from './device/browser.ts';
import { SimTab, type SimTabOptions } from './tab.ts';
import { Taps } from './taps.ts';
import { VirtualTime, type DurationRange } from '../../sim/threads/virtual-time.ts';
import { SimLinks } from './web/links.ts';

export interface SimNetworkOptions extends SimTabOptions {
  readonly seed: number;
  readonly networkMs: DurationRange;
  /** Each link has a speed of its own within `networkMs`, and keeps it. */
  readonly hasUnevenLinks?: boolean;
  readonly diskMs: DurationRange;
}

const DEFAULTS: SimNetworkOptions = {
  seed: 1,
  config: APP_DEFAULTS,
  portMs: [0, 2],
  networkMs: [2, 20],
  diskMs: [1, 10],
};

/** Simulated browsers and their tabs. The same seed and the same calls give the same run. */
export class TabNetwork {
  readonly time: VirtualTime;
  readonly links: SimLinks;
  readonly taps = new Taps();
  /** The network's options. A change affects only clusters that are opened afterwards. */
  readonly options: { -readonly [K in keyof SimNetworkOptions]: SimNetworkOptions[K] };

  /** `nextTask` schedules a callback in a new task of the real event loop. */
  constructor(options: Partial<SimNetworkOptions> = {}, nextTask?: (callback: () => void) => unknown) {
    this.options = { ...DEFAULTS, ...options };
    this.time = new VirtualTime(this.options.seed, nextTask);
    this.links = new SimLinks(this.time, this.options.networkMs, this.options.hasUnevenLinks);
  }

  /** Opens a tab in `browser`, which defaults to a new browser on its own device. */
  openTab(browser = new SimBrowser(this.time, this.options.diskMs)): SimTab {
    return new SimTab(this, browser);
  }
}
