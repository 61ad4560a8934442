import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Runs Node with a limit of CPU time. Wall time proves nothing, because the machine may be busy. */

export interface Limits {
  readonly cpuMs: number;
  /** A process that uses almost no CPU for this long is blocked. */
  readonly idleMs: number;
}

export interface Run {
  /** `undecided`: something else ended the process, or it got too little CPU to finish. */
  readonly outcome: 'passed' | 'failed' | 'looped' | 'hung' | 'undecided';
  readonly cpuMs: number;
  readonly output: string;
}

const REPORT_MS = 500;
/** A runnable process gets more CPU time than this between two reports, also on a busy machine. */
const IDLE_CPU_MS = 3;
const MAX_WALL_MS = 20 * 60_000;
const MAX_OUTPUT = 100_000;

const REPORT = `fs.writeSync(3, (process.cpuUsage().user + process.cpuUsage().system) / 1000 + ' ')`;
/** Has its own thread, so it also reports from an endless loop. It ends a process whose parent is gone. */
const REPORTER = `const fs = require('node:fs');
  setInterval(() => { try { ${REPORT} } catch { process.kill(process.pid, 'SIGKILL') } }, ${REPORT_MS})`;
const PRELOAD = `import fs from 'node:fs';
  import { isMainThread, Worker } from 'node:worker_threads';
  if (isMainThread) {
    new Worker(${JSON.stringify(REPORTER)}, { eval: true, execArgv: [] }).unref();
    process.on('exit', () => ${REPORT});
  }`;

export async function runLimited(args: readonly string[], cwd: string, limits: Limits): Promise<Run> {
  const flags = [
    '--max-old-space-size=1024',
    '--import',
    `data:text/javascript,${encodeURIComponent(PRELOAD)}`,
  ];
  const child = spawn(process.execPath, [...flags, ...args], {
    cwd,
    env: { ...process.env, NO_COLOR: '1' },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    timeout: MAX_WALL_MS,
    killSignal: 'SIGKILL',
  });
  let output = '';
  let cpuMs = 0;
  let idleMs = 0;
  let ifKilled: Run['outcome'] = 'undecided';
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (data: Buffer) => {
      if (output.length < MAX_OUTPUT) output += data.toString();
    });
  child.stdio[3]?.on('data', (data: Buffer) => {
    const usedMs = Number(data.toString().trim().split(' ').at(-1));
    idleMs = usedMs - cpuMs < IDLE_CPU_MS ? idleMs + REPORT_MS : 0;
    cpuMs = usedMs;
    if (cpuMs < limits.cpuMs && idleMs < limits.idleMs) return;
    ifKilled = cpuMs < limits.cpuMs ? 'hung' : 'looped';
    child.kill('SIGKILL');
  });
  const [status, signal] = (await once(child, 'close')) as [number | null, string | null];
  // Node aborts when its heap is full.
  const isKilled = signal !== null && signal !== 'SIGABRT';
  return { outcome: isKilled ? ifKilled : status === 0 ? 'passed' : 'failed', cpuMs, output };
}
