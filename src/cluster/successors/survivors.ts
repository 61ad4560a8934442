import { MAX_SNAPSHOT_BYTES } from '../../core/raft/log-entry.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import { fromBase64Url, toBase64Url } from '../../base/base64url.ts';
import type { Clock } from '../../base/clock.ts';
import { ClusterError, invalid } from '../api/cluster-error.ts';
import type { PageMesh } from '../supervisor/platform.ts';
import {
  COPY_CHUNK_BYTES,
  tell,
  tellAll,
  type DepartureMessage,
  type MessageOf,
} from '../supervisor/departure-messages.ts';
import type { NodeHandle } from '../supervisor/node-handle.ts';
import { whyNotStartAnew } from '../supervisor/phase.ts';
import { compareLogs, logEndOf, type LogEnd } from '../supervisor/votes.ts';
import type { Lineage, Successor } from './lineage.ts';

/** The majority must have been missing for this long, because this tab or a voter may only be reloading. */
const MISSING_MS = 5000;
/** How long to wait, at most, for connections that are being set up and for stand-ins. */
const SEARCH_MS = 20_000;
const SEARCH_POLL_MS = 250;
/** A join must not miss a copy of its browser, so it waits longer for them. */
const OWN_COPIES_MS = 120_000;
/** A tab that does not respond to a survey within this time is left out. */
const SURVEY_MS = 3000;
/** How long to wait for the successor that another tab is founding, before asking again. */
const FOUNDER_MS = 20_000;
/** The first chunk of a large state takes a while to copy. */
const PART_MS = 30_000;
/** A message that returns to a tab within this time is an echo. */
const ECHO_MS = 10_000;

const NO_RESPONSE = 'The tab with the newest data does not answer. Try again.';

interface SurvivorsDeps {
  readonly clock: Clock;
  readonly mesh: PageMesh;
  readonly run: Pick<NodeHandle, 'status' | 'signaling' | 'isRunning' | 'refresh' | 'bootstrapState'> & {
    readonly lineage: Lineage;
    until(holds: () => boolean, timeoutMs: number): Promise<boolean>;
  };
}

type SurvivorResponse = readonly [page: string, answer: MessageOf<'survivor'>];

/**
 * Lets the remaining tabs of a cluster agree on one successor, which starts with the newest copy (docs/decisions/0030).
 */
export class Survivors {
  /** When this tab last reached a majority, or else when it started. */
  #majorityAt: number;
  #stage: 'idle' | 'asking' | 'founding' = 'idle';
  /** Another tab may be founding the successor until this time. */
  #foundingElsewhereUntil = 0;
  /** What this tab last announced about a fork. */
  #toldFork: boolean | null = null;
  /** When this tab forwarded each recent message. */
  readonly #passedOn = new Map<string, number>();
  readonly #responses = new Map<string, MessageOf<'survivor'>>();
  #part: { readonly page: string; readonly message: MessageOf<'copy-part'> } | null = null;
  /** The copy that another tab is fetching. */
  #offered: { readonly page: string; readonly state: BootstrapState | null } | null = null;

  constructor(private readonly deps: SurvivorsDeps) {
    this.#majorityAt = this.#now;
  }

