import { readStoredTrace } from '../../../instruments/trace/log/opfs-store.ts';
import { TracePager } from '../../../instruments/trace/log/pages.ts';
import { chunksAfter, MemoryTrace, type ChunkUse } from '../../../instruments/trace/log/store.ts';
import type { StoredChunks } from '../../node/contract.ts';
import { pageOf, parseRequest, type AnyPage } from './trace-pages.ts';

/** Reads the trace of one run of this tab's node, also after it has stopped. This module is loaded on demand. */
export class OwnTrace {
  readonly #pager = new TracePager();
  #left: Promise<{ readonly store: MemoryTrace; readonly newest: number }> | null = null;

  /** Answers `trace.page(after, ...given)` from the chunks that `read` returns, or null if it returns none. */
  async page(
    after: number,
    given: readonly unknown[],
    read: (use: ChunkUse) => Promise<StoredChunks | null>,
  ): Promise<AnyPage | null> {
    const request = parseRequest(given);
    const [kind] = request;
    const stored = await read(kind === undefined ? 'lines' : kind === 'evidence' ? kind : 'bulk');
    return stored && { ...pageOf(this.#pager, stored.chunks, after, request), newest: stored.newest };
  }

  /** Reads from the files that the stopped node has left. */
  async left(clusterId: string, memberId: string, after: number, use: ChunkUse): Promise<StoredChunks> {
    this.#left ??= readStoredTrace(clusterId, memberId).then(
      (chunks) => {
        const store = new MemoryTrace(Number.POSITIVE_INFINITY);
        for (const chunk of chunks) store.append(chunk);
        return { store, newest: chunks.at(-1)?.last ?? 0 };
      },
      (error: unknown) => {
        // The files may have changed during the read, because a terminated worker does not stop at once.
        this.#left = null;
        throw error;
      },
    );
    const { store, newest } = await this.#left;
    return { chunks: chunksAfter(store, after, use), newest };
  }
}
