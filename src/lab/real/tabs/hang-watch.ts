const PERIOD_MS = 1000;
/** Periods are counted instead of time, so that a frozen tab or a sleeping device does not look like a hang. */
const HANG_PERIODS = 5;

/**
 * Calls `onHang` once each time the worker leaves `ask` unanswered for several seconds. The worker is not terminated,
 * because the user may have stopped it at a breakpoint. The watch ends when `ask` rejects, because the worker is gone.
 */
export function watchForHangs(ask: () => Promise<unknown>, onHang: () => void): void {
  let silentPeriods = 0;
  const timer = setInterval(() => {
    if (silentPeriods === 0)
      ask().then(
        () => (silentPeriods = 0),
        () => clearInterval(timer),
      );
    if (silentPeriods === HANG_PERIODS) onHang();
    silentPeriods += 1;
  }, PERIOD_MS);
}
