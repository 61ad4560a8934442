import { availableParallelism } from 'node:os';
import { messageOf } from '../../core/common/error-text.ts';
import { PROGRESS_LIMIT_MS } from '../../harness/workloads/workload.ts';
import { oneLine } from '../../shared/text/printable.mjs';
import { shellOption } from '../../shared/text/shell.mjs';
import { linkOfFailure } from '../../sim/module/link.ts';
import { describeSweep } from '../../sim/module/report.ts';
import { DEFAULT_SEEDS, sweepModule } from '../../sim/module/sweep.ts';
import { bundleModule } from '../common/bundle-module.ts';
import { print, printError } from '../common/print.mjs';
import { HOME } from './home/checkout.ts';
import { LAB_URL, ProgressLine } from './output.ts';
import { SimProcesses } from './sim-processes.ts';

export interface ModuleFlags {
  readonly from: number;
  readonly seeds?: number;
  readonly nodes?: number;
  readonly faults: boolean;
  readonly latency?: number;
  readonly progressLimit?: number;
  readonly trace?: boolean;
  readonly json?: boolean;
}

const STATUSES = { passed: 0, failed: 1, none: 2 };
/** Runs without faults differ little, so a few are enough for a comparison. */
const CALM_SEEDS = 10;

/** `tabraft sim --algorithm FILE`. Returns the exit status. */
export async function simulateModule(file: string, flags: ModuleFlags, signal: AbortSignal): Promise<number> {
  const { from, nodes = null, latency = null, progressLimit, faults, trace = false, json = false } = flags;
  const bundled = await bundleModule(file).catch(messageOf);
  if (typeof bundled === 'string') {
    if (json) print(JSON.stringify({ verdict: 'none', reason: bundled }));
    else printError(bundled);
    return STATUSES.none;
  }
  const progress = new ProgressLine();
  const processes = new SimProcesses();
  const report = await sweepModule({
    path: bundled.path,
    url: `data:text/javascript,${encodeURIComponent(bundled.text)}`,
    setup: {
      nodes,
      latencyMs: latency,
      hasFaults: faults,
      progressLimitMs: progressLimit === undefined ? PROGRESS_LIMIT_MS : 1000 * progressLimit,
    },
    isTraced: trace,
    from,
    seeds: flags.seeds ?? (trace ? 1 : faults ? DEFAULT_SEEDS : CALM_SEEDS),
    workers: availableParallelism(),
    startWorker: (assignment, onNews) => processes.start(assignment, onNews),
    locateHang: (assignment) => processes.locateHang(assignment),
    onProgress: (text) => progress.show(text),
    signal,
  });
  progress.clear();
  const command = report.seed === null ? null : commandFor(file, report.seed, flags);
  const link = report.failure && LAB_URL + linkOfFailure(report.failure, bundled.path);
  if (json) print(JSON.stringify({ ...report, command, link }));
  else {
    print(describeSweep(report).map(oneLine).join('\n').trimStart());
    if (command !== null) print(`To repeat it: ${command}`);
    if (report.failure !== null && !trace) print(`To see every event: ${command} --trace`);
    if (link !== null)
      print(`To step through it, start the lab with ${shellOption('--algorithm', file)} and open ${link}`);
  }
  return signal.aborted ? 130 : STATUSES[report.verdict];
}

function commandFor(
  file: string,
  seed: number,
  { nodes, faults, latency, progressLimit }: ModuleFlags,
): string {
  const options = [shellOption('--algorithm', file), `--from ${seed} --seeds 1`];
  if (nodes !== undefined) options.push(`--nodes ${nodes}`);
  if (!faults) options.push('--no-faults');
  if (latency !== undefined) options.push(`--latency ${latency}ms`);
  if (progressLimit !== undefined) options.push(`--progress-limit ${progressLimit}`);
  return HOME.command('sim', options.join(' '));
}
