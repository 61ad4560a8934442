import type { MemberId } from '../../core/common/ids.ts';
import type { Recording } from '../../instruments/trace/recording/recording.ts';
import { MemoryTrace } from '../../instruments/trace/log/store.ts';
import { Tracer } from '../../instruments/trace/log/tracer.ts';
import type { Process } from './scheduler.ts';

/** The limit for recordings. No simulation reaches it. */
export const MAX_RECORDED_BYTES = 1_073_741_824;
/** The date at simulated time zero. Traces need real-looking timestamps, because their readers expect dates. */
const EPOCH_MS = Date.UTC(2026, 0, 1);

/** The time in milliseconds since the epoch, as a simulated process sees it. */
export function dateOf(process: Pick<Process, 'now'>): number {
  return EPOCH_MS + process.now();
}

/** One run of one node. */
interface Run {
  readonly process: Process;
  readonly tracer: Tracer;
  readonly store: MemoryTrace;
  recording: Recording | null;
}

/** Collects the traces of all simulated nodes. The nodes record them with the same code as in a tab. */
export class SimTraces {
  readonly #runs = new Map<MemberId, Run[]>();

  constructor(private readonly nameOf: (id: MemberId) => string) {}

  /** Starts the trace of a new run of `node`, after its earlier runs. */
  start(process: Process, node: MemberId): Tracer {
    const runs = this.#runs.get(node) ?? [];
    this.#runs.set(node, runs);
    const store = new MemoryTrace(MAX_RECORDED_BYTES, runs.at(-1)?.store ?? null);
    const tracer = new Tracer(node, store, {
      now: () => dateOf(process),
      after: (delayMs, callback) => process.after(delayMs, callback),
      onFailure: (reason) => {
        throw new Error(reason);
      },
    });
    tracer.name = this.nameOf(node);
    runs.push({ process, tracer, store, recording: null });
    return tracer;
  }

  /** Adds the recorded inputs of the newest run of `node`. */
  add(node: MemberId, recording: Recording | null): void {
    const run = this.#runs.get(node)?.at(-1);
    if (run !== undefined) run.recording = recording;
  }

  /** The files that real nodes would leave: the events of each node, and the inputs of each run. */
  files(): { readonly name: string; readonly text: string }[] {
    const files: { name: string; text: string }[] = [];
    for (const runs of this.#runs.values())
      for (const [at, { process, tracer, store, recording }] of runs.entries()) {
        // Flush only live nodes, because a killed node loses its unstored events.
        if (process.isAlive) tracer.log.flush();
        const name = tracer.name ?? tracer.node;
        files.push({ name: `${name}-${at + 1}.recording.jsonl`, text: recording?.export(name) ?? '' });
        if (at === runs.length - 1) files.push({ name: `${name}.trace.jsonl`, text: store.text() });
      }
    return files;
  }
}
