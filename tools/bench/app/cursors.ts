import type { Cluster } from '../../../src/library/index.ts';

/** The delays of the values that a tab has received, in milliseconds. */
export interface Arrivals {
  /** From the tabs to which it has a link. */
  readonly linked: readonly number[];
  readonly forwarded: readonly number[];
}

export type Cursors = Awaited<ReturnType<typeof openCursors>>;

/** A channel whose values carry the date of their sending. All tabs run on one machine, so their dates agree. */
export async function openCursors(cluster: Cluster) {
  const channel = cluster.channel<{ x: number; y: number; sentAt: number }>('cursor');
  const links = new Set((await cluster.diagnose()).links.map(({ peer }) => peer));
  const linked: number[] = [];
  const forwarded: number[] = [];
  let takenAt = 0;
  channel.subscribe(({ tab, value }) => {
    // The run before has counted such a value as lost.
    if (value.sentAt < takenAt) return;
    (links.has(tab) ? linked : forwarded).push(Date.now() - value.sentAt);
  });
  return {
    /** Sends `count` values at a fixed rate. A tab that falls behind catches up. */
    async move(count: number, everyMs: number): Promise<void> {
      const start = performance.now() + Math.random() * everyMs;
      for (let at = 0; at < count; at += 1) {
        await new Promise((resolve) => setTimeout(resolve, start + at * everyMs - performance.now()));
        channel.send({ x: at, y: at, sentAt: Date.now() });
      }
    },
    /** Returns what was sent and has arrived since the last call. */
    take(): Arrivals {
      takenAt = Date.now();
      return { linked: linked.splice(0), forwarded: forwarded.splice(0) };
    },
  };
}
