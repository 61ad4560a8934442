import { messageOf } from '../../core/common/error-text.ts';
import type { Bundle } from '../../harness/module/bundle.ts';
import type { Finding } from '../../harness/workloads/workload.ts';
import { Diagram } from './diagram.ts';
import { explain, type ModuleFailure } from './explain.ts';
import { replay, runSeed, traitsOf, type Run, type Subject, type Traits } from './run.ts';
import { tallyOf, type Tally } from './tally.ts';
import type { Platform, Setup } from './world.ts';

/** The work of one of a sweep's workers. */
export interface Assignment {
  /** `algorithm/HASH/FILE`, and the URL from which the worker imports that bundle. */
  readonly path: string;
  readonly url: string;
  readonly setup: Omit<Setup, 'seed'>;
  readonly isTraced: boolean;
  /** The seeds are `first`, `first + stride` and so on, below `end`. */
  readonly first: number;
  readonly stride: number;
  readonly end: number;
}

/** What a worker tells its sweep. After `failed`, `explained` follows and ends its work. */
export type News =
  | { readonly kind: 'alive' }
  | { readonly kind: 'loaded'; readonly traits: Traits }
  | { readonly kind: 'unusable'; readonly reason: string }
  | { readonly kind: 'passed'; readonly tally: Tally; readonly trace: readonly string[] }
  | { readonly kind: 'failed'; readonly tally: Tally; readonly finding: Finding }
  | { readonly kind: 'explained'; readonly failure: ModuleFailure };

const ALIVE_EVERY_MS = 250;

/** Runs in a worker of its own, because the module may never return. */
export async function work(
  assignment: Assignment,
  host: Platform,
  tell: (news: News) => void,
): Promise<void> {
  const { path, url, setup, isTraced, first, stride, end } = assignment;
  const platform = withHeartbeat(host, tell);
  try {
    tell({ kind: 'alive' });
    const module = { path, bundle: (await import(/* @vite-ignore */ url)) as Bundle };
    const traits = await traitsOf(module, setup.nodes, platform);
    if (typeof traits === 'string') throw new Error(traits);
    tell({ kind: 'loaded', traits });
    const subject = { module, traits, platform };
    for (let seed = first; seed < end; seed += stride) {
      const run = await runSeed(subject, { ...setup, seed });
      await platform.flush?.();
      const tally = tallyOf(run);
      if (run.finding !== null) {
        tell({ kind: 'failed', tally, finding: run.finding });
        tell({ kind: 'explained', failure: await explain(subject, run, run.finding, isTraced) });
        return;
      }
      tell({ kind: 'passed', tally, trace: isTraced ? await traceOf(subject, run) : [] });
    }
  } catch (error) {
    tell({ kind: 'unusable', reason: messageOf(error) });
  }
}

function withHeartbeat(host: Platform, tell: (news: News) => void): Platform {
  let toldAtMs = performance.now();
  const onWork = (): void => {
    if (performance.now() - toldAtMs < ALIVE_EVERY_MS) return;
    toldAtMs = performance.now();
    tell({ kind: 'alive' });
  };
  const nextTask = (callback: () => void): void => {
    host.nextTask(callback);
    onWork();
  };
  return { ...host, nextTask, onWork };
}

async function traceOf(subject: Subject, { world, script }: Run): Promise<string[]> {
  const diagram = new Diagram(world.members, script.endMs, true);
  await replay(subject, script, (event, atMs) => diagram.add(event, atMs));
  return diagram.lines();
}
