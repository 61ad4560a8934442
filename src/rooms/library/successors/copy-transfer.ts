import { fromBase64Url, toBase64Url } from '../../../shared/base/base64url.ts';
import { MAX_SNAPSHOT_BYTES } from '../../../core/raft/log-entry.ts';
import type { BootstrapState } from '../../../node/replica/bootstrap-state.ts';
import { COPY_CHUNK_BYTES, tell, type MessageOf } from '../common/departure-messages.ts';
import { NO_RESPONSE, waitWhileRunning, type SurvivorDeps } from './surviving-run.ts';

/** The timeout for one chunk. It is long, because the sender copies its whole state before the first one. */
const PART_MS = 30_000;

/**
 * Transfers a node's data between pages, one requested chunk at a time. A tab fetches another tab's data to create a
 * successor from the newest replica, to check that joining a successor loses no write, or to replace its own outdated
 * replica.
 */
export class CopyTransfer {
  /** The chunk that has arrived since the last request. */
  #part: { readonly page: string; readonly message: MessageOf<'copy-part'> } | null = null;
  /** The captured state that each page is currently downloading from this tab. */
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
   * Fetches the state of another page's node, excluding its ABD registers. If `isLog` is true, `data` is instead an
   * encoded `LogCopy` (everything that the member stores), and the other fields are meaningless.
   *
   * Returns null if the page disconnects. Throws if the page times out, has no data, or sends an invalid chunk.
   */
  async fetch(page: string, isLog = false): Promise<BootstrapState | null> {
    return this.#fetchFrom(page, await this.#requestChunk(page, 0, isLog));
  }

  /** Like `fetch`, but returns `empty` instead of throwing if the other node's log is empty. */
  async fetchIfAny(page: string): Promise<BootstrapState | 'empty' | null> {
    const first = await this.#requestChunk(page, 0);
    return first?.isEmpty === true ? 'empty' : this.#fetchFrom(page, first);
  }

  async #fetchFrom(page: string, first: MessageOf<'copy-part'> | null): Promise<BootstrapState | null> {
    let part = first;
    if (part === null) return null;
    const { index, term, timeMs, bytes, lastWrite } = part;
    // If the announced size exceeds the limit, allocate an empty buffer, which makes the loop below throw.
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
   * Requests the chunk at `offset`. Returns null if the page disconnects. Throws after `PART_MS`, or if this tab's node
   * stops. `isLog` matters only at offset 0, which is when the sender captures its data.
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
   * Sends a requested chunk. The state is captured at offset 0 and kept until the last chunk is sent, so that all
   * chunks are consistent. If there is no state, the response has 0 bytes, which makes the fetch fail immediately.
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
   * Captures the node's state or, if `isLog` is true, an encoded `LogCopy`. Returns null if the node has no data to
   * offer or does not respond.
   */
  async #takeCopy(isLog: boolean): Promise<Partial<BootstrapState> | null> {
    if (!isLog) return this.deps.run.bootstrapState();
    const data = await this.deps.run.replica.logCopy();
    return data && { data };
  }
}
