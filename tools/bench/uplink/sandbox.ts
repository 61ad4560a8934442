import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import type { HandOverResult } from './hand-over.ts';
import type { Route } from './network.ts';
import type { TransferResult } from './transfer.ts';
import type { Workload } from './workloads.ts';

/** An empty network, and a process tree that ends as a whole. */
const ISOLATION = ['--net', '--pid', '--mount-proc', '--kill-child'];

const REQUIREMENTS = {
  'Linux, util-linux, and root with permission to create namespaces': ['nsenter', '--version'],
  'ip (apt install iproute2)': ['ip', 'link'],
  'access to /dev/net/tun': ['ip', 'tuntap', 'add', 'mode', 'tun'],
  'socat (apt install socat)': ['socat', '-V'],
};

interface RunOptions {
  /** The folder with the library's sources. */
  readonly root?: string;
  readonly signal?: AbortSignal;
}

export interface Job {
  readonly kind: 'transfer' | 'hand-over';
  readonly workload: Workload;
  readonly route: Route;
  readonly pageDirectory: string;
  readonly browserPath: string;
}

/** Says why this machine cannot shape packets, or returns null if it can. */
export function findMissing(): string | null {
  for (const [requirement, probe] of Object.entries(REQUIREMENTS))
    if (spawnSync('unshare', [...ISOLATION, ...probe]).status !== 0)
      return `Shaping packets needs ${requirement}.`;
  return null;
}

export function runTransfer(
  workload: Workload,
  route: Route,
  options: RunOptions = {},
): Promise<TransferResult> {
  return runJob({ kind: 'transfer', workload, route }, options) as Promise<TransferResult>;
}

export function runHandOver(workload: Workload): Promise<HandOverResult> {
  return runJob({ kind: 'hand-over', workload, route: 'direct' }, {}) as Promise<HandOverResult>;
}

/** Runs a job in namespaces that have no connection to the machine's network. */
async function runJob(
  { kind, workload, route }: Pick<Job, 'kind' | 'workload' | 'route'>,
  { root = ROOT, signal }: RunOptions,
): Promise<unknown> {
  // `--help` and `--results` should not load the bundler or Playwright.
  const { buildPage } = await import('../build.ts');
  const { findHeadlessShell, findOrInstallBrowser } = await import('../../../scripts/browser.mjs');
  const browserPath = findHeadlessShell() ?? findOrInstallBrowser();
  const scratch = await mkdtemp(join(tmpdir(), 'tabraft-uplink-'));
  try {
    const job: Job = { kind, workload, route, pageDirectory: join(scratch, 'page'), browserPath };
    await buildPage(root, 'uplink', job.pageDirectory);
    const command = [
      process.execPath,
      '--import',
      'tsx',
      'tools/bench/uplink/process.ts',
      JSON.stringify(job),
    ];
    const env = { ...process.env, TMPDIR: scratch };
    // unshare ignores SIGTERM while it waits for its child.
    const child = spawn('unshare', [...ISOLATION, ...command], {
      cwd: ROOT,
      env,
      signal,
      killSignal: 'SIGKILL',
    });
    const [output, errors] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    if (child.exitCode !== 0) throw new Error(`${workload.name}, ${route}: ${errors.trim()}`);
    return JSON.parse(output) as unknown;
  } finally {
    await rm(scratch, { recursive: true, force: true, maxRetries: 5 });
  }
}
