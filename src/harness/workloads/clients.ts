import { sleep, type Clock } from '../../shared/base/clock.ts';
import { METHODS } from './all.ts';
import type { Call, Finding, Generator, InvokeResult, Operation, Workload } from './workload.ts';

/** The first wait for a call before another is made alongside it, and before repeating one that did not succeed. */
const PATIENCE_MS = 1000;
const RETRY_MS = 20;
/** Waits grow by these factors. The second is small, because it limits the precision of the time to agreement. */
const BACKOFF = 1.25;
const ROUND_BACKOFF = 1.08;
const MAX_LISTED = 20;

export interface ClientsDeps {
  readonly clock: Pick<Clock, 'after' | 'now'>;
  readonly members: readonly string[];
  readonly progressLimitMs: number;
  invoke(member: string, call: Call): Promise<InvokeResult>;
  /** Called when an operation begins, and again when it ends. */
  onOperation?(operation: Operation): void;
}

/** A member has not answered within the progress limit. */
class Stalled extends Error {
  constructor(readonly last: Operation) {
    super('stalled');
  }
}

/** Makes a workload's calls, records their history, and checks progress. */
export class Clients {
  readonly history: Operation[] = [];
  /** How long the members took to agree, from the start of the final reads. Null until they have. */
  agreementMs: number | null = null;
  #position = 0;

  constructor(private readonly deps: ClientsDeps) {}

  call(member: string, call: Call): Promise<Operation> {
    return this.#begin(member, call).ended;
  }

  #begin(member: string, call: Call): { operation: Operation; ended: Promise<Operation> } {
    const { deps } = this;
    const operation: Operation = {
      f: call.f,
      args: call.args,
      member,
      outcome: 'unknown',
      result: 'It has not answered.',
      call: (this.#position += 1),
      return: Infinity,
      callMs: deps.clock.now(),
      returnMs: null,
    };
    this.history.push(operation);
    deps.onOperation?.(operation);
    const ended = deps.invoke(member, call).then((result) => {
      operation.outcome = result.outcome;
      operation.result = result.outcome === 'ok' ? result.result : result.reason;
      operation.returnMs = deps.clock.now();
      if (result.outcome !== 'unknown') operation.return = this.#position += 1;
      deps.onOperation?.(operation);
      return operation;
    });
    return { operation, ended };
  }

