import type { PageOutcome } from '../../../src/lab/model/operation.ts';
import { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { TabNetwork } from '../../../src/rooms/simulated-browser/network.ts';
import { beginRun } from './globals.ts';
import { LabTab } from './lab-tab.ts';

const POLL_MS = 250;
const PATIENCE_MS = 20_000;

/** The lab's tabs in one simulated browser. */
export class Lab extends TabNetwork {
  readonly browser = new SimBrowser(this.time, this.options.diskMs);
  tabs: LabTab[] = [];
  /** The values whose writes were acknowledged. No value is written twice. */
  readonly acknowledged = new Set<string>();
  #written = 0;

  static run(seed: number, body: (lab: Lab) => Promise<void>): Promise<void> {
    beginRun();
    const lab = new Lab({ seed });
    return lab.time.run(body(lab), 1_800_000);
  }

  async open(config?: LabTab['config']): Promise<LabTab> {
    const tab = new LabTab(this, this.browser);
    if (config !== undefined) tab.config = config;
    this.tabs.push(tab);
    await tab.load();
    await this.time.sleep(500);
    return tab;
  }

  close(tab: LabTab): void {
    tab.leave();
    this.tabs = this.tabs.filter((other) => other !== tab);
  }

  async put(tab: LabTab, key: string): Promise<PageOutcome | undefined> {
    this.#written += 1;
    const value = String(this.#written);
    const result = await tab.submit({ kind: 'put', algorithm: 'raft', key, value });
    if (result?.outcome === 'ok') this.acknowledged.add(value);
    return result;
  }

  pick<T>(choices: readonly T[]): T {
    const choice = choices[this.time.draw([0, Math.max(0, choices.length - 1)])];
    if (choice === undefined) throw new Error('There is nothing to choose from.');
    return choice;
  }

  /** Waits until there are no problems. Throws those that stay. */
  async settle(problemsOf: () => readonly string[]): Promise<void> {
    const deadline = this.time.now + PATIENCE_MS;
    for (let problems = problemsOf(); problems.length > 0; problems = problemsOf()) {
      if (this.time.now > deadline) throw new Error(problems.join('\n'));
      await this.time.sleep(POLL_MS);
    }
  }
}
