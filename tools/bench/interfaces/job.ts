import { runLoad } from '../load/load.ts';

/** Something that a user does through an interface, at any size. */
export interface Job<Subject> {
  /** `N` stands for the size. */
  readonly name: string;
  /** The small size. */
  readonly size: number;
  /** Sets the job up under a new key prefix, and returns the part that is timed. */
  prepare(subject: Subject, size: number, prefix: string): Timed | Promise<Timed>;
}

type Timed = () => Promise<unknown>;

export interface Timing {
  readonly name: string;
  readonly size: number;
  readonly ms: number;
}

/** Times each job at `scale` times its size, after a small run that warms up the JIT compiler. */
export async function timeJobs<Subject>(
  jobs: readonly Job<Subject>[],
  subject: Subject,
  scale: number,
): Promise<Timing[]> {
  const timings: Timing[] = [];
  for (const job of jobs) {
    await timed(await job.prepare(subject, job.size, `${job.name}/warm/`));
    const size = job.size * scale;
    const ms = await timed(await job.prepare(subject, size, `${job.name}/timed/`));
    timings.push({ name: job.name, size, ms });
  }
  return timings;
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