  /** Requires a successful call of each kind at every member. `situation` completes the sentence of the finding. */
  expectAnswers(
    generate: Generator,
    kinds: readonly ('read' | 'write')[],
    situation: string,
  ): Promise<Finding | null> {
    return this.#expectProgress(situation, async () => {
      for (const kind of kinds)
        await Promise.all(
          this.deps.members.map((member) => this.#insist(member, () => generate(kind, this.history))),
        );
      return null;
    });
  }

  /** Call this first if the module's storage may hold earlier calls. A finding means that the run cannot be judged. */
  async begin({ initialRead }: Workload): Promise<Finding | null> {
    if (initialRead === undefined) return null;
    let reads: Operation[] = [];
    const situation = 'before the run began';
    const lack = await this.#expectProgress(situation, () =>
      this.#repeat(async () => {
        reads = await Promise.all(
          this.deps.members.map((member) => this.#insist(member, () => initialRead.call)),
        );
        if (!initialRead.mustAgree || reads.every(({ result }) => result === reads[0]?.result)) return null;
        const text = `The members disagreed for ${this.#limit} ${situation}.`;
        return { property: 'agreement', text, operations: reads };
      }),
    );
    if (lack !== null) return { ...lack, isUndecided: true };
    // The other reads are dropped, because a slow one may yet see the run's writes.
    this.history.splice(0, Infinity, ...reads.map((read): Operation => ({ ...read, isInitial: true })));
    return null;
  }

  /** Call this once all faults have ended. Makes the final reads, and then requires a write at every member. */
  async finish(workload: Workload, generate: Generator): Promise<Finding | null> {
    const situation = 'although all faults had ended';
    const lack = await this.#expectProgress(situation, () => this.#untilAgreed(workload));
    return lack ?? this.expectAnswers(generate, ['write'], situation);
  }

  async #untilAgreed(workload: Workload): Promise<Finding | null> {
    const lack = await this.#repeat(async (elapsedMs) => {
      const found = await workload.readFinally(this.history, this.deps.members, (member, call) =>
        this.#insist(member, () => call),
      );
      if (found === null) this.agreementMs = elapsedMs;
      return found;
    });
    return lack && { ...lack, text: `${lack.text} The faults had ended ${this.#limit} earlier.` };
  }

  /** Repeats a round of reads until it finds nothing, or the progress limit has passed. */
  async #repeat(round: (elapsedMs: number) => Promise<Finding | null>): Promise<Finding | null> {
    const { clock, progressLimitMs } = this.deps;
    const startMs = clock.now();
    for (let waitMs = RETRY_MS; ; waitMs *= ROUND_BACKOFF) {
      const elapsedMs = clock.now() - startMs;
      const lack = await round(elapsedMs);
      if (lack === null || elapsedMs >= progressLimitMs) return lack;
      await sleep(clock, Math.min(waitMs, progressLimitMs - elapsedMs));
    }
  }

  get #limit(): string {
    return `${this.deps.progressLimitMs / 1000} s (--progress-limit)`;
  }

  async #expectProgress(situation: string, work: () => Promise<Finding | null>): Promise<Finding | null> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof Stalled)) throw error;
      const { member, f } = error.last;
      const text = `No ${f} succeeded at ${member} within ${this.#limit}, ${situation}.`;
      return { property: 'progress', text, operations: [error.last] };
    }
  }

  /** Makes calls until one succeeds. A slow call still counts if it ends after the next has begun. */
  #insist(member: string, next: () => Call): Promise<Operation> {
    const { clock, progressLimitMs } = this.deps;
    return new Promise((resolve, reject) => {
      let last: Operation;
      let isOver = false;
      let cancelRetry: () => void;
      const end = (): void => {
        isOver = true;
        cancelRetry();
        cancelLimit();
      };
      const attempt = (growth: number): void => {
        const again = (waitMs: number): (() => void) =>
          clock.after(waitMs * growth, () => attempt(growth * BACKOFF));
        const { operation, ended } = this.#begin(member, next());
        last = operation;
        cancelRetry = again(PATIENCE_MS);
        ended.then(({ outcome }) => {
          if (outcome === 'ok') {
            end();
            resolve(operation);
          } else if (operation === last && !isOver) {
            cancelRetry();
            cancelRetry = again(RETRY_MS);
          }
        }, reject);
      };
      const cancelLimit = clock.after(progressLimitMs, () => {
        end();
        reject(new Stalled(last));
      });
      attempt(1);
    });
  }
}

/** One line of evidence, such as `1200 to 1260 ms  B: get("x") returned "1"`. */
export function describeOperation({ member, f, args, outcome, result, callMs, returnMs }: Operation): string {
  const period = `${Math.floor(callMs)} to ${outcome === 'unknown' ? '?' : Math.floor(returnMs ?? 0)} ms`;
  return `${period.padEnd(20)} ${member}: ${describeCall({ f, args })} ${describeOutcome({ f, outcome, result })}`;
}

export function describeCall({ f, args }: Call): string {
  return `${f}(${args.map((arg) => JSON.stringify(arg)).join(', ')})`;
}

export function describeOutcome({ f, outcome, result }: Pick<Operation, 'f' | 'outcome' | 'result'>): string {
  const hasResult = Object.values(METHODS).some((methods) => methods[f]?.result !== undefined);
  if (outcome === 'ok') return hasResult ? `returned ${JSON.stringify(result)}` : 'succeeded';
  return `${outcome === 'failed' ? 'failed' : 'is unknown'}: ${String(result)}`;
}

/** The end of a list that may be too long to read. */
export function lastOf(lines: readonly string[]): readonly string[] {
  const omitted = lines.length - MAX_LISTED;
  return omitted > 0 ? [`(${omitted} earlier ones)`, ...lines.slice(omitted)] : lines;
}
