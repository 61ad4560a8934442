import { messageOf } from '../../../../core/common/error-text.ts';
import { batched } from '../../../../shared/base/batched.ts';
import { STORAGE_KEYS } from '../../../../shared/base/storage-keys.ts';
import type { Platform } from '../../../../tab/index.ts';
import { describeRules } from '../../../notices/fault-notices.ts';
import type { LabHandle } from '../../tabs/lab-handle.ts';
import {
  entriesOf,
  isAnswer,
  type Call,
  type CallResult,
  type Entry,
  type EntryBody,
  type RecordCall,
  type TabState,
} from './entries.ts';
import type { Journal } from './journal.ts';
import { OpenWrites, scopesOf } from './open-writes.ts';

export interface RecorderDeps {
  readonly journal: Journal;
  readonly platform: Pick<Platform, 'browserStorage' | 'clock' | 'createSecret'>;
  clusterId(): string;
  /** This tab's member, or null if none has been started yet. */
  member(): LabHandle | null;
  onChange(listener: () => void): () => void;
}

/** Appends this page's calls and faults to the journal while a check is running. */
export class CallRecorder {
  readonly page: string;
  readonly openWrites: OpenWrites;
  /** The check that this page records for. */
  #check: string | null = null;
  /** Calls wait for this until the page knows whether it has opened during a check. */
  #entering: Promise<void> | null;
  #following: Promise<void>;
  #lastState = '';
  /** Resolves once the states that this page has noted in the running check are stored. Rejects if one was lost. */
  #statesStored: Promise<void> = Promise.resolve();
  #lastCall = 0;
  #isClosed = false;
  readonly #storeCall = batched<Entry>((calls) => this.#store(calls));
  readonly #storeResult = batched<Entry>((results) => this.#storeResults(results));

  constructor(readonly deps: RecorderDeps) {
    this.page = deps.platform.createSecret();
    this.openWrites = new OpenWrites(deps.platform, () => this.#owner());
    // Enter before reading the journal. Either `start` then waits for this page, or this page finds the check.
    this.#following = deps.journal.enter(this.page, () => void this.follow());
    this.#entering = this.follow().finally(() => (this.#entering = null));
    deps.onChange(() => {
      this.openWrites.onChange();
      this.#noteState();
    });
    addEventListener('pagehide', () => this.#onPageHide());
  }

  /** Starts or stops recording, as the journal says. */
  follow(): Promise<void> {
    this.#following = this.#following
      .then(async () => {
        const check = await this.deps.journal.current();
        if (check === this.#check) return;
        this.#check = check;
        this.#lastState = '';
        this.#statesStored = Promise.resolve();
        this.#noteState();
        if (check !== null) await this.append(check, { kind: 'joined', openWrites: this.openWrites.scopes });
      })
      .catch((error: unknown) => this.#onLost(error));
    return this.#following;
  }

  readonly record: RecordCall = (call, run) => {
    if (this.#entering === null && this.#check === null) return this.#run(call, run);
    // Copy the call, because the caller may change its arguments while the call waits for the journal.
    return this.#record(structuredClone(call), run);
  };

  /** Runs a write that the history cannot express. A running check then has no verdict. */
  unrecorded<R extends object>(scopes: readonly string[], write: () => Promise<R>): Promise<R> {
    if (this.#entering !== null) return this.#entering.then(() => this.unrecorded(scopes, write));
    const run = (): Promise<R> => this.openWrites.track(scopes, write);
    return this.#check === null ? run() : this.append(this.#check, { kind: 'unrecorded-write' }).then(run);
  }

  #run<C extends Call, R extends CallResult>(call: C, run: (call: C) => Promise<R>): Promise<R> {
    return call.f === 'write' ? this.openWrites.track(scopesOf(call), () => run(call)) : run(call);
  }

  async #record<C extends Call, R extends CallResult>(call: C, run: (call: C) => Promise<R>): Promise<R> {
    await this.#entering;
    const check = this.#check;
    if (check === null) return this.#run(call, run);
    this.#lastCall += 1;
    const id = this.#lastCall;
    await this.#storeCall(this.#entryOf(check, { kind: 'call', id, call }));
    // The write must be part of any check that has begun in the meantime.
    if (this.#check !== check) return this.#record(call, run);
    let result: R | null = null;
    try {
      return (result = await this.#run(call, run));
    } finally {
      await this.#storeResult(this.#entryOf(check, { kind: 'result', id, result }));
    }
  }

  async #storeResults(results: readonly Entry[]): Promise<void> {
    // An answer may depend on a new member or instance, so the journal must show those first.
    if (entriesOf(results, 'result').some(({ result }) => isAnswer(result))) await this.refresh();
    // Leave the calls open if a state is missing, because a crash can undo the report of that in `labCheckError`.
    await this.#statesStored;
    await this.#store(results);
  }

  /** Records the node's current state, which may be newer than its last report. */
  async refresh(): Promise<void> {
    await this.deps.member()?.refresh();
    this.#noteState();
  }

  append(check: string, body: EntryBody): Promise<void> {
    return this.#store([this.#entryOf(check, body)]);
  }

  #entryOf(check: string, body: EntryBody): Entry {
    return { ...body, check, page: this.page, atMs: Date.now() };
  }

  /** Throws if the entries cannot be stored, so that a caller never acts on a result that the history lacks. */
  async #store(entries: readonly Entry[]): Promise<void> {
    try {
      await this.deps.journal.append(entries);
    } catch (cause) {
      this.#onLost(cause);
      const problem = `The running check cannot store its history (${nameOf(cause)}).`;
      throw new Error(`${problem} End it with check.finish(), and free some disk space.`, { cause });
    }
  }

  #onLost(error: unknown): void {
    this.deps.platform.browserStorage.setItem(STORAGE_KEYS.labCheckError.key(), nameOf(error));
  }

  #noteState(): void {
    if (this.#check === null) return;
    const state = this.#state();
    const text = JSON.stringify(state);
    if (text === this.#lastState) return;
    this.#lastState = text;
    const lastIndex = this.deps.member()?.status?.lastIndex ?? 0;
    const stored = this.append(this.#check, { kind: 'state', state, lastIndex });
    this.#statesStored = Promise.all([this.#statesStored, stored]).then(() => undefined);
    // `append` has reported the error to `finish`.
    this.#statesStored.catch(() => undefined);
  }

  #owner(): Pick<TabState, 'clusterId' | 'memberId'> {
    const member = this.deps.member();
    return {
      clusterId: this.deps.clusterId(),
      memberId: member?.isTakenOver === false ? member.memberId : null,
    };
  }

  #state(): TabState {
    const member = this.deps.member();
    const status = member?.isTakenOver === false ? member.status : null;
    return {
      ...this.#owner(),
      name: status?.name ?? null,
      node: this.#isClosed ? 'closed' : nodeStateOf(member),
      members: status?.members.map(({ id, name }) => ({ id, name })) ?? [],
      isFull: status?.isFull ?? false,
      instance: status?.detail.custom?.instance ?? null,
      faults: this.#isClosed ? [] : describeRules(member?.rules() ?? []),
    };
  }

  #onPageHide(): void {
    this.#isClosed = true;
    this.openWrites.onPageHide();
    this.#noteState();
  }
}

function nodeStateOf(member: LabHandle | null): TabState['node'] {
  if (member?.hasCrashed === true) return 'crashed';
  if (member?.stoppedReason !== null || member.status === null) return 'down';
  return member.status.paused ? 'paused' : 'running';
}

/** Chromium's `QuotaExceededError` has no message. */
const nameOf = (error: unknown): string => (error instanceof DOMException ? error.name : messageOf(error));
