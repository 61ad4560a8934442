import type { Page } from 'playwright';
import { openHeaps, type Heap } from './heaps.ts';

/** The bytes that a tab's JavaScript has allocated, including garbage, but not the contents of large buffers. */
interface Allocated {
  readonly page: number;
  readonly worker: number;
}

/** A function in a sampling heap profile, with the bytes that it allocated itself. */
interface ProfileNode {
  readonly selfSize: number;
  readonly children: readonly ProfileNode[];
}

const SAMPLING = {
  samplingInterval: 16_384,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
};

/** Samples the allocations of a page and of its worker until the returned function is called. */
export async function sampleAllocations(tab: Page): Promise<() => Promise<Allocated>> {
  const heaps = await openHeaps(tab);
  for (const heap of [heaps.page, heaps.worker]) await heap('startSampling', SAMPLING);
  return async () => {
    const allocated = { page: await stopSampling(heaps.page), worker: await stopSampling(heaps.worker) };
    await heaps.close();
    return allocated;
  };
}

async function stopSampling(heap: Heap): Promise<number> {
  const { profile } = (await heap('stopSampling')) as { profile: { head: ProfileNode } };
  return bytesOf(profile.head);
}

function bytesOf({ selfSize, children }: ProfileNode): number {
  return children.reduce((sum, child) => sum + bytesOf(child), selfSize);
}
