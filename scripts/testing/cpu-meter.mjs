// Records the CPU time of each test file, in the file that CPU_TIMES_FILE names. cpu-times.mjs sums the records.

import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/** setup.mjs finds this folder through a URL, which fails in a test with jsdom. */
const ROOT = join(import.meta.dirname, '../..');
/** Linux counts CPU time in hundredths of a second. */
const TICK_MS = 10;

/** Measures this process and all that it has started, such as browsers. Other systems than Linux tell only this process. */
export class CpuMeter {
  #records;
  #measure;
  #lastMs = 0;

  /** `measure` returns the CPU time so far, in milliseconds. */
  constructor(records, measure = cpuMsOfOwnTree) {
    this.#records = records;
    this.#measure = measure;
  }

  /** Shares the CPU time since the last call among these test files. */
  charge(files) {
    const nowMs = this.#measure();
    // The sum falls when a process outlives its parent.
    const shareMs = Math.round(Math.max(0, nowMs - this.#lastMs) / files.length);
    this.#lastMs = nowMs;
    for (const file of files)
      appendFileSync(this.#records, `${shareMs}\t${relative(ROOT, file).replaceAll('\\', '/')}\n`);
  }
}

function cpuMsOfOwnTree() {
  const all = readProcesses();
  const own = all.find(({ id }) => id === process.pid);
  if (own !== undefined) return cpuMsOfTree(own, all);
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** The CPU time of the browsers that this process has started. */
export function cpuMsOfBrowsers() {
  const all = readProcesses();
  const browsers = all.filter(({ parent, name }) => parent === process.pid && /chrom|headless/i.test(name));
  return browsers.reduce((sum, browser) => sum + cpuMsOfTree(browser, all), 0);
}

function cpuMsOfTree(root, all) {
  const children = all.filter(({ parent }) => parent === root.id);
  return children.reduce((sum, child) => sum + cpuMsOfTree(child, all), root.cpuMs);
}

function readProcesses() {
  if (process.platform !== 'linux') return [];
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(readProcess);
}

/** The fields are those of proc_pid_stat(5). `cpuMs` includes the children that have ended. */
function readProcess(id) {
  let stat;
  try {
    stat = readFileSync(`/proc/${id}/stat`, 'utf8');
  } catch {
    // The process has just ended.
    return [];
  }
  const fields = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number);
  return {
    id: Number(id),
    name: stat.slice(stat.indexOf('(') + 1, stat.lastIndexOf(')')),
    parent: fields[1],
    cpuMs: TICK_MS * fields.slice(11, 15).reduce((sum, ticks) => sum + ticks),
  };
}