  get #now(): number {
    return this.deps.clock.now();
  }

  onChange(): void {
    const { run, mesh } = this.deps;
    if (run.status?.hasQuorum === true) run.lineage.onQuorum();
    if (this.#offered !== null && !mesh.connectedPages().includes(this.#offered.page)) this.#offered = null;
    if (run.status !== null && whyNotStartAnew(run.status) !== null)
      this.#majorityAt = Number.POSITIVE_INFINITY;
    else this.#majorityAt = Math.min(this.#majorityAt, this.#now);
  }

  onGreeted(page: string): void {
    const { successor } = this.deps.run.lineage;
    if (successor !== null) tell(this.deps.mesh, page, { type: 'successor', ...successor, isLive: false });
  }

  onMessage(page: string, message: Exclude<DepartureMessage, { type: 'presence' | 'goodbye' }>): void {
    switch (message.type) {
      case 'survey':
        void this.#respond(page);
        return;
      case 'survivor':
        this.#responses.set(page, message);
        return;
      case 'copy-request':
        void this.#offer(page, message.offset);
        return;
      case 'copy-part':
        this.#part = { page, message };
        return;
      case 'successor':
        this.#onSuccessor(message);
        return;
      case 'fork':
        this.setForked(!message.isOver, message.twin);
    }
  }

  /**
   * Records that another cluster with the same history has a quorum, or no longer has. Other tabs are told of a change.
   */
  setForked(isForked: boolean, twin: string | null = null): void {
    const { run } = this.deps;
    const isNews = isForked !== this.#toldFork || (twin !== null && twin !== run.lineage.fork?.secret);
    this.#toldFork = isForked;
    run.lineage.setForked(isForked);
    if (twin !== null) run.lineage.setTwin(twin);
    if (isNews) this.#passOn({ type: 'fork', isOver: !isForked, twin });
  }

  /** A successor that has a quorum now replaces one that other tabs have only reported. */
  #onSuccessor({ secret, base, isLive }: MessageOf<'successor'>): void {
    const { run } = this.deps;
    const { successor, fork } = run.lineage;
    if (secret === fork?.secret) {
      if (isLive) run.lineage.setForked(true);
    } else if (successor === null || (isLive && secret !== successor.secret)) {
      run.lineage.setSuccessor({ secret, base });
      this.#passOn({ type: 'successor', secret, base, isLive: false });
    }
  }

  /** Two messages that replace each other would circle among the tabs for ever, so a tab forwards no echo. */
  #passOn(message: MessageOf<'successor' | 'fork'>): void {
    for (const [text, at] of this.#passedOn) if (this.#now - at > ECHO_MS) this.#passedOn.delete(text);
    const text = JSON.stringify(message);
    if (this.#passedOn.has(text)) return;
    this.#passedOn.set(text, this.#now);
    tellAll(this.deps.mesh, message);
  }

  /**
   * Resolves with a successor that another tab founds meanwhile, or with the copy from which this tab must found one.
   * Null: there is no copy. Throws if the cluster turns out to be alive. `isSearching`: a closed copy has not been
   * heard yet.
   */
  async agree(isSearching: () => boolean, mayJoin: boolean): Promise<Successor | BootstrapState | null> {
    const { run, mesh } = this.deps;
    const found = (): Successor | null => (mayJoin ? run.lineage.successor : null);
    const wait = (timeoutMs: number): Promise<void> =>
      this.#waitAsSurvivor(timeoutMs, () => found() !== null);
    const isOpen = (): boolean =>
      this.#now - this.#majorityAt < MISSING_MS ||
      run.signaling.state === 'connecting' ||
      mesh.peers().some(({ state }) => state === 'connecting') ||
      isSearching();
    for (const end = this.#now + SEARCH_MS; found() === null && this.#now < end && isOpen();)
      await wait(SEARCH_POLL_MS);
    for (;;) {
      await wait(mayJoin ? this.#foundingElsewhereUntil - this.#now : 0);
      if (found() !== null) return found();
      if (mayJoin && this.#now < this.#foundingElsewhereUntil) continue;
      const state = await this.#tryToFound(mayJoin);
      await wait(0);
      if (state !== 'later' && found() === null) return state;
    }
  }

  /** This tab does not found the successor, or no longer does. */
  giveUp(): void {
    this.#stage = 'idle';
  }

  /** The newest copy of this browser. Null: no log of this browser is newer than `end`. */
  async ownCopyAfter(end: LogEnd, isSearching: () => boolean): Promise<BootstrapState | null> {
    const { run, mesh } = this.deps;
    const deadline = this.#now + OWN_COPIES_MS;
    while (isSearching()) {
      if (this.#now > deadline)
        throw new Error('The closed tabs of this browser could not be read. Try again.');
      await this.#wait(SEARCH_POLL_MS);
    }
    const stored = run.status?.voting?.siblings?.stored ?? [];
    const siblings = mesh.peers().filter(({ memberId }) => stored.some((id) => id === memberId));
    const responses = await this.#survey(siblings.map(({ page }) => page));
    const ends = [logEndOf(run.status), ...responses.map(([, response]) => response)];
    if (ends.every((each) => compareLogs(each, end) <= 0)) return null;
    const state = await this.#newestCopy(responses);
    if (state === null || state === 'later') throw new Error(NO_RESPONSE);
    return state;
  }

  /** Waits for the condition. Throws as soon as the node ends. */
  async #wait(timeoutMs: number, holds = (): boolean => false): Promise<void> {
    const { run } = this.deps;
    if (timeoutMs > 0) await run.until(() => !run.isRunning || holds(), timeoutMs);
    if (!run.isRunning) throw new ClusterError('not-running', 'failed', 'This tab’s node has ended.');
  }

  /** Also throws as soon as this tab must not start anew. */
  async #waitAsSurvivor(timeoutMs: number, holds: () => boolean): Promise<void> {
    const { run } = this.deps;
    await this.#wait(timeoutMs, () => whyNotStartAnew(run.status) !== null || holds());
    const rejection = whyNotStartAnew(run.status);
    if (rejection !== null) throw invalid(rejection);
  }

  /** `later`: another tab goes first, or the tab with the newest copy has left. */
  async #tryToFound(mayJoin: boolean): Promise<BootstrapState | null | 'later'> {
    this.#stage = 'asking';
    const responses = await this.#survey(this.deps.mesh.connectedPages());
    if (responses.some(([, { hasQuorum }]) => hasQuorum))
      throw invalid('Another tab reaches a majority of the voters, so the cluster goes on.');
    if (responses.some(([, { isAhead }]) => isAhead)) this.#foundingElsewhereUntil = this.#now + FOUNDER_MS;
    this.#stage = !mayJoin || this.#now >= this.#foundingElsewhereUntil ? 'founding' : 'idle';
    return this.#stage === 'idle' ? 'later' : this.#newestCopy(responses);
  }

  async #survey(pages: readonly string[]): Promise<SurvivorResponse[]> {
    const { run, mesh } = this.deps;
    this.#responses.clear();
    const asked = pages.filter((page) => tell(mesh, page, { type: 'survey' }));
    await run.refresh();
    const isDone = (page: string): boolean =>
      this.#responses.has(page) || !mesh.connectedPages().includes(page);
    await this.#wait(SURVEY_MS, () => asked.every(isDone));
    return [...this.#responses];
  }

  /** `later`: the tab with the newest copy has left. */
  async #newestCopy(responses: readonly SurvivorResponse[]): Promise<BootstrapState | null | 'later'> {
    const { run } = this.deps;
    const [newest] = responses.toSorted(([, one], [, other]) => compareLogs(other, one));
    if (newest === undefined || compareLogs(newest[1], logEndOf(run.status)) <= 0)
      return run.bootstrapState();
    return (await this.#fetch(newest[0])) ?? 'later';
  }

  /** Of two tabs that ask at the same time, the one with the lower page id goes first. */
  async #respond(page: string): Promise<void> {
    const { run, mesh } = this.deps;
    const isAhead = this.#stage === 'founding' || (this.#stage === 'asking' && mesh.self < page);
    if (!isAhead) this.#foundingElsewhereUntil = this.#now + FOUNDER_MS;
    await run.refresh();
    const hasQuorum = run.status?.hasQuorum ?? false;
    tell(mesh, page, { type: 'survivor', ...logEndOf(run.status), hasQuorum, isAhead });
  }

  // ── The newest copy ───────────────────────────────────────────────────────────────────────────

  /** Null: the page has left. */
  async #fetch(page: string): Promise<BootstrapState | null> {
    let part = await this.#request(page, 0);
    if (part === null) return null;
    const { index, term, timeMs, bytes } = part;
    const data = new Uint8Array(bytes <= MAX_SNAPSHOT_BYTES ? bytes : 0);
    for (let offset = 0; part !== null; part = await this.#request(page, offset)) {
      const chunk = part.index === index && data.length > 0 ? fromBase64Url(part.text) : null;
      if (chunk?.length !== Math.min(COPY_CHUNK_BYTES, bytes - offset))
        throw new Error('The tab with the newest data could not send it. Try again.');
      data.set(chunk, offset);
      offset += chunk.length;
      if (offset === bytes) return { index, term, timeMs, data, registers: [] };
    }
    return null;
  }

  async #request(page: string, offset: number): Promise<MessageOf<'copy-part'> | null> {
    const { mesh } = this.deps;
    const take = (): MessageOf<'copy-part'> | null =>
      this.#part?.page === page && this.#part.message.offset === offset ? this.#part.message : null;
    const hasLeft = (): boolean => !mesh.connectedPages().includes(page);
    this.#part = null;
    tell(mesh, page, { type: 'copy-request', offset });
    await this.#wait(PART_MS, () => take() !== null || hasLeft());
    if (hasLeft()) return null;
    return take() ?? Promise.reject(new Error(NO_RESPONSE));
  }

  async #offer(page: string, offset: number): Promise<void> {
    if (offset === 0) this.#offered = { page, state: await this.deps.run.bootstrapState() };
    const state = this.#offered?.page === page ? this.#offered.state : null;
    const { index = 0, term = 0, timeMs = 0, data = new Uint8Array() } = state ?? {};
    const text = toBase64Url(data.subarray(offset, offset + COPY_CHUNK_BYTES));
    tell(this.deps.mesh, page, { type: 'copy-part', index, term, timeMs, bytes: data.length, offset, text });
    if (offset + COPY_CHUNK_BYTES >= data.length) this.#offered = null;
  }
}
