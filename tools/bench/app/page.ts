import { createCluster, openCluster, type Cluster } from '../../../src/rooms/library/index.ts';
import { runLoad, type Load } from '../load/load.ts';
import { noise } from '../load/values.ts';
import type { LoadResult } from '../samples.ts';
import { clockOfOther, tellTime } from './clock.ts';
import type { Counter } from './counter.ts';
import { timeEchoes } from './echo.ts';
import { observeRoundTrips } from './round-trips.ts';

/** The time at which each of several things happened, in milliseconds. All tabs of a cluster have the same clock. */
type Times = readonly number[];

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

declare global {
  interface Window {
    app: typeof api;
    /** Exists after `app.openCounter()`. */
    counter: Counter;
  }
}

const KEY = 'bench/value';
const LOCK = 'bench';
const SERIES_TIMEOUT_MS = 10_000;

let cluster: Cluster | null = null;
let now = (): number => performance.now();
let longestPause = Promise.resolve(0);
let backup = { file: new Blob(), lastKey: '' };
let roundTrips = (): Promise<number[]> =>
  Promise.reject(new Error('This tab does not observe its connections.'));

/** The functions that the benchmarks call in a tab of the app. */
const api = {
  /** Resolves with the cluster's invitation. Without one, this tab founds the cluster. Tabs that are apart share no clock. */
  async open(app: string, invitation: string, isApart: boolean): Promise<string> {
    if (isApart) {
      roundTrips = observeRoundTrips();
      cluster = await openCluster({ app, invitation, signaling: '/signaling' });
      return cluster.invitation;
    }
    cluster = await openCluster({ app, invitation });
    const bus = new BroadcastChannel(`clock ${cluster.invitation}`);
    if (invitation === '') tellTime(bus);
    else now = await clockOfOther(bus);
    return cluster.invitation;
  },

  paths: async () => (await theCluster().diagnose()).links.map(({ path }) => path),

  timeEchoes,

  /** Writes one value after the other, until another tab leads. */
  keepWriting(): void {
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

  /** The longest time between two writes of `keepWriting`. */
  longestPause: () => longestPause,

  makeBackup(megabytes: number): void {
    const value = noise(1000);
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

  /** Founds a cluster from that backup. Resolves with the time until its last key is read. */
  async restore(): Promise<number> {
    const start = now();
    cluster = await createCluster({ app: 'backup', from: backup.file });
    if ((await cluster.get(backup.lastKey)) === null) throw new Error('The last key was not restored.');
    return now() - start;
  },

  /** Resolves with the time that an export takes. */
  async export(): Promise<number> {
    const start = now();
    if ((await theCluster().export()).size < backup.file.size) throw new Error('The export lacks keys.');
    return now() - start;
  },

  hasFormed(tabs: number, voters: number): boolean {
    const { phase, members } = theCluster().status;
    const hasAll = members.filter(({ reachable }) => reachable).length === tabs;
    return phase === 'ready' && hasAll && members.filter(({ kind }) => kind === 'voter').length === voters;
  },

  role: () => theCluster().status.role,

  /** Runs a load of writes or reads. Rejects if one fails. */
  async putLoad(load: Load): Promise<LoadResult> {
    const open = theCluster();
    const value = noise(load.bytes);
    return runLoad(load, load.operation === 'get' ? (key) => open.get(key) : (key) => open.put(key, value));
  },

  /** The add-on loads on demand, so that the other benchmarks run without it. */
  async openCounter(): Promise<void> {
    window.counter = (await import('./counter.ts')).openCounter(theCluster());
  },

  /** Runs a load of increments. Rejects if one fails. */
  incrementLoad: (by: 'action' | 'update', load: Load) => runLoad(load, window.counter[by]),

  /** Writes one value after the other, and continues after a failure. */
  async writeSeries({ bytes, count, durationMs, pauseMs }: SeriesOptions): Promise<Series> {
    const open = theCluster();
    const value = noise(bytes);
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

  /** Only a tab that is apart knows its round trips. */
  roundTrips: () => roundTrips(),

  /** Gets a lock again and again. Two tabs that do so hand it to each other. */
  async takeTurns(turns: number): Promise<Turns> {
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

window.app = api;

function theCluster(): Cluster {
  if (cluster === null) throw new Error('The cluster is not open.');
  return cluster;
}
