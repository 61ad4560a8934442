import type { MemberId } from '../../src/core/common/ids.ts';
import type { KeyValueMachine } from '../../src/core/kv/machine.ts';
import { encodeTransaction, type Instruction } from '../../src/core/kv/instruction.ts';
import type { Message } from '../../src/core/message.ts';
import { firstConfiguration } from '../../src/core/raft/configuration.ts';
import type { RaftOptions } from '../../src/core/raft/interface.ts';
import type { OperationResult } from '../../src/core/raft/message.ts';
import { MOVING_VOTES, PROFILES, type Profile } from '../../src/core/raft/profiles.ts';
import type { KnownVersion, Raft } from '../../src/core/raft/state.ts';
import { createRandom } from '../../src/core/common/random.ts';
import { createReplica } from '../../src/node/replica/replica.ts';
import type { Driver } from '../../src/node/driver/driver.ts';
import type { HeldLocks, LockMessage } from '../../src/node/calls/held-locks.ts';
import type { NodeSession } from '../../src/node/session/session.ts';
import { MemoryStorage } from '../../src/node/storage/memory.ts';
import type { Storage, StoredState } from '../../src/node/storage/common/storage.ts';
import { createMemoryLink } from './memory-carrier.ts';
import type { Carrier } from '../../src/node/transport/link.ts';
import { MemberLink } from '../../src/node/transport/member-link.ts';
import { WITHOUT_STAMPS } from '../../src/node/transport/stamps.ts';
import * as v0_0_1 from '../fixtures/0.0.1/node.js';
import * as v0_1_0 from '../fixtures/0.1.0/node.js';
import * as v0_2_0 from '../fixtures/0.2.0/node.js';
import * as v0_3_0 from '../fixtures/0.3.0/node.js';
import * as v0_4_0 from '../fixtures/0.4.0/node.js';
import * as v0_5_0 from '../fixtures/0.5.0/node.js';
import * as v0_6_0 from '../fixtures/0.6.0/node.js';
import * as v0_7_0 from '../fixtures/0.7.0/node.js';
import * as v0_8_0 from '../fixtures/0.8.0/node.js';
import * as v0_9_0 from '../fixtures/0.9.0/node.js';
import * as v1_0_0 from '../fixtures/1.0.0/node.js';
import type { Version } from './releases.ts';
import { id, options } from './core-cluster.ts';
import { ManualClock } from './manual-clock.ts';
import { decodeResult } from '../../src/core/kv/transaction.ts';
import { rejectTooNew } from '../../src/node/calls/version-gate.ts';

/** What a tab runs: an earlier release, or this one. A number is the cluster version that this one reads. */
export type Release = Version | number;

const CLUSTER_VERSIONS: Record<Version, number> = {
  '0.0.1': 1,
  '0.1.0': 3,
  '0.2.0': 5,
  '0.3.0': 6,
  '0.4.0': 6,
  '0.5.0': 6,
  '0.6.0': 6,
  '0.7.0': 6,
  '0.8.0': 6,
  '0.9.0': 6,
  '1.0.0': 6,
};

const versionOf = (release: Release): number =>
  typeof release === 'number' ? release : CLUSTER_VERSIONS[release];

interface Code {
  readonly createReplica: typeof createReplica;
  readonly MemberLink: typeof MemberLink;
}

/** The parts of release 0.0.1 fit together in another way. */
const EARLIER_CODE: Partial<Record<Release, Code>> = {
  '0.1.0': v0_1_0,
  '0.2.0': v0_2_0,
  '0.3.0': v0_3_0,
  '0.4.0': v0_4_0,
  '0.5.0': v0_5_0,
  '0.6.0': v0_6_0,
  '0.7.0': v0_7_0,
  '0.8.0': v0_8_0,
  '0.9.0': v0_9_0,
  '1.0.0': v1_0_0,
};

const codeOf = (release: Release): Code => EARLIER_CODE[release] ?? { createReplica, MemberLink };

