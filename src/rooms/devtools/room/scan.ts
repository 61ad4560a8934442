import { keyAfter } from '../../../core/kv/range.ts';
import type { Bounds, ItemView, Seam } from '../../library/addon.ts';

/** A guest's chunks are smaller, because they share its connection with the app's calls. */
const CHUNK_KEYS = { member: 2000, guest: 200 };
const CHUNK_CHARS = 500_000;

/** Reads a range in chunks that block neither the page nor the node. The chunks may have different revisions. */
export async function* scan(
  seam: Seam,
  bounds: Bounds,
  signal: AbortSignal,
): AsyncGenerator<readonly ItemView[]> {
  let { from } = bounds;
  while (!signal.aborted) {
    const range = {
      from,
      to: bounds.to,
      limit: CHUNK_KEYS[seam.kind],
      maxChars: CHUNK_CHARS,
      isReversed: false,
    };
    const items = await seam.read(range, { consistency: 'local' });
    const last = items.at(-1);
    if (last === undefined) return;
    yield items;
    from = keyAfter(last.key);
  }
}
