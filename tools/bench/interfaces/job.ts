import { runLoad } from '../load/load.ts';

interface Names {
  /** `N` stands for the size. */
  readonly name: string;
  /** The most similar job that a user could do instead. One of another interface starts with its name, as in `member: `. */
  readonly neighbor: string;
}

/** Something that a user does through an interface, at any size. */
export interface Job<Subject> extends Names {
  /** The small size. */
  readonly size: number;
  /** Sets the job up under a new key prefix, and returns the part that is timed. */
  prepare(subject: Subject, size: number, prefix: string): Timed | Promise<Timed>;
}

type Timed = () => Promise<unknown>;

export interface Timing extends Names {
  readonly size: number;
  readonly ms: number;
  /** What `ms` is divided by, to compare it with the neighbor's. Absent: the size. */
  readonly per?: { readonly count: number; readonly unit: string };
}

/** Calls `time` for the small size and then for the large one, and keeps its timings. */
export type AtBothSizes = (time: (scale: number) => Promise<Timing[]>) => Promise<void>;

let prefixes = 0;

/** Times each job at `scale` times its size. At the small size, an earlier run warms up the JIT compiler. */
export async function timeJobs<Subject>(
  jobs: readonly Job<Subject>[],
  subject: Subject,
  scale: number,
): Promise<Timing[]> {
  const timings: Timing[] = [];
  for (const job of jobs) {
    const time = async (size: number): Promise<number> =>
      timed(await job.prepare(subject, size, `job-${(prefixes += 1)}/`));
    if (scale === 1) await time(job.size);
    const size = job.size * scale;
    timings.push({ name: job.name, neighbor: job.neighbor, size, ms: await time(size) });
  }
  return timings;
}

/** Gives each job the same job of another interface as its neighbor. */
export function nextTo<Subject>(other: string, jobs: readonly Job<Subject>[]): Job<Subject>[] {
  return jobs.map((job) => ({ ...job, neighbor: `${other}: ${job.name}` }));
}

export async function timed(work: Timed): Promise<number> {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

/** Calls `operate` for `count` different keys, 64 at a time. */
export async function forKeys(
  prefix: string,
  count: number,
  operate: (key: string) => Promise<unknown>,
): Promise<void> {
  await runLoad({ inFlight: 64, durationMs: null, count, keys: count }, (key) => operate(prefix + key));
}

/** The keys that `forKeys` uses. */
export const keysOf = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}bench-${at}`);

export function expectCount(found: number, wanted: number): void {
  if (found !== wanted) throw new Error(`A job found ${found} keys instead of ${wanted}.`);
}