const isBefore0_3_0 = (release: Release): boolean => typeof release === 'string' && versionOf(release) < 6;

interface Tab {
  readonly release: Release;
  readonly raft: Raft;
  readonly driver: Driver;
  readonly values: KeyValueMachine;
  readonly session: Pick<NodeSession, 'command'>;
  /** Release 0.0.1 has none. */
  readonly locks?: HeldLocks;
  /** Why the node has stopped. */
  stopped: string | null;
  readonly links: Map<MemberId, { send(message: Message): boolean; close(): void }>;
}

/** Releases before 0.3.0 call this method of the driver `setLevel`. */
function setMemberVersion({ release, driver }: Tab, ...args: Parameters<Driver['setMemberVersion']>): void {
  if (!isBefore0_3_0(release)) driver.setMemberVersion(...args);
  else (driver as unknown as { setLevel: Driver['setMemberVersion'] }).setLevel(...args);
}

/** Releases before 0.3.0 keep the cluster's versions in the field `levels`, and release 0.0.1 knows none. */
export function versionsOf(raft: Raft): Pick<Raft, 'versions'> {
  const { levels = [], versions } = raft as Partial<Raft> & { levels?: KnownVersion[] };
  return { versions: versions ?? { history: levels, ofMembers: new Map(), batchReaders: new Set() } };
}

const CLUSTER = 'cluster-of-releases';

/** Tabs of several releases in one process. Their messages cross links as frames. */
export class ReleaseCluster {
  readonly clock = new ManualClock();
  readonly tabs = new Map<string, Tab>();
  isLost: (message: Message) => boolean = () => false;
  /** Outlives the tabs. */
  readonly #disks = new Map<string, MemoryStorage>();

