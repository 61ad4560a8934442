import type { LoadResult } from '../samples.ts';
import { runLoad, type Load } from './load.ts';
import { noise } from './values.ts';

/** Runs a load through `window.tabraft`. */
export async function putLoad(load: Load): Promise<LoadResult> {
  const { raft } = window.tabraft;
  const value = noise(load.bytes);
  return runLoad(load, async (key) => {
    const result = await (load.operation === 'get' ? raft.get(key) : raft.put(key, value));
    if (result.outcome !== 'ok') throw new Error(`An operation ended as ${result.outcome}: ${result.reason}`);
  });
}
