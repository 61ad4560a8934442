import { createCluster, openCluster, type Cluster } from '../../../src/library/index.ts';
import { runLoad, type Load } from '../load/load.ts';
import { valueOf } from '../load/values.ts';
import type { LoadResult } from '../samples.ts';
import { runBulkLoad } from './bulk.ts';
import { clockOfOther, tellTime } from './clock.ts';
import type { Counter } from './counter.ts';
import { openCursors, type Cursors } from './cursors.ts';
import { timeEchoes } from './echo.ts';
import { ElectionCounter } from './elections.ts';
import type { Guests, Link } from './guests.ts';
import type { Quiz } from './quiz.ts';
import type { Resting } from './resting.ts';
import { observeConnections, type Traffic } from './traffic.ts';

/** The time at which each of several things happened, in milliseconds. All tabs of a cluster have the same clock. */
export type Times = readonly number[];

export interface WriteOptions {
  readonly bytes: number;
  readonly durationMs: number;
  /** The least pause before each write. 0: none. */
  readonly pauseMs: number;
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

declare global {
  interface Window {
    app: typeof api;
    /** Exists after `app.openCounter()`. */
    counter: Counter;
    /** Exists after `app.openCursors()`. */
    cursors: Cursors;
    /** Exists after `app.openGuests()`. */
    guests: Guests;
    /** Exists after `app.openQuiz()`. */
    quiz: Quiz;
    /** Exists after `app.openResting()`. */
    resting: Resting;
  }
}

const KEY = 'bench/value';
/** The value that ends a watch. */
const LAST = 'last';
const LOCK = 'bench';
const SERIES_TIMEOUT_MS = 10_000;

let cluster: Cluster | null = null;
let appName = '';
let now = (): number => performance.now();
let longestPause = Promise.resolve(0);
let backup = { file: new Blob(), lastKey: '' };
let told: Promise<Times> = Promise.resolve([]);
let traffic = (): Promise<Traffic> => Promise.reject(new Error('This tab does not count its traffic.'));
const elections = new ElectionCounter();

/** The functions that the benchmarks call in a tab of the app. */
const api = {
  /** Resolves with the cluster's invitation. Without one, this tab founds the cluster. Tabs that are apart share no clock. */
  async open(app: string, invitation: string, isApart: boolean): Promise<string> {
    appName = app;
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
    if (load.putsPerCall !== undefined) return runBulkLoad(open, load, load.putsPerCall);
    const value = valueOf(load.content ?? 'noise', load.bytes);
    return runLoad(load, load.operation === 'get' ? (key) => open.get(key) : (key) => open.put(key, value));
  },

  /** The add-on loads on demand, so that the other benchmarks run without it. */
  async openCounter(): Promise<void> {
    window.counter = (await import('./counter.ts')).openCounter(theCluster());
  },

  /** Runs a load of increments. Rejects if one fails. */
  incrementLoad: (by: 'action' | 'update', load: Load) => runLoad(load, window.counter[by]),

  async openCursors(): Promise<void> {
    window.cursors = await openCursors(theCluster());
  },

  async openGuests(): Promise<void> {
    window.guests = (await import('./guests.ts')).createGuests(theCluster);
  },

  async openQuiz(): Promise<void> {
    window.quiz = (await import('./quiz.ts')).createQuiz(theCluster);
  },

  async openResting(): Promise<void> {
    window.resting = (await import('./resting.ts')).openResting(theCluster());
  },

  watchAsGuest: async (link: Link) => (await import('./resting.ts')).watchAsGuest(link),

  /** What a new member needs to join the cluster of `open`. */
  link: (): Link => ({ app: appName, invitation: theCluster().invitation }),

  /** Writes one value after the other, and continues after a failure. */
  async writeSeries({ bytes, count, durationMs, pauseMs }: SeriesOptions): Promise<Series> {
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

  /** Only a tab that is apart counts its traffic and its elections. */
  traffic: () => traffic(),

  elections: () => elections.counts,

  /** Writes values, and then the one that ends a watch. Resolves with the time at which each write began. */
  async write({ bytes, durationMs, pauseMs }: WriteOptions): Promise<Times> {
    const value = valueOf('noise', bytes);
    const called: number[] = [];
    const end = now() + durationMs;
    while (now() < end) {
      // The pauses differ, so that the writes come at any point between two ticks of the leader.
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs * (1 + Math.random())));
      called.push(now());
      await theCluster().put(KEY, value);
    }
    await theCluster().put(KEY, LAST);
    return called;
  },

  /** Watches the key of `write`. Resolves once the watch has begun. */
  async watch(): Promise<void> {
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

  /** Resolves with the time of each reported change, once `write` has ended the watch. */
  told: () => told,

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
