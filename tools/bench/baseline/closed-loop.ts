import { resultOf, type LoadResult } from '../samples.ts';

/**
 * Keeps `inFlight` requests running for `durationMs`, and measures each. A request is known by its slot. `connect` gets
 * the function that ends a request, and returns the function that starts one.
 */
export async function closedLoop(
  { inFlight, durationMs }: { readonly inFlight: number; readonly durationMs: number },
  connect: (onDone: (slot: number) => void) => (slot: number) => void,
): Promise<LoadResult> {
  const latencies: number[] = [];
  const startedAt: number[] = [];
  const begun = performance.now();
  await new Promise<void>((resolve) => {
    let left = inFlight;
    const send = connect((slot) => {
      const now = performance.now();
      latencies.push(now - (startedAt[slot] ?? now));
      if (now - begun < durationMs) {
        start(slot);
        return;
      }
      left -= 1;
      if (left === 0) resolve();
    });
    const start = (slot: number): void => {
      startedAt[slot] = performance.now();
      send(slot);
    };
    for (let slot = 0; slot < inFlight; slot += 1) start(slot);
  });
  return resultOf(latencies, performance.now() - begun);
}
