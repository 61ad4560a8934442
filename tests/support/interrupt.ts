/** One attempt at an operation, which suffers at most one fault. */
export interface Attempt<Fault> {
  /** The fault that this attempt will suffer. Null in the first attempt, which only counts the steps. */
  readonly fault: Fault | null;
  /** Call it before each storage step. It returns the fault at the step that is to be interrupted, and otherwise null. */
  readonly step: (name: string) => Fault | null;
}

export interface Interruptions {
  /** The storage steps of the operation without a fault. */
  readonly steps: readonly string[];
  /** The number of attempts with a fault. */
  readonly points: number;
}

/**
 * Runs an operation once to count its storage steps, and then repeats it with each fault at each step.
 *
 * `run` builds a fresh world, performs the operation, injects the fault when `step` returns it, and throws if an invariant
 * is violated. It must be deterministic until the fault. The first violation rejects, and names its fault and step.
 */
export async function interruptEveryStep<Fault extends string>(
  faults: readonly Fault[],
  run: (attempt: Attempt<Fault>) => Promise<void>,
): Promise<Interruptions> {
  async function attempt(fault: Fault | null, faultyStep: number, label: string): Promise<string[]> {
    const taken: string[] = [];
    try {
      await run({ fault, step: (name) => (taken.push(name) - 1 === faultyStep ? fault : null) });
    } catch (cause) {
      throw new Error(`${label}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    }
    return taken;
  }

  const steps = await attempt(null, -1, 'Without a fault');
  if (steps.length === 0) throw new Error('The operation took no storage step, so nothing was tested.');
  for (const fault of faults) {
    for (const [index, name] of steps.entries()) {
      const label = `With ${fault} at step ${index + 1} of ${steps.length} (${name})`;
      const taken = await attempt(fault, index, label);
      if (taken[index] !== name)
        throw new Error(
          `${label}: the operation is not deterministic. This step was ${taken[index] ?? 'missing'}.`,
        );
    }
  }
  return { steps, points: faults.length * steps.length };
}
