import { createCluster, openCluster, type Cluster } from '../../src/cluster/index.ts';
import { runLoad, type Load } from '../load/load.ts';
import { valueOf, type Content } from '../load/values.ts';
import type { LoadResult } from '../samples.ts';
import { clockOfOther, tellTime } from './clock.ts';
import { timeEchoes } from './echo.ts';
import { ElectionCounter, type Elections } from './elections.ts';
import { observeConnections, type Traffic } from './traffic.ts';

/** The time at which each of several things happened, in milliseconds. All tabs of a cluster have the same clock. */
export type Times = readonly number[];

export interface WriteOptions {
  readonly bytes: number;
  readonly durationMs: number;
  /** The least pause before each write. 0: none. */
  readonly pauseMs: number;
  /** Absent: one write after the other. */
  readonly inFlight?: number;
  /** Absent: noise. */
  readonly content?: Content;
}

export interface Writes {
  readonly asked: Times;
  readonly committed: Times;
}

export interface SeriesOptions {
  readonly bytes: number;
  /** The series ends after `count` writes or after `durationMs`, whichever comes first. */
  readonly count: number;
  readonly durationMs: number;
  /** The pause after each write. */
  readonly pauseMs: number;
}

export interface Series {
  /** A write that failed counts with the time until it failed. */
  readonly latenciesMs: readonly number[];
  readonly failures: number;
}

export interface Turns {
  readonly got: Times;
  readonly released: Times;
}

/** The functions that the benchmarks call in a tab of the app. */
export interface AppApi {
  /** Resolves with the cluster's invitation. Without one, this tab founds the cluster. Tabs that are apart share no clock. */
  open(app: string, invitation: string, isApart: boolean): Promise<string>;
  /** Opens the cluster through the signaling server, and measures the time until its first write has ended. */
  openAndWrite(app: string, invitation: string): Promise<{ invitation: string; elapsedMs: number }>;
  paths(): Promise<(string | null)[]>;
  timeEchoes(url: string, count: number): Promise<number[]>;
  /** Writes one value after the other, until another tab leads. */
  keepWriting(): void;
  /** The longest time between two writes of `keepWriting`. */
  longestPause(): Promise<number>;
  makeBackup(megabytes: number): void;
  /** Founds a cluster from that backup. Resolves with the time until its last key is read. */
  restore(): Promise<number>;
  /** Resolves with the time that an export takes. */
  export(): Promise<number>;
  hasVoters(voters: number): boolean;
  isLeader(): boolean;
  /** Runs a load of writes or reads. Rejects if one fails. */
  putLoad(load: Load): Promise<LoadResult>;
  /** Writes one value after the other, and continues after a failure. */
  writeSeries(options: SeriesOptions): Promise<Series>;
  /** Only a tab that is apart counts its traffic and its elections. */
  traffic(): Promise<Traffic>;
  elections(): Elections;
  /** Writes values, and then the one that ends a watch. */
  write(options: WriteOptions): Promise<Writes>;
  /** Watches the key of `write`. Resolves once the watch has begun. */
  watch(): Promise<void>;
  /** Resolves with the time of each reported change, once `write` has ended the watch. */
  told(): Promise<Times>;
  /** Gets a lock again and again. Two tabs that do so hand it to each other. */
  takeTurns(turns: number): Promise<Turns>;
}

declare global {
  interface Window {
    app: AppApi;
  }
}

const KEY = 'bench/value';
/** The value that ends a watch. */
const LAST = 'last';
const LOCK = 'bench';
const SERIES_TIMEOUT_MS = 10_000;

let cluster: Cluster | null = null;
let now = (): number => performance.now();
let longestPause = Promise.resolve(0);
let backup = { file: new Blob(), lastKey: '' };
let told: Promise<Times> = Promise.resolve([]);
let traffic = (): Promise<Traffic> => Promise.reject(new Error('This tab does not count its traffic.'));
const elections = new ElectionCounter();

