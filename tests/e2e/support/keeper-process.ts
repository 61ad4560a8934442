import {
  spawn,
  type ChildProcessWithoutNullStreams,
  type SpawnOptionsWithoutStdio,
} from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import type { KeptReport } from '../../../src/rooms/keeper/room-state.ts';
import { reportedUnder, type ProcessUse } from '../../../tools/bench/processes.ts';

const PATIENCE_MS = 120_000;
const POLL_MS = 50;

/** A running `tabraft keep`. */
export class KeeperProcess {
  /** All that it has printed. */
  output = '';
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #ended: Promise<number | null>;
  readonly #unread: KeptReport[] = [];

  /** `args` are those of Node. */
  constructor(args: readonly string[], options: SpawnOptionsWithoutStdio) {
    this.#child = spawn(process.execPath, [...args, '--json'], options);
    this.#ended = new Promise((resolve) => this.#child.once('exit', resolve));
    const { stdout, stderr } = this.#child;
    for (const stream of [stdout, stderr]) stream.on('data', (chunk) => (this.output += String(chunk)));
    createInterface(stdout).on('line', (line) => this.#unread.push(JSON.parse(line) as KeptReport));
  }

  /** Returns the next report of this state for a line of the links, and drops that line's earlier ones. */
  async until(state: KeptReport['state'], line = 1): Promise<KeptReport> {
    const deadline = performance.now() + PATIENCE_MS;
    while (performance.now() < deadline && this.#child.exitCode === null) {
      const at = this.#unread.findIndex((report) => report.line === line);
      const [report] = at === -1 ? await pause(POLL_MS, []) : this.#unread.splice(at, 1);
      if (report?.state === state) return report;
    }
    throw new Error(`Line ${line} has not become ${state}:\n${this.output}`);
  }

  /** The command's own process, and its descendants. */
  processes(): Promise<ProcessUse[]> {
    if (this.#child.pid === undefined) throw new Error('The keeper has not started.');
    return reportedUnder(this.#child.pid);
  }

  /** Returns the exit code. */
  end(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.#child.kill(signal);
    return this.#ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end();
  }
}
