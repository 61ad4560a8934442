import { MAX_SNAPSHOT_BYTES } from '../../core/raft/log-entry.ts';
import type { BootstrapState } from '../../node/bootstrap-state.ts';
import { fromBase64Url, toBase64Url } from '../../runtime/base64url.ts';
import { ClusterError, invalid } from '../cluster-error.ts';
import type { PageMesh, Platform } from '../platform.ts';
import {
  COPY_PART_BYTES,
  tell,
  tellAll,
  type DepartureMessage,
  type MessageOf,
} from './departure-messages.ts';
import type { NodeHandle } from './node-handle.ts';
import { whyNotStartAnew } from './phase.ts';
import { compareLogs, logEndOf } from './votes.ts';

/** The majority must have been missing for this long, because this tab or a voter may only be reloading. */
const MISSING_MS = 5000;
/** How long to wait, at most, for connections that are being set up and for stand-ins. */
const SEARCH_MS = 20_000;
const SEARCH_POLL_MS = 250;
/** A tab that does not answer a survey within this time is left out. */
const SURVEY_MS = 3000;
/** How long to wait for the successor that another tab is founding, before asking again. */
const FOUNDER_MS = 20_000;
/** The first part of a large state takes a while to copy. */
const PART_MS = 30_000;

interface SurvivorsDeps {
  readonly platform: Pick<Platform, 'clock' | 'browserStorage'>;
  readonly mesh: PageMesh;
  readonly clusterId: string;
  readonly run: Pick<NodeHandle, 'status' | 'signaling' | 'isRunning' | 'refresh' | 'bootstrapState'> & {
    until(holds: () => boolean, timeoutMs: number): Promise<boolean>;
  };
}

/** What this tab does to start anew: it joins a successor, or founds one. A null state is that of its own member. */
export type FreshStart = { readonly successor: string } | { readonly state: BootstrapState | null };

/** Lets the tabs that are left of a cluster agree on one successor, which starts with the newest copy (docs/decisions/0030). */
export class Survivors {
  /** The secret of the cluster that a tab has started anew from this one. Null: none is known. */
  successor: string | null;
  /** A successor after which this cluster went on, so it lacks writes. Its founder was only cut off. */
  #outdated: string | null;
  /** When this tab last reached a majority, or else when it started. */
  #majorityAt: number;
  #stage: 'idle' | 'asking' | 'founding' = 'idle';
  /** Until then, another tab may be founding the successor. */
  #foundingElsewhereUntil = 0;
  readonly #answers = new Map<string, MessageOf<'survivor'>>();
  #part: { readonly page: string; readonly message: MessageOf<'copy-part'> } | null = null;
  /** The copy that another tab is fetching. */
  #offered: { readonly page: string; readonly state: BootstrapState | null } | null = null;

  constructor(private readonly deps: SurvivorsDeps) {
    this.#majorityAt = this.#now;
    this.successor = deps.platform.browserStorage.getItem(this.#keyOf('successor'));
    this.#outdated = deps.platform.browserStorage.getItem(this.#keyOf('outdated'));
  }

  get #now(): number {
    return this.deps.platform.clock.now();
  }

