import { hasLog, type RegisterAlgorithm } from '../cluster/algorithms.ts';
import type { Consistency, Failure, ReadResult, WriteResult } from '../../shared/base/results.ts';
import type { Algorithm, LabInstruction } from '../cluster/api.ts';
import type { HistoryEvent } from '../../instruments/check/history/history.ts';
import { nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import { sleep, systemClock } from '../../shared/base/clock.ts';
import { ClientSession } from '../../core/session/client.ts';
import type { ClusterPort } from '../cluster/cluster-port.ts';
import { endpointOf, type Endpoint } from '../cluster/endpoint.ts';
import { digestOf, type OpenWrite, type Try } from './open-write.ts';
import { Recorder, type RecordedRequest } from '../../instruments/check/history/recorder.ts';

/** A client's timeouts and retry policy. */
export interface RetryPolicy {
  /** The timeout of one attempt at one member. */
  readonly attemptMs: number;
  /** The timeout of the whole operation. The client still waits for an attempt in progress. */
  readonly totalMs: number;
  /** The initial and maximum delays for exponential backoff. */
  readonly backoffMs: readonly [number, number];
  /**
   * For a user's module, whose speed is unknown. An attempt that times out doubles `attemptMs`, and a write with an
   * unknown outcome is made again, as a new operation of the history.
   */
  readonly insists?: true;
}

export const DEFAULT_RETRY_POLICY: RetryPolicy = { attemptMs: 2000, totalMs: 30_000, backoffMs: [20, 500] };

export interface TestClientParts {
  /** The client's process name in the history. */
  readonly name: string;
  readonly algorithm: Algorithm;
  readonly port: ClusterPort;
  readonly random: Random;
  /** The members that the client may use. It picks one per attempt, and avoids those that failed recently. */
  members(): readonly string[];
  /** The history in which the client records its operations. */
  readonly history: HistoryEvent[];
  /** Collects the recorded writes whose outcome is unknown. */
  readonly openWrites?: OpenWrite[];
  readonly signal: AbortSignal;
  readonly retryPolicy?: Partial<RetryPolicy>;
}

/** How long the client avoids a member after a failed attempt, if others are available. */
const AVOIDED_MS = 1000;
/** Errors that a retry cannot fix. */
const FINAL_CODES: readonly string[] = ['assertion', 'invalid', 'too-large', 'session-expired', 'unreadable'];
const NOBODY: Failure = { outcome: 'failed', code: 'unreachable', reason: 'No member is available.' };

/** The attempts made so far for one write. */
interface Attempts {
  readonly tries: Try[];
  digest: (() => number) | null;
  /** Ends the write as unknown, and records another. */
  again(): void;
}

type Attempt<R> = (endpoint: Endpoint, timeoutMs: number) => Promise<R | Failure>;

/**
 * A client of any algorithm. It does one operation after the other, and retries at another member if that is
 * safe. Its outcomes mean the same as those of `window.tabraft` (docs/lab-api.md).
 */
export class TestClient {
  /** Counts all finished operations. `completed` counts the successful ones. */
  ended = 0;
  completed = 0;
  /** Whether a write was made twice, so that the first may still take effect. */
  hasRepeated = false;
  #retryPolicy: RetryPolicy;
  readonly #recorder: Recorder;
  #session: ClientSession | null = null;
  readonly #avoidedUntil = new Map<string, number>();

  constructor(private readonly parts: TestClientParts) {
    this.#retryPolicy = { ...DEFAULT_RETRY_POLICY, ...parts.retryPolicy };
    const { name, history } = parts;
    this.#recorder = new Recorder(name, history, () => performance.now());
  }

  setAttemptTimeout(attemptMs: number): void {
    this.#retryPolicy = { ...this.#retryPolicy, attemptMs };
  }

  /** Opens the Raft session ahead of the first write, using the default timeouts. Returns false on failure. */
  async connect(): Promise<boolean> {
    this.#session ??= await this.#openSession(DEFAULT_RETRY_POLICY);
    return this.#session !== null;
  }

  async get(key: string, consistency: Consistency = 'linearizable'): Promise<ReadResult> {
    const { algorithm } = this.parts;
    // A local read may be stale, so it is excluded from the history.
    const recorder = consistency === 'local' ? null : this.#recorder;
    const asked: RecordedRequest = { f: 'get', key, value: null };
    recorder?.record('invoke', asked);
    const result = await this.#try<ReadResult>(true, (endpoint, timeoutMs) =>
      hasLog(algorithm)
        ? endpoint[algorithm].get(key, { timeoutMs, consistency })
        : endpoint[algorithm].get(key, { timeoutMs }),
    );
    if (result.outcome === 'ok') recorder?.record('ok', asked, { value: result.value });
    else recorder?.fail(asked, result.outcome);
    return this.#ended(result);
  }

  async put(key: string, value: string | null): Promise<WriteResult> {
    const { algorithm } = this.parts;
    return this.#write({ f: 'put', key, value }, async (attempts) =>
      hasLog(algorithm)
        ? this.#transact([{ op: 'SET', key, val: value }], attempts)
        : this.#writeRegister(algorithm, key, value, attempts),
    );
  }

  /** Compare-and-swap, for Raft or a user's module. Fails with the code `assertion` if the key's value is not `expected`. */
  async cas(key: string, expected: string | null, value: string | null): Promise<WriteResult> {
    const instructions: LabInstruction[] = [
      { op: 'ASSERT', key, val: expected },
      { op: 'SET', key, val: value },
    ];
    const swap: Attempt<WriteResult> = ({ custom }, timeoutMs) =>
      custom.cas(key, expected, value, { timeoutMs });
    return this.#write({ f: 'cas', key, value: [expected, value] }, async (attempts) =>
      hasLog(this.parts.algorithm)
        ? this.#transact(instructions, attempts)
        : this.#try(false, swap, attempts),
    );
  }

  /** Like `cas`, but puts several keys in one transaction if `key` has the value `expected`. */
  async putIf(
    key: string,
    expected: string | null,
    puts: readonly { put: string; value: string }[],
  ): Promise<WriteResult> {
    const value = { if: [{ key, value: expected }], then: puts, else: [] };
    const sets = puts.map((one): LabInstruction => ({ op: 'SET', key: one.put, val: one.value }));
    return this.#write({ f: 'transact', key: '', value }, async (attempts) =>
      this.#transact([{ op: 'ASSERT', key, val: expected }, ...sets], attempts),
    );
  }

  /** Records the write in the history. If its outcome is unknown, also records its attempts. */
  async #write(
    asked: RecordedRequest,
    run: (attempts: Attempts) => Promise<WriteResult>,
  ): Promise<WriteResult> {
    const recorder = this.#recorder;
    let call = recorder.record('invoke', asked);
    const leaveOpen = (): void => {
      recorder.fail(asked, 'unknown');
      const { tries, digest } = attempts;
      this.parts.openWrites?.push({ call, tries: tries.splice(0), digest: digest?.() ?? null });
    };
    const again = (): void => {
      this.hasRepeated = true;
      leaveOpen();
      call = recorder.record('invoke', asked);
    };
    const attempts: Attempts = { tries: [], digest: null, again };
    const result = await run(attempts);
    const isOther = result.outcome === 'failed' && result.code === 'assertion';
    if (isOther) recorder.record('ok', asked, { applied: false });
    else if (result.outcome === 'ok') recorder.record('ok', asked);
    else if (result.outcome === 'unknown') leaveOpen();
    else recorder.fail(asked, result.outcome);
    return this.#ended(result);
  }

  /** Runs a transaction, for Raft only. It is not recorded. */
  async transact(instructions: readonly LabInstruction[]): Promise<WriteResult> {
    return this.#ended(await this.#transact(instructions));
  }

  /** Runs in this client's session, so the write is applied once however often it is tried. */
  async #transact(instructions: readonly LabInstruction[], attempts?: Attempts): Promise<WriteResult> {
    this.#session ??= await this.#openSession();
    const session = this.#session;
    if (session === null)
      return {
        outcome: 'failed',
        code: 'no-leader',
        reason: 'No session could be opened, so the operation was not sent.',
      };
    const place = session.begin();
    if (attempts !== undefined) attempts.digest = () => digestOf(place, instructions);
    const result = await this.#try<WriteResult>(
      true,
      ({ raft }, timeoutMs) => raft.transact([...instructions], { timeoutMs, session: place }),
      attempts,
    );
    session.end(place);
    // The session and its deduplication state have expired. The next write opens a new one.
    if (result.outcome === 'unknown' && result.code === 'session-expired') this.#session = null;
    return result;
  }

  async #openSession(retryPolicy = this.#retryPolicy): Promise<ClientSession | null> {
    const result = await this.#try(
      true,
      ({ raft }, timeoutMs) => raft.openSession({ timeoutMs }),
      undefined,
      retryPolicy,
    );
    return result.outcome === 'ok' ? new ClientSession(result.session) : null;
  }

  /**
   * Writes an ABD register, retrying only attempts that definitely failed. ABD has no sessions to deduplicate retries,
   * so a repeated write would get a later tag and could overwrite another client's intervening write.
   */
  async #writeRegister(
    algorithm: RegisterAlgorithm,
    key: string,
    value: string | null,
    attempts: Attempts,
  ): Promise<WriteResult> {
    return this.#try<WriteResult>(
      false,
      (endpoint, timeoutMs) => endpoint[algorithm].put(key, value, { timeoutMs }),
      attempts,
    );
  }

  /** `isRepeatable` allows a retry after an unknown outcome. Every attempt is appended to `attempts`. */
  async #try<R extends { outcome: string }>(
    isRepeatable: boolean,
    ask: Attempt<R>,
    attempts?: Attempts,
    { attemptMs, totalMs, backoffMs, insists } = this.#retryPolicy,
  ): Promise<Exclude<R, Failure> | Failure> {
    const { port, random, signal } = this.parts;
    const [firstPauseMs, longestPauseMs] = backoffMs;
    const deadline = performance.now() + totalMs;
    let pauseMs = firstPauseMs;
    let timeoutMs = attemptMs;
    let isUncertain = false;
    for (;;) {
      const member = this.#choose();
      const from = performance.now();
      const result = member === null ? NOBODY : await ask(endpointOf(port, member), timeoutMs);
      if (member !== null) attempts?.tries.push({ member, from, to: performance.now() });
      if (isOk<R>(result)) return result;
      const failure = result as Failure;
      isUncertain ||= failure.outcome === 'unknown';
      const isOver =
        FINAL_CODES.includes(failure.code) ||
        (isUncertain && !isRepeatable && insists !== true) ||
        signal.aborted ||
        performance.now() + pauseMs >= deadline;
      if (isOver) {
        // If an earlier attempt may have succeeded, report `unknown` instead of `failed`. An assertion failure is the
        // exception: the session returns the same result for every attempt, so none of them succeeded.
        const isDoubtful = isUncertain && failure.outcome === 'failed' && failure.code !== 'assertion';
        if (!isDoubtful) return failure;
        return {
          ...failure,
          outcome: 'unknown',
          reason: `${failure.reason} (This was the last attempt. The outcome of an earlier attempt is unknown.)`,
        };
      }
      if (insists === true && failure.code === 'timed-out') timeoutMs *= 2;
      if (insists === true && failure.outcome === 'unknown') attempts?.again();
      if (member !== null) this.#avoidedUntil.set(member, performance.now() + AVOIDED_MS);
      await sleep(systemClock, pauseMs * (0.5 + nextFraction(random) / 2));
      pauseMs = Math.min(2 * pauseMs, longestPauseMs);
    }
  }

  #choose(): string | null {
    const members = this.parts.members();
    const now = performance.now();
    const until = (name: string): number => {
      const time = this.#avoidedUntil.get(name) ?? 0;
      return time > now ? time : 0;
    };
    const soonest = Math.min(...members.map(until));
    const choices = members.filter((name) => until(name) === soonest);
    return choices[nextInteger(this.parts.random, 0, choices.length - 1)] ?? null;
  }

  #ended<T extends { outcome: string; code?: string }>(result: T): T {
    this.ended += 1;
    // A compare-and-swap whose comparison failed still counts as completed.
    if (result.outcome === 'ok' || result.code === 'assertion') this.completed += 1;
    return result;
  }
}

function isOk<R extends { outcome: string }>(result: R | Failure): result is Exclude<R, Failure> {
  return result.outcome === 'ok';
}
