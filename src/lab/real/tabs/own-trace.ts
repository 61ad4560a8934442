import { readStoredTrace } from '../../../instruments/trace/log/opfs-store.ts';
import { TracePager, type TracePage } from '../../../instruments/trace/log/pages.ts';
import { chunksAfter, MemoryTrace } from '../../../instruments/trace/log/store.ts';
import type { StoredChunks } from '../../node/contract.ts';

/** Reads the trace of one run of this tab's node, also after it has stopped. This module is loaded on demand. */
export class OwnTrace {
  readonly #pager = new TracePager();
  #left: Promise<{ readonly store: MemoryTrace; readonly newest: number }> | null = null;

  page({ chunks, newest }: StoredChunks, after: number, onlyEvidence: boolean): TracePage {
    return { ...this.#pager.page(chunks, after, onlyEvidence), newest };
  }

  /** Reads from the files that the stopped node has left. */
  async left(clusterId: string, memberId: string, after: number, skipsIdle: boolean): Promise<StoredChunks> {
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
    return { chunks: chunksAfter(store, after, skipsIdle), newest };
  }
}