window.app = {
  async open(app, invitation, isApart) {
    if (isApart) {
      traffic = observeConnections();
      cluster = await openCluster({ app, invitation, signaling: '/signaling', logger: elections.logger });
      return cluster.invitation;
    }
    cluster = await openCluster({ app, invitation });
    const bus = new BroadcastChannel(`clock ${cluster.invitation}`);
    if (invitation === '') tellTime(bus);
    else now = await clockOfOther(bus);
    return cluster.invitation;
  },

  async openAndWrite(app, invitation) {
    const start = now();
    cluster = await openCluster({ app, invitation, signaling: '/signaling' });
    await cluster.put(KEY, 'first', { timeoutMs: 60_000 });
    return { invitation: cluster.invitation, elapsedMs: now() - start };
  },

  paths: async () => (await theCluster().diagnose()).links.map(({ path }) => path),

  timeEchoes,

  keepWriting() {
    const { leader } = theCluster().status;
    const write = async (): Promise<number> => {
      let longestMs = 0;
      let writtenAt = now();
      let isLast = false;
      while (!isLast) {
        isLast = ![leader, null].includes(theCluster().status.leader);
        await theCluster().put(KEY, 'next', { timeoutMs: 60_000 });
        longestMs = Math.max(longestMs, now() - writtenAt);
        writtenAt = now();
      }
      return longestMs;
    };
    longestPause = write();
  },

  longestPause: () => longestPause,

  makeBackup(megabytes) {
    const value = valueOf('noise', 1000);
    const keys = 1000 * megabytes;
    const linesOf = (records: object[]): Blob =>
      new Blob(records.map((record) => `${JSON.stringify(record)}\n`));
    const chunks = Array.from({ length: megabytes }, (_, chunk) =>
      linesOf(Array.from({ length: 1000 }, (_, at) => ({ key: `${chunk}/${at}`, value }))),
    );
    const header = linesOf([{ format: 'tabraft-backup', version: 1, app: 'backup' }]);
    backup = {
      file: new Blob([header, ...chunks, linesOf([{ end: true, keys }])]),
      lastKey: `${megabytes - 1}/999`,
    };
  },

  async restore() {
    const start = now();
    cluster = await createCluster({ app: 'backup', from: backup.file });
    if ((await cluster.get(backup.lastKey)) === null) throw new Error('The last key was not restored.');
    return now() - start;
  },

  async export() {
    const start = now();
    if ((await theCluster().export()).size < backup.file.size) throw new Error('The export lacks keys.');
    return now() - start;
  },

  hasVoters(voters) {
    const { phase, members } = theCluster().status;
    return phase === 'ready' && members.filter(({ kind }) => kind === 'voter').length === voters;
  },

  isLeader: () => theCluster().status.role === 'leader',

  async putLoad(load) {
    const open = theCluster();
    const value = valueOf(load.content ?? 'noise', load.bytes);
    return runLoad(load, load.operation === 'get' ? (key) => open.get(key) : (key) => open.put(key, value));
  },

  async writeSeries({ bytes, count, durationMs, pauseMs }) {
    const open = theCluster();
    const value = valueOf('noise', bytes);
    const latenciesMs: number[] = [];
    let failures = 0;
    const end = now() + durationMs;
    while (latenciesMs.length < count && now() < end) {
      const from = now();
      await open.put(KEY, value, { timeoutMs: SERIES_TIMEOUT_MS }).catch(() => (failures += 1));
      latenciesMs.push(now() - from);
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, Math.min(pauseMs, end - now())));
    }
    return { latenciesMs, failures };
  },

  traffic: () => traffic(),

  elections: () => elections.counts,

  async write({ bytes, durationMs, pauseMs, inFlight = 1, content = 'noise' }) {
    const value = valueOf(content, bytes);
    const asked: number[] = [];
    const committed: number[] = [];
    const end = now() + durationMs;
    const client = async (): Promise<void> => {
      while (now() < end) {
        // The pauses differ, so that the writes come at any point between two ticks of the leader.
        if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs * (1 + Math.random())));
        const from = now();
        await theCluster().put(KEY, value);
        asked.push(from);
        committed.push(now());
      }
    };
    await Promise.all(Array.from({ length: inFlight }, client));
    await theCluster().put(KEY, LAST);
    return { asked, committed };
  },

  async watch() {
    const changes = theCluster().watch({ key: KEY });
    await changes.next(); // the value until now
    const read = async (): Promise<Times> => {
      const times: number[] = [];
      for await (const { value } of changes) {
        if (value === LAST) break;
        times.push(now());
      }
      return times;
    };
    told = read();
  },

  told: () => told,

  async takeTurns(turns) {
    const { locks } = theCluster();
    const got: number[] = [];
    const released: number[] = [];
    while (got.length < turns)
      await locks.request(LOCK, async () => {
        got.push(now());
        // After the last turn, the other tab may have none to wait for.
        while (got.length < turns && (await locks.query()).pending.length === 0);
        released.push(now());
      });
    return { got, released };
  },
};

function theCluster(): Cluster {
  if (cluster === null) throw new Error('The cluster is not open.');
  return cluster;
}
