import { shrinkList } from '../../../shared/base/shrink.ts';

/** The limits on shrinking one failure: the number of replays, and their total virtual time. */
const MAX_REPLAYS = 24;
const MAX_VIRTUAL_MS = 1_200_000;

/** The parts of a run's result that shrinking uses. */
interface Replayed {
  /** The sequence numbers of the faults that the run injected. */
  readonly numbers: readonly number[];
  readonly endedAtMs: number;
}

/**
 * Omits faults while the run still fails. `isMinimal` means that removing any one remaining fault no longer reproduces
 * the failure.
 */
export async function shrink<R extends Replayed>(
  failed: R,
  replay: (keep: readonly number[]) => Promise<R>,
  failsAlike: (run: R) => boolean,
): Promise<{ readonly smallest: R; readonly isMinimal: boolean }> {
  const tried = new Set<string>();
  let smallest = failed;
  let spentMs = 0;
  let isMinimal = true;
  const fails = async (numbers: readonly number[]): Promise<boolean> => {
    // A replay can end before its last faults, which then need no try of their own.
    const keep = numbers.filter((number) => smallest.numbers.includes(number));
    if (keep.length === smallest.numbers.length) return true;
    if (tried.has(keep.join())) return false;
    isMinimal = tried.size < MAX_REPLAYS && spentMs < MAX_VIRTUAL_MS;
    if (!isMinimal) return false;
    tried.add(keep.join());
    const run = await replay(keep);
    spentMs += run.endedAtMs;
    if (failsAlike(run)) smallest = run;
    return smallest === run;
  };
  if (!(await fails([]))) await shrinkList(failed.numbers, fails, () => isMinimal);
  return { smallest, isMinimal };
}
