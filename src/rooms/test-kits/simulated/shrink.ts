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
 * Omits progressively smaller groups of faults while the run still fails, as in delta debugging. `isMinimal` means that
 * removing any one remaining fault no longer reproduces the failure.
 */
export async function shrink<R extends Replayed>(
  failed: R,
  replay: (keep: readonly number[]) => Promise<R>,
  failsAlike: (run: R) => boolean,
): Promise<{ readonly smallest: R; readonly isMinimal: boolean }> {
  const tried = new Set<string>();
  let smallest = failed;
  let spentMs = 0;
  for (;;) {
    const keep = subsetsOf(smallest.numbers).find((subset) => !tried.has(subset.join()));
    if (keep === undefined || tried.size >= MAX_REPLAYS || spentMs >= MAX_VIRTUAL_MS)
      return { smallest, isMinimal: keep === undefined };
    tried.add(keep.join());
    const run = await replay(keep);
    spentMs += run.endedAtMs;
    if (failsAlike(run)) smallest = run;
  }
}

/** The subsets to try: first omitting all faults, then each half, each quarter and so on. */
function subsetsOf(numbers: readonly number[]): number[][] {
  const subsets: number[][] = [];
  for (let size = numbers.length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let at = 0; at < numbers.length; at += size)
      subsets.push([...numbers.slice(0, at), ...numbers.slice(at + size)]);
  return subsets;
}
