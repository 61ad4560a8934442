import { describe, expect, it } from 'vitest';
import { encodeMessage } from '../../../../src/core/message-codec.ts';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import type { RaftOptions } from '../../../../src/core/raft/interface.ts';
import type { Operation, RaftMessage } from '../../../../src/core/raft/message.ts';
import { configuration, CoreCluster, id, nameOf } from '../../../support/core-cluster.ts';

const MB = 1_000_000;
/** 400 KB a second. */
const BYTES_PER_TICK = 20_000;
const OPTIONS: Partial<RaftOptions> = {
  electionTimeoutTicks: [20, 40],
  joinTicks: 10,
  maxPendingRequests: 999,
  maxAppendBytes: 262_144,
  maxInflightAppends: 64,
  maxInflightBytes: MB,
};
const LARGE: Operation = { kind: 'command', command: new Uint8Array(50_000), repeatable: true };

/** The links of one member. Large messages wait in order, and all others overtake them. */
class SlowLink {
  sentBytes = 0;
  mostWaiting = 0;
  /** The number of a large message that gets lost. */
  lost: number | null = null;
  #count = 0;
  /** How much of what was sent has crossed the link. */
  #crossed = 0;
  readonly #waiting: { readonly message: RaftMessage; readonly end: number }[] = [];

  constructor(
    private readonly cluster: CoreCluster,
    name: string,
  ) {
    cluster.isLost = (message) => [message.from, message.to].includes(id(name)) && this.#take(message);
  }

  runUntil(isDone: () => boolean): void {
    for (let ticks = 0; ticks < 500 && !isDone(); ticks += 1) {
      this.cluster.tick();
      this.mostWaiting = Math.max(this.mostWaiting, this.sentBytes - this.#crossed);
      this.#crossed = Math.min(this.sentBytes, this.#crossed + BYTES_PER_TICK);
      const arrived = this.#waiting.filter(({ end }) => end <= this.#crossed).length;
      for (const { message } of this.#waiting.splice(0, arrived))
        this.cluster.input(nameOf(message.to), { type: 'message', message });
    }
    expect(isDone()).toBe(true);
  }

  #take(message: RaftMessage): boolean {
    if (!['appendRequest', 'snapshotRequest', 'forwardRequest'].includes(message.type)) return false;
    const { length } = encodeMessage(message);
    if (length > 1000 && (this.#count += 1) === this.lost) return true;
    this.sentBytes += length;
    this.#waiting.push({ message, end: this.sentBytes });
    return true;
  }
}

/** A leads. All members but X have a snapshot of this size. X has nothing, and observes if it is no member. */
function clusterWith(
  bytes: number,
  voters: string,
  learners: string,
  more: Partial<RaftOptions> = {},
): [CoreCluster, SlowLink] {
  const cluster = new CoreCluster();
  const data = new Uint8Array(bytes).fill(1);
  const metadata = {
    index: 9,
    term: 1,
    timeMs: 0,
    bytes,
    checksum: crc32(data),
    configuration: configuration(voters, learners),
    configurationIndex: 1,
  };
  const stored = { hardState: { term: 1, votedFor: null, commitIndex: 9 }, snapshot: { metadata, data } };
  const members = voters + learners;
  for (const name of new Set(`${members}X`))
    cluster.add(name, name === 'X' ? {} : stored, { ...OPTIONS, ...more, maxMembers: members.length });
  const link = new SlowLink(cluster, 'X');
  cluster.elect('A');
  cluster.input('X', { type: 'level', member: id('B'), level: 2 });
  if (!members.includes('X')) cluster.input('X', { type: 'links', linked: [id('B')] });
  return [cluster, link];
}

const hasAll = (cluster: CoreCluster) => (): boolean =>
  cluster.raft('X').commitIndex === cluster.raft('A').log.lastIndex;

describe.each([
  ['a voter', 'ABX', ''],
  ['one of several learners', 'ABC', 'DEFX'],
  ['an observer', 'ABC', ''],
])('%s behind a slow link', (_, voters, learners) => {
  it('gets each chunk of a snapshot once', () => {
    const [cluster, link] = clusterWith(4 * MB, voters, learners);
    link.runUntil(hasAll(cluster));
    expect(link.sentBytes).toBeLessThan(4.05 * MB);
  });

  it('gets a lost chunk again', () => {
    const [cluster, link] = clusterWith(4 * MB, voters, learners);
    link.lost = 5;
    link.runUntil(hasAll(cluster));
    expect(link.sentBytes).toBeLessThan(4.6 * MB);
  });

  it('gets each entry once, and no more at a time than the window allows', () => {
    const [cluster, link] = clusterWith(10, voters, learners);
    link.runUntil(hasAll(cluster));
    for (let count = 0; count < 80; count += 1) cluster.request('A', LARGE);
    link.runUntil(hasAll(cluster));
    expect(link.sentBytes).toBeLessThan(4.05 * MB);
    expect(link.mostWaiting).toBeLessThan(1.3 * MB);
  });

  it('gets lost entries again', () => {
    const [cluster, link] = clusterWith(10, voters, learners);
    link.runUntil(hasAll(cluster));
    link.lost = 5;
    for (let count = 0; count < 80; count += 1) cluster.request('A', LARGE);
    link.runUntil(hasAll(cluster));
    expect(link.sentBytes).toBeLessThan(6 * MB);
  });
});

it('a follower behind a slow link forwards each large write only once', () => {
  const [cluster, link] = clusterWith(10, 'ABX', '');
  link.runUntil(hasAll(cluster));
  for (let count = 0; count < 16; count += 1) cluster.request('X', LARGE);
  link.runUntil(() => cluster.node('X').replies.size === 16);
  const { effects } = cluster.node('X');
  expect(effects.filter((one) => one.type === 'send' && one.message.type === 'forwardRequest').length).toBe(
    16,
  );
});

it('a large state is snapshotted once the log reaches half its size, unless a member is catching up', () => {
  const [cluster] = clusterWith(20 * MB, 'ABX', '', { snapshotEntries: 1 });
  const snapshotsAfter = (megabytes: number): boolean[] => {
    for (let count = 0; count < 20 * megabytes; count += 1) cluster.request('A', LARGE);
    cluster.tick(2);
    return ['A', 'B'].map((name) => cluster.raft(name).snapshot?.metadata.index !== 9);
  };
  expect(snapshotsAfter(9)).toEqual([false, false]);
  expect(snapshotsAfter(2)).toEqual([false, true]);
  expect(snapshotsAfter(10)).toEqual([true, true]);
});