  /** Opens a tab, or reloads it. `founds`: it founds the cluster. */
  async open(name: string, release: Release, founds = false): Promise<void> {
    this.close(name);
    const disk = this.#disks.get(name) ?? new MemoryStorage();
    this.#disks.set(name, disk);
    if (founds) await found(disk, id(name));
    const create = release === '0.0.1' ? createFirst : createNow;
    const links: Tab['links'] = new Map();
    const tab: Tab = {
      release,
      links,
      stopped: null,
      ...create(this.clock, name, release, await disk.load(), lasting(disk), {
        send: (message) => {
          if (!this.isLost(message)) links.get(message.to)?.send(message);
        },
        onStop: (reason) => {
          tab.stopped = reason;
          if (this.tabs.get(name) === tab) this.#unlink(name);
        },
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

  async put(name: string, key: string, val: string): Promise<OperationResult['outcome']> {
    const results: OperationResult[] = [];
    const command = encodeTransaction([{ op: 'SET', key, val }]);
    this.tab(name).session.command(command, 5000, (result) => results.push(result));
    await this.until(() => results.length > 0);
    return results[0]?.outcome ?? 'unknown';
  }

  /** Starts all transactions without waiting, each in its own task. Returns for each whether it was applied, or why it has no result. */
  async transact(name: string, ...transactions: Instruction[][]): Promise<(boolean | string)[]> {
    const { raft, session } = this.tab(name);
    const results: (boolean | string)[] = transactions.map(() => 'pending');
    for (const [at, command] of transactions.map(encodeTransaction).entries()) {
      const tooNew = rejectTooNew(versionsOf(raft), command);
      if (tooNew !== null) results[at] = tooNew.code;
      else
        session.command(command, 5000, (result) => {
          results[at] =
            result.outcome === 'ok' ? decodeResult(result.value).applied : `${result.outcome} ${result.code}`;
        });
      this.clock.advance(0);
    }
    await this.until(() => !results.includes('pending'));
    return results;
  }

  /** Asks for the lock `job`, and returns what the tab hears first. */
  async lock(name: string): Promise<LockMessage> {
    const heard: LockMessage[] = [];
    const wish = { mode: 'exclusive', ifAvailable: false, steal: false } as const;
    this.tab(name).locks?.request('job', wish, 5000, (message) => heard.push(message));
    await this.until(() => heard.length > 0);
    const [first] = heard;
    if (first === undefined) throw new Error('nothing was heard');
    return first;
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
        const { release } = this.tab(other);
        if (tab.release !== '0.0.1')
          setMemberVersion(tab, member, versionOf(release), release !== '0.0.1', !isBefore0_3_0(release));
        tab.driver.setLinks([...tab.links.keys()]);
      },
      onMessage: (message: Message) => {
        if ('term' in message) tab.driver.receive(message);
      },
      onRejected: () => undefined,
      /** The name of `onRejected` before release 0.3.0. */
      onRefused: () => undefined,
      onClose: () => undefined,
    };
    const Link = codeOf(tab.release).MemberLink;
    const link =
      tab.release === '0.0.1'
        ? new v0_0_1.LinkSession(carrier, wiring, handlers)
        : new Link(carrier, { ...wiring, clock: this.clock, stamps: WITHOUT_STAMPS }, handlers);
    tab.links.set(id(other), link);
  }

  #unlink(name: string): void {
    for (const link of this.tab(name).links.values()) link.close();
    for (const tab of this.tabs.values()) {
      if (tab.links.delete(id(name)) && tab.stopped === null) tab.driver.setLinks([...tab.links.keys()]);
    }
  }
}

interface Wires {
  readonly send: (message: Message) => void;
  readonly onStop: (reason: string) => void;
}
type Parts = Pick<Tab, 'raft' | 'driver' | 'values' | 'session' | 'locks'>;
type Create = (
  clock: ManualClock,
  name: string,
  release: Release,
  stored: StoredState,
  storage: Storage,
  wires: Wires,
) => Parts;

/** These nodes have no page, so the core has to place the votes. A release ignores the options that it does not know. */
const PROFILE: Profile = Object.fromEntries(
  Object.entries(PROFILES.room).filter(([name]) => !(name in MOVING_VOTES)),
);

const optionsOf = (name: string, release: Release): RaftOptions =>
  options(name, {
    replaceVoterTicks: 100,
    ...PROFILE,
    ...(release === '0.0.1' ? {} : { level: versionOf(release) }),
  });

const createNow: Create = (clock, name, release, stored, storage, { send, onStop }) =>
  codeOf(release).createReplica({
    clock,
    stored,
    storage,
    send,
    maxPausedMessages: 100,
    options: optionsOf(name, release),
    random: createRandom(name.charCodeAt(0)),
    observe: () => ({ onStop }),
  });

/** As `src/worker/node.ts` of release 0.0.1 puts a node together. */
const createFirst: Create = (clock, name, release, stored, storage, { send, onStop }) => {
  const raft = v0_0_1.createRaft(optionsOf(name, release), stored);
  const values = new v0_0_1.KeyValueMachine();
  const driver: Driver = new v0_0_1.Driver(
    raft,
    { tickMs: 50, firstRequest: 1, maxPausedMessages: 100 },
    {
      clock,
      storage,
      send,
      onStop,
      machine: new v0_0_1.SessionMachine(values),
      onEvent: () => undefined,
      onTurn: () => undefined,
    },
  );
  return {
    raft,
    driver,
    values,
    session: new v0_0_1.NodeSession(clock, (...asked) => driver.request(...asked)),
  };
};

/** The disk stays open when the tab is closed. */
function lasting(disk: MemoryStorage): Storage {
  return {
    load: () => disk.load(),
    loadRegisters: () => disk.loadRegisters(),
    write: (batch) => disk.write(batch),
    close: () => Promise.resolve(),
  };
}

async function found(disk: MemoryStorage, member: MemberId): Promise<void> {
  const configuration = firstConfiguration(member, ['A', 'B', 'C']);
  await disk.write({
    snapshot: null,
    compactTo: null,
    truncateFrom: null,
    hardState: { term: 1, votedFor: null, commitIndex: 0 },
    entries: [{ index: 1, term: 1, payload: { kind: 'configuration', configuration } }],
  });
}
