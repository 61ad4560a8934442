import type { Random } from '../../../core/common/random.ts';
import type { SimBrowser, SimProfile } from '../../simulated-browser/device/browser.ts';
import type { TestSession } from '../conductor/session.ts';
import type { SimulatedTab } from './tab.ts';
import type { BrowserBackup, TabOptions, TestBrowser, UplinkOptions } from './types.ts';
import { uplinkLimitOf } from './uplinks.ts';

/** The content of each backup. A test gets only a handle. */
const profiles = new WeakMap<BrowserBackup, SimProfile>();

/** A test's handle to a simulated browser and its device. */
export class SimulatedBrowser implements TestBrowser {
  /** Stops Vue from wrapping this object in a proxy, which could not access its private fields. */
  readonly [Symbol.toStringTag] = 'TestBrowser';
  readonly #device: SimBrowser;
  readonly #session: TestSession;
  readonly #random: Random;

  constructor(
    device: SimBrowser,
    session: TestSession,
    random: Random,
    readonly openTab: (options?: TabOptions) => SimulatedTab,
  ) {
    this.#device = device;
    this.#session = session;
    this.#random = random;
  }

  get date(): number {
    return Math.floor(this.#device.dateMs);
  }

  setDate(date: number | Date): void {
    const dateMs: unknown = date instanceof Date ? date.getTime() : date;
    if (typeof dateMs !== 'number' || !Number.isSafeInteger(dateMs) || dateMs <= 0)
      throw new TypeError(
        `setDate: expected a Date after 1970, or its milliseconds, received ${String(date)}`,
      );
    this.#device.epochMs += dateMs - this.date;
  }

  setUplink(uplink: UplinkOptions | null): void {
    this.#device.uplink.limit = uplinkLimitOf('setUplink', uplink, this.#random);
  }

  backUp(): BrowserBackup {
    const backup = { [Symbol.toStringTag]: 'BrowserBackup' } as const;
    profiles.set(backup, this.#device.backUp());
    return backup;
  }

  restore(backup: BrowserBackup): void {
    const profile = profiles.get(backup);
    if (profile === undefined) throw new TypeError('restore: expected the result of a browser’s backUp()');
    const open = this.#session.openTabs.filter(({ browser }) => browser === this).map(({ name }) => name);
    if (open.length > 0)
      throw new Error(`restore: this browser has open tabs. Close them first: ${open.join(', ')}.`);
    this.#device.restore(profile);
  }

  async sleep(): Promise<void> {
    this.#device.sleep();
    await this.#session.publish();
  }

  async wake(): Promise<void> {
    this.#device.wake();
    await this.#session.publish();
  }
}
