import { createHash } from 'node:crypto';
import { expect } from 'vitest';
import type { Cluster } from '../../src/rooms/library/index.ts';
import { bytesPerMs, type UplinkLimit } from '../../src/rooms/simulated-browser/device/uplink.ts';
import type { SimTab } from '../../src/rooms/simulated-browser/tab.ts';
import { inTabs, type OpenTab, type SimTabs } from './sim-tabs.ts';

export interface SlowLine extends UplinkLimit {
  readonly path: 'direct' | 'relayed';
}

export const MOBILE: SlowLine = { mbps: 0.75, queueMs: 500, path: 'direct' };
export const DSL: SlowLine = { mbps: 1, queueMs: 1000, path: 'direct' };
export const SLOW_LINES: readonly SlowLine[] = [DSL, { ...MOBILE, path: 'relayed' }];

const IDLE_MS = 1500;

/** Text that does not compress. The name determines it. */
export function noise(name: string, length: number): string {
  return createHash('shake128', { outputLength: length }).update(name).digest('base64url').slice(0, length);
}

export const ROW_BYTES = 50_000;

export async function fillRows(cluster: Cluster, rows: number): Promise<void> {
  for (let at = 0; at < rows; at += 1) await cluster.put(`row/${at}`, noise(String(at), ROW_BYTES));
}

/** Three voters, of which the first leads. All devices have fast lines until `slowDown`. */
export class SlowRoom {
  members!: [leader: OpenTab, OpenTab, OpenTab];
  readonly #opened: SimTab[] = [];

  constructor(
    readonly tabs: SimTabs,
    private readonly line: SlowLine,
  ) {}

  openTab(tab = this.tabs.openTab()): SimTab {
    if (this.line.path === 'relayed') this.tabs.links.paths.blockDirect(tab.browser);
    this.#opened.push(tab);
    return tab;
  }

  /** How long the line needs for a payload. */
  msFor(bytes: number): number {
    return bytes / bytesPerMs(this.line.mbps);
  }

  /** Waits until the links have forgotten their rates, and limits the uplinks. */
  async slowDown(tabs = this.#opened): Promise<void> {
    await this.tabs.sleep(6000);
    for (const { browser } of tabs) browser.uplink.limit = this.line;
  }

  /**
   * Runs `work` while each member holds a lock and makes small writes. Fails on an election, a
   * reported outage, a lost lock or a failed write.
   */
  async expectCalm(
    work: () => Promise<unknown>,
    members: readonly OpenTab[] = this.members,
  ): Promise<{ durationMs: number; slowestWriteMs: number }> {
    const { tabs } = this;
    const terms = () => members.map(({ tab }) => tab.worker?.replica?.raft.term);
    const termsBefore = terms();
    const phases = new Set(['ready']);
    let slowestWriteMs = 0;
    let holders = 0;
    let durationMs: number | null = null;
    const bystanders = members.map(({ cluster }, at) => {
      cluster.addEventListener('change', () => phases.add(cluster.status.phase));
      return cluster.locks.request(`bystander/${at}`, async () => {
        holders += 1;
        while (durationMs === null) {
          const calledAt = tabs.time.now;
          await cluster.put(`note/${at}`, 'x');
          slowestWriteMs = Math.max(slowestWriteMs, tabs.time.now - calledAt);
          await tabs.sleep(2 * IDLE_MS);
        }
      });
    });
    const measure = async (): Promise<number> => {
      await tabs.until(() => holders === members.length);
      // The work starts between two writes, when an idle leader sends the fewest heartbeats.
      await tabs.sleep(IDLE_MS);
      const startedAt = tabs.time.now;
      await work();
      return (durationMs = tabs.time.now - startedAt);
    };
    const [measuredMs] = await Promise.all([measure(), ...bystanders]);
    expect({ terms: terms(), phases: [...phases] }).toEqual({ terms: termsBefore, phases: ['ready'] });
    return { durationMs: measuredMs, slowestWriteMs };
  }
}

export function inSlowRoom(line: SlowLine, body: (room: SlowRoom) => Promise<void>): () => Promise<void> {
  return inTabs(
    async (tabs) => {
      const room = new SlowRoom(tabs, line);
      const join = async (): Promise<OpenTab> => {
        const member = await tabs.open(room.openTab());
        await member.cluster.ready();
        return member;
      };
      room.members = [await join(), await join(), await join()];
      await tabs.sleep(3000);
      await body(room);
    },
    { networkMs: [15, 30] },
  );
}
