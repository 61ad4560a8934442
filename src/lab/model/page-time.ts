/** The offset of page time from device time. It grows whenever the device's clock is set back. */
let aheadMs = 0;
let last = 0;

/**
 * The clock for all of the page's diagrams, in milliseconds since the epoch. It follows the device's clock, including
 * time spent asleep, which `performance.now()` omits in most browsers. It never runs backwards, because the diagrams
 * would then mix new events with old ones.
 */
export function pageTime(): number {
  const now = Date.now() + aheadMs;
  if (now < last) aheadMs += last - now;
  else last = now;
  return last;
}

/** Converts page time to device time, which users can compare with other clocks. */
export function deviceTime(at: number): number {
  return at - aheadMs;
}

/** Converts device time to page time. */
export function pageTimeOf(device: number): number {
  return device + aheadMs;
}
