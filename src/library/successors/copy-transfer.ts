import { fromBase64Url, toBase64Url } from '../../shared/base/base64url.ts';
import { MAX_SNAPSHOT_BYTES } from '../../core/raft/log-entry.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import { COPY_CHUNK_BYTES, tell, type MessageOf } from '../common/departure-messages.ts';
import { NO_RESPONSE, waitWhileRunning, type SurvivorDeps } from './surviving-run.ts';

/** The timeout for one chunk. It is long, because the sender copies its whole state before the first one. */
const PART_MS = 30_000;

/**
 * Sends and fetches a node's data between pages, one requested chunk at a time. A tab fetches it to create a successor
 * (the cluster that `startAnew()` creates) from the newest data, to check that joining one loses no write, or to
 * replace a copy that its own node has abandoned.
 */
export class CopyTransfer {
  /** The chunk that has arrived since the last request. */
  #part: { readonly page: string; readonly message: MessageOf<'copy-part'> } | null = null;
  /** The copies that other pages are fetching. */
  readonly #offered = new Map<string, Partial<BootstrapState> | null>();

  constructor(private readonly deps: SurvivorDeps) {}

  /** Frees the copies that were held for pages which have disconnected. */
  onChange(): void {
    for (const page of this.#offered.keys())
      if (!this.deps.mesh.connectedPages().includes(page)) this.#offered.delete(page);
  }

  onMessage(page: string, message: MessageOf<'copy-request' | 'copy-part'>): void {
    if (message.type === 'copy-request') void this.#sendChunk(page, message);
    else this.#part = { page, message };
  }

  /**
   * Fetches the state of that page's node, to create a successor or to compare it with one. `isLog` is for replacing an
   * abandoned copy: `data` is then an encoded `LogCopy` (all that the member stores), and the other fields mean
   * nothing. Null: the page has left. Throws if it times out, has no copy, or sends a chunk that does not fit. The
   * sender's quorum registers are not transferred.
   */
  async fetch(page: string, isLog = false): Promise<BootstrapState | null> {
    return this.#fetchFrom(page, await this.#requestChunk(page, 0, isLog));
  }

  /** Like `fetch`, for a node that may have no data yet. */
  async fetchIfAny(page: string): Promise<BootstrapState | 'empty' | null> {
    const first = await this.#requestChunk(page, 0);
    return first?.isEmpty === true ? 'empty' : this.#fetchFrom(page, first);
  }

  async #fetchFrom(page: string, first: MessageOf<'copy-part'> | null): Promise<BootstrapState | null> {
    let part = first;
    if (part === null) return null;
    const { index, term, timeMs, bytes, lastWrite } = part;
    // Allocate nothing for an oversized copy. The loop then throws, as it does for an empty copy or a mismatched
    // `index`.
    const data = new Uint8Array(bytes <= MAX_SNAPSHOT_BYTES ? bytes : 0);
    for (let offset = 0; part !== null; part = await this.#requestChunk(page, offset)) {
      const chunk = part.index === index && data.length > 0 ? fromBase64Url(part.text) : null;
      if (chunk?.length !== Math.min(COPY_CHUNK_BYTES, bytes - offset))
        throw new Error('The tab with the newest data could not send it. Try again.');
      data.set(chunk, offset);
      offset += chunk.length;
      if (offset === bytes) return { index, term, timeMs, data, lastWrite, registers: [] };
    }
    return null;
  }

  /**
   * Asks for the chunk at `offset`, and waits for it. Null: the page has left. Throws after `PART_MS`, or when this
   * tab's node ends. Only offset 0 needs `isLog`, because the sender takes its copy then.
   */
  async #requestChunk(page: string, offset: number, isLog = false): Promise<MessageOf<'copy-part'> | null> {
    const { mesh } = this.deps;
    const arrived = (): MessageOf<'copy-part'> | null =>
      this.#part?.page === page && this.#part.message.offset === offset ? this.#part.message : null;
    const hasLeft = (): boolean => !mesh.connectedPages().includes(page);
    this.#part = null;
    tell(mesh, page, { type: 'copy-request', offset, isLog });
    await waitWhileRunning(this.deps.run, PART_MS, () => arrived() !== null || hasLeft());
    if (hasLeft()) return null;
    return arrived() ?? Promise.reject(new Error(NO_RESPONSE));
  }

  /**
   * Answers a request. Offset 0 takes a copy, which is held until its last chunk is sent, so that all chunks come from
   * the same state. Without a copy, it sends 0 bytes, which makes the fetch fail at once.
   */
  async #sendChunk(page: string, { offset, isLog }: MessageOf<'copy-request'>): Promise<void> {
    if (offset === 0) this.#offered.set(page, await this.#takeCopy(isLog === true));
    const state = this.#offered.get(page);
    const { index = 0, term = 0, timeMs = 0, lastWrite, data = new Uint8Array() } = state ?? {};
    const text = toBase64Url(data.subarray(offset, offset + COPY_CHUNK_BYTES));
    const isEmpty = state === null && this.deps.run.status?.lastIndex === 0;
    tell(this.deps.mesh, page, {
      type: 'copy-part',
      isEmpty,
      index,
      term,
      timeMs,
      lastWrite,
      bytes: data.length,
      offset,
      text,
    });
    if (offset + COPY_CHUNK_BYTES >= data.length) this.#offered.delete(page);
  }

  /**
   * Asks this tab's node for its state, or with `isLog` for an encoded `LogCopy`. Null: it has none to give, or does
   * not respond.
   */
  async #takeCopy(isLog: boolean): Promise<Partial<BootstrapState> | null> {
    if (!isLog) return this.deps.run.bootstrapState();
    const data = await this.deps.run.replica.logCopy();
    return data && { data };
  }
}
