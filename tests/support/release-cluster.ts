import type { MemberId } from '../../src/core/common/ids.ts';
import { encodeTransaction, type Instruction } from '../../src/core/kv/instruction.ts';
import type { Message } from '../../src/core/message.ts';
import { firstConfiguration } from '../../src/core/raft/configuration.ts';
import type { Configuration } from '../../src/core/raft/log-entry.ts';
import type { Failure } from '../../src/shared/base/results.ts';
import type { OperationResult } from '../../src/core/raft/message.ts';
import { MOVING_VOTES, PROFILES, type Profile } from '../../src/core/raft/profiles.ts';
import { createRandom } from '../../src/core/common/random.ts';
import { createReplica, type Replica } from '../../src/node/replica/replica.ts';
import { MemoryStorage } from '../../src/node/storage/memory.ts';
import type { Storage, StoredState } from '../../src/node/storage/storage.ts';
import { createMemoryLink } from './memory-carrier.ts';
import type { Carrier } from '../../src/node/transport/link.ts';
import { MemberLink } from '../../src/node/transport/member-link.ts';
import { WITHOUT_STAMPS } from '../../src/node/transport/stamps.ts';
import { loadEarlierNode, type NodeCode } from './release-node.ts';
import { configuration, id, options } from './core-cluster.ts';
import { ManualClock } from './manual-clock.ts';
import { decodeResult } from '../../src/core/kv/transaction.ts';

/** What a tab runs: release 2.0.0, or this one. A number is the cluster version that this one reads. */
export type Release = '2.0.0' | number;

const versionOf = (release: Release): number => (release === '2.0.0' ? 6 : release);

interface Tab extends Pick<Replica, 'raft' | 'driver' | 'values' | 'session' | 'calls'> {
  readonly release: Release;
  readonly Link: NodeCode['MemberLink'];
  /** Why the node has stopped. */
  stopped: string | null;
  readonly links: Map<MemberId, { send(message: Message): boolean; close(): void }>;
}

const CLUSTER = 'cluster-of-releases';

/** Tabs of several releases in one process. Their messages cross links as frames. */
export class ReleaseCluster {
  readonly clock = new ManualClock();
  readonly tabs = new Map<string, Tab>();
  isLost: (message: Message) => boolean = () => false;
  /** The timeout of writes. */
  timeoutMs = 5000;
  /** Outlives the tabs. */
  readonly #disks = new Map<string, MemoryStorage>();

  /** Gives each of these voters the log of a cluster that is still at the first cluster version. */
  async storeOldCluster(names: string): Promise<void> {
    for (const name of names) {
      const disk = new MemoryStorage();
      this.#disks.set(name, disk);
      await found(disk, configuration(names));
    }
  }

  /** Opens a tab, or reloads it. `founds`: it founds the cluster. */
  async open(name: string, release: Release, founds = false): Promise<void> {
    const code = release === '2.0.0' ? await loadEarlierNode() : { createReplica, MemberLink };
    this.close(name);
    const disk = this.#disks.get(name) ?? new MemoryStorage();
    this.#disks.set(name, disk);
    if (founds) await found(disk, firstConfiguration(id(name), ['A', 'B', 'C']));
    const links: Tab['links'] = new Map();
    const tab: Tab = {
      release,
      Link: code.MemberLink,
      links,
      stopped: null,
      ...code.createReplica({
        clock: this.clock,
        stored: await disk.load(),
        storage: lasting(disk),
        maxPausedMessages: 100,
        options: options(name, { replaceVoterTicks: 100, ...PROFILE, level: versionOf(release) }),
        random: createRandom(name.charCodeAt(0)),
        send: (message) => {
          if (!this.isLost(message)) links.get(message.to)?.send(message);
        },
        observe: () => ({
          onStop: (reason) => {
            tab.stopped = reason;
            if (this.tabs.get(name) === tab) this.#unlink(name);
          },
        }),
      }),
    };
    this.tabs.set(name, tab);
    for (const other of this.tabs.keys()) if (other !== name) this.#link(name, other);
    await this.pass(1);
  }

  close(name: string): void {
    const tab = this.tabs.get(name);
    if (tab === undefined) return;
    this.#unlink(name);
    this.tabs.delete(name);
    tab.driver.stop('closed');
  }

