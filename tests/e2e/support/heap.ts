import type { Page } from '@playwright/test';

export interface Heap {
  /**
   * The size of all JavaScript objects. It excludes compiled code, which grows as the page warms up, and the events and
   * moments of the lab's timeline, which accumulate for several minutes until they reach their limits.
   */
  readonly bytes: number;
  /** The page's `Worker` objects, including those of ended workers. */
  readonly workers: number;
  readonly ports: number;
}

type Types = [string[]];

interface HeapSnapshot {
  readonly snapshot: { readonly meta: { node_fields: string[]; node_types: Types; edge_types: Types } };
  readonly nodes: number[];
  /** Each edge has a type, a name and the offset of its target. A node's edges follow those of the previous node. */
  readonly edges: number[];
  readonly strings: string[];
}

/** The properties that identify a trace event, and a moment of the lab's playback. */
const TIMELINE_SHAPES = [
  ['seq', 'clock', 'kind'],
  ['at', 'rules', 'states'],
];

function objectBytes({ snapshot: { meta }, nodes, edges, strings }: HeapSnapshot): number {
  const field = (node: number, name: string): number => nodes[node + meta.node_fields.indexOf(name)] ?? 0;
  const firstEdges = new Map<number, number>();
  for (let node = 0, edge = 0; node < nodes.length; node += meta.node_fields.length) {
    firstEdges.set(node, edge);
    edge += 3 * field(node, 'edge_count');
  }
  let bytes = 0;
  const reached = new Set([0]);
  for (const node of reached) {
    const own = Array.from({ length: field(node, 'edge_count') }, (_, at) => {
      const edge = (firstEdges.get(node) ?? 0) + 3 * at;
      const [type = 0, name = 0, target = 0] = edges.slice(edge, edge + 3);
      return { type: meta.edge_types[0][type], name: strings[name], target };
    });
    const has = (wanted: string): boolean =>
      own.some(({ type, name }) => type === 'property' && name === wanted);
    if (TIMELINE_SHAPES.some((shape) => shape.every(has))) continue;
    if (!['code', 'native'].includes(meta.node_types[0][field(node, 'type')] ?? ''))
      bytes += field(node, 'self_size');
    for (const { type, target } of own) if (type !== 'weak') reached.add(target);
  }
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
