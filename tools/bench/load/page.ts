import { animateBare } from './animation.ts';
import { commitGap, drawnTimeout } from './failover.ts';
import { frameTimes } from './frames.ts';
import { putLoad } from './lab-load.ts';
import { storedBytes } from './stored.ts';

/** The functions that the benchmarks call in a page of the lab, beside `window.tabraft`. */
const api = { putLoad, commitGap, drawnTimeout, frameTimes, animateBare, storedBytes };

declare global {
  interface Window {
    bench: typeof api;
  }
}

window.bench = api;
