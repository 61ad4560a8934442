import { animateBare } from './animation.ts';
import { putLoad } from './lab-load.ts';

/** The functions that the benchmarks call in a page of the lab, beside `window.tabraft`. */
const api = { putLoad, animateBare };

declare global {
  interface Window {
    bench: typeof api;
  }
}

window.bench = api;
