import { timeJobs, type Timing } from '../interfaces/job.ts';
import { SCRIPT_JOBS } from '../interfaces/script-jobs.ts';
import { animateBare } from './animation.ts';
import { putLoad } from './lab-load.ts';

/** The functions that the benchmarks call in a page of the lab, beside `window.tabraft`. */
const api = {
  putLoad,
  animateBare,
  timeScripts: (scale: number): Promise<Timing[]> => timeJobs(SCRIPT_JOBS, window.tabraft, scale),
};

declare global {
  interface Window {
    bench: typeof api;
  }
}

window.bench = api;
