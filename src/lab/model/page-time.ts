/** How far the page's clock is ahead of the device's, because that was set back. */
let aheadMs = 0;
let last = 0;

/**
 * The page's clock, in milliseconds since the epoch. All pictures of the page use it. It follows the device's clock,
 * also through a sleep, which `performance.now()` does not count in most browsers. But it never runs backwards:
 * otherwise the pictures would show the past again, with what happens now among it.
 */
export function pageTime(): number {
  const now = Date.now() + aheadMs;
  if (now < last) aheadMs += last - now;
  else last = now;
  return last;
}

/** What the device's clock says for a moment of the page's clock. People compare it with other clocks. */
export function deviceTime(at: number): number {
  return at - aheadMs;
}

/** What the page's clock says for a moment of the device's clock. */
export function pageTimeOf(device: number): number {
  return device + aheadMs;
}