  tab(name: string): Tab {
    const tab = this.tabs.get(name);
    if (tab === undefined) throw new Error(`no tab ${name}`);
    return tab;
  }

  async stored(name: string): Promise<StoredState | undefined> {
    return this.#disks.get(name)?.load();
  }

  async put(name: string, key: string, val: string): Promise<boolean | string | undefined> {
    const [result] = await this.transact(name, [{ op: 'SET', key, val }]);
    return result === true ? 'ok' : result;
  }

  /** Starts all transactions without waiting, each in its own task. Returns for each whether it was applied, or why it has no result. */
  async transact(name: string, ...transactions: Instruction[][]): Promise<(boolean | string)[]> {
    const { calls, session } = this.tab(name);
    const results: (boolean | string)[] = transactions.map(() => 'pending');
    for (const [at, command] of transactions.map(encodeTransaction).entries()) {
      const end = (result: OperationResult | Failure): void => {
        results[at] =
          result.outcome === 'ok' ? decodeResult(result.value).applied : `${result.outcome} ${result.code}`;
      };
      const deadline = this.clock.now() + this.timeoutMs;
      const send = (): void => session.add({ bytes: command, deadline, onResult: end });
      calls.write({ bytes: command, needsOwner: false, deadline, send, fail: end });
      this.clock.advance(0);
    }
    await this.until(() => !results.includes('pending'));
    return results;
  }

  async pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 10) {
      this.clock.advance(Math.min(left, 10));
      await new Promise((resolve) => setImmediate(resolve)); // the disks write
    }
  }

  /** At most a minute of the tabs' time. */
  async until(holds: () => boolean): Promise<void> {
    for (let ms = 0; ms < 60_000; ms += 50) {
      if (holds()) return;
      await this.pass(50);
    }
    throw new Error('nothing came of it');
  }

  #link(a: string, b: string): void {
    const ends = createMemoryLink((callback) => this.clock.soon(callback));
    this.#attach(a, b, ends[0]);
    this.#attach(b, a, ends[1]);
  }

  #attach(name: string, other: string, carrier: Carrier): void {
    const tab = this.tab(name);
    if (tab.stopped !== null) return;
    const wiring = {
      clusterId: CLUSTER,
      self: id(name),
      after: (delayMs: number, callback: () => void) => this.clock.after(delayMs, callback),
    };
    const handlers = {
      onOpen: (member: MemberId) => {
        // As the page does, once the other one has greeted.
        tab.driver.setMemberVersion(member, versionOf(this.tab(other).release));
        tab.driver.setLinks([...tab.links.keys()]);
      },
      onMessage: (message: Message) => {
        if ('term' in message) tab.driver.receive(message);
      },
      onRejected: () => undefined,
      onClose: () => undefined,
    };
    const link = new tab.Link(carrier, { ...wiring, clock: this.clock, stamps: WITHOUT_STAMPS }, handlers);
    tab.links.set(id(other), link);
  }

  #unlink(name: string): void {
    for (const link of this.tab(name).links.values()) link.close();
    for (const tab of this.tabs.values()) {
      if (tab.links.delete(id(name)) && tab.stopped === null) tab.driver.setLinks([...tab.links.keys()]);
    }
  }
}

/** These nodes have no page, so the core has to place the votes. */
const PROFILE: Profile = Object.fromEntries(
  Object.entries(PROFILES.room).filter(([name]) => !(name in MOVING_VOTES)),
);

/** The disk stays open when the tab is closed. */
function lasting(disk: MemoryStorage): Storage {
  return {
    load: () => disk.load(),
    loadRegisters: () => disk.loadRegisters(),
    write: (batch) => disk.write(batch),
    close: () => Promise.resolve(),
  };
}

/** Like the lab of 2.0.0, this starts at the first cluster version. */
async function found(disk: MemoryStorage, first: Configuration): Promise<void> {
  await disk.write({
    snapshot: null,
    compactTo: null,
    truncateFrom: null,
    hardState: { term: 1, votedFor: null, commitIndex: 0 },
    entries: [{ index: 1, term: 1, payload: { kind: 'configuration', configuration: first } }],
  });
}
