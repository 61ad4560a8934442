import type { Page } from '@playwright/test';

export interface Heap {
  /** The size of all JavaScript objects. It excludes compiled code, which grows as the page warms up. */
  readonly bytes: number;
  /** The page's `Worker` objects, including those of ended workers. */
  readonly workers: number;
  readonly ports: number;
}

interface HeapSnapshot {
  readonly snapshot: { readonly meta: { readonly node_fields: string[]; readonly node_types: [string[]] } };
  readonly nodes: number[];
}

function objectBytes({ snapshot: { meta }, nodes }: HeapSnapshot): number {
  const [types] = meta.node_types;
  const excluded: unknown[] = [types.indexOf('code'), types.indexOf('native')];
  const typeAt = meta.node_fields.indexOf('type');
  const sizeAt = meta.node_fields.indexOf('self_size');
  let bytes = 0;
  for (let node = 0; node < nodes.length; node += meta.node_fields.length)
    if (!excluded.includes(nodes[node + typeAt])) bytes += nodes[node + sizeAt] ?? 0;
  return bytes;
}

/** Measures what a page in Chromium still holds after a garbage collection. */
export async function heapOf(page: Page): Promise<Heap> {
  const session = await page.context().newCDPSession(page);
  const count = async (name: string): Promise<number> => {
    const { result } = await session.send('Runtime.evaluate', { expression: `${name}.prototype` });
    const { objects } = await session.send('Runtime.queryObjects', {
      prototypeObjectId: result.objectId ?? '',
    });
    const length = await session.send('Runtime.callFunctionOn', {
      objectId: objects.objectId ?? '',
      functionDeclaration: 'function () { return this.length; }',
    });
    return length.result.value as number;
  };
  await session.send('HeapProfiler.collectGarbage');
  const chunks: string[] = [];
  session.on('HeapProfiler.addHeapSnapshotChunk', ({ chunk }) => chunks.push(chunk));
  await session.send('HeapProfiler.takeHeapSnapshot');
  const bytes = objectBytes(JSON.parse(chunks.join('')) as HeapSnapshot);
  const heap = { bytes, workers: await count('Worker'), ports: await count('MessagePort') };
  await session.detach();
  return heap;
}