  #keyOf(hint: 'successor' | 'outdated'): string {
    return `tabraft/${this.deps.clusterId}/${hint}`;
  }

  onChange(): void {
    const { run, mesh, platform } = this.deps;
    if (this.successor !== null && run.status?.hasQuorum === true) {
      [this.#outdated, this.successor] = [this.successor, null];
      platform.browserStorage.setItem(this.#keyOf('outdated'), this.#outdated);
      platform.browserStorage.removeItem(this.#keyOf('successor'));
    }
    if (this.#offered !== null && !mesh.connectedPages().includes(this.#offered.page)) this.#offered = null;
    if (run.status !== null && whyNotStartAnew(run.status) !== null)
      this.#majorityAt = Number.POSITIVE_INFINITY;
    else this.#majorityAt = Math.min(this.#majorityAt, this.#now);
  }

  onGreeted(page: string): void {
    if (this.successor !== null) tell(this.deps.mesh, page, { type: 'successor', secret: this.successor });
  }

  onMessage(page: string, message: Exclude<DepartureMessage, { type: 'presence' | 'goodbye' }>): void {
    switch (message.type) {
      case 'survey':
        void this.#answer(page);
        return;
      case 'survivor':
        if (this.#stage === 'asking') this.#answers.set(page, message);
        return;
      case 'copy-request':
        void this.#offer(page, message.offset);
        return;
      case 'copy-part':
        if (this.#stage === 'founding') this.#part = { page, message };
        return;
      case 'successor':
        if (this.successor !== null || message.secret === this.#outdated) return;
        this.successor = message.secret;
        this.deps.platform.browserStorage.setItem(this.#keyOf('successor'), message.secret);
        tellAll(this.deps.mesh, message);
    }
  }

  /** Throws if the cluster turns out to go on. `isSearching`: a stand-in may still bring the quorum back. */
  async agree(isSearching: () => boolean): Promise<FreshStart> {
    await this.#search(isSearching);
    for (;;) {
      await this.#wait(this.#foundingElsewhereUntil - this.#now);
      if (this.successor !== null) return { successor: this.successor };
      const start = this.#now < this.#foundingElsewhereUntil ? null : await this.#tryToFound();
      if (start !== null) return start;
    }
  }

  /** This tab has not founded the successor after all. */
  giveUp(): void {
    this.#stage = 'idle';
  }

  async #search(isSearching: () => boolean): Promise<void> {
    const { run, mesh } = this.deps;
    const deadline = this.#now + SEARCH_MS;
    const isOpen = (): boolean =>
      this.#now - this.#majorityAt < MISSING_MS ||
      run.signaling.state === 'connecting' ||
      mesh.peers().some(({ state }) => state === 'connecting') ||
      isSearching();
    while (this.successor === null && this.#now < deadline && isOpen()) await this.#wait(SEARCH_POLL_MS);
  }

  /** Waits for a successor or for the condition. Throws as soon as this tab must not start anew. */
  async #wait(timeoutMs: number, holds = (): boolean => false): Promise<void> {
    const { run } = this.deps;
    const isOver = (): boolean => !run.isRunning || whyNotStartAnew(run.status) !== null;
    if (timeoutMs > 0) await run.until(() => isOver() || this.successor !== null || holds(), timeoutMs);
    if (!run.isRunning) throw new ClusterError('not-running', 'failed', 'This tab’s node has ended.');
    const refusal = whyNotStartAnew(run.status);
    if (refusal !== null) throw invalid(refusal);
  }

  /** Null: another tab goes first, or the tab with the newest copy has left. */
  async #tryToFound(): Promise<FreshStart | null> {
    const { run, mesh } = this.deps;
    this.#stage = 'asking';
    this.#answers.clear();
    const asked = tellAll(mesh, { type: 'survey' });
    await run.refresh();
    await this.#wait(SURVEY_MS, () => asked.every((page) => this.#answers.has(page)));
    const answers = [...this.#answers];
    if (answers.some(([, { hasQuorum }]) => hasQuorum))
      throw invalid('Another tab reaches a majority of the voters, so the cluster goes on.');
    if (answers.some(([, { isAhead }]) => isAhead)) this.#foundingElsewhereUntil = this.#now + FOUNDER_MS;
    this.#stage = this.successor === null && this.#now >= this.#foundingElsewhereUntil ? 'founding' : 'idle';
    if (this.#stage === 'idle') return null;
    const [newest] = answers.sort(([, one], [, other]) => compareLogs(other, one));
    if (newest === undefined || compareLogs(newest[1], logEndOf(run.status)) <= 0) return { state: null };
    const state = await this.#fetch(newest[0]);
    return state === null ? null : { state };
  }

  /** Of two tabs that ask at the same time, the one with the lower page id goes first. */
  async #answer(page: string): Promise<void> {
    const { run, mesh } = this.deps;
    const isAhead = this.#stage === 'founding' || (this.#stage === 'asking' && mesh.self < page);
    if (!isAhead) this.#foundingElsewhereUntil = this.#now + FOUNDER_MS;
    await run.refresh();
    const hasQuorum = run.status?.hasQuorum ?? false;
    tell(mesh, page, { type: 'survivor', ...logEndOf(run.status), hasQuorum, isAhead });
  }

  // ── The newest copy ───────────────────────────────────────────────────────────────────────────

  /** Null: the page has left, or a successor has appeared. */
  async #fetch(page: string): Promise<BootstrapState | null> {
    let part = await this.#request(page, 0);
    if (part === null) return null;
    const { index, term, timeMs, bytes } = part;
    const data = new Uint8Array(bytes <= MAX_SNAPSHOT_BYTES ? bytes : 0);
    for (let offset = 0; part !== null; part = await this.#request(page, offset)) {
      const piece = part.index === index && data.length > 0 ? fromBase64Url(part.text) : null;
      if (piece?.length !== Math.min(COPY_PART_BYTES, bytes - offset))
        throw new Error('The tab with the newest data could not send it. Try again.');
      data.set(piece, offset);
      offset += piece.length;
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
    if (this.successor !== null || hasLeft()) return null;
    return take() ?? Promise.reject(new Error('The tab with the newest data does not answer. Try again.'));
  }

  async #offer(page: string, offset: number): Promise<void> {
    if (offset === 0) this.#offered = { page, state: await this.deps.run.bootstrapState() };
    const state = this.#offered?.page === page ? this.#offered.state : null;
    const { index = 0, term = 0, timeMs = 0, data = new Uint8Array() } = state ?? {};
    const text = toBase64Url(data.subarray(offset, offset + COPY_PART_BYTES));
    tell(this.deps.mesh, page, { type: 'copy-part', index, term, timeMs, bytes: data.length, offset, text });
    if (offset + COPY_PART_BYTES >= data.length) this.#offered = null;
  }
}
