import type { Algorithm } from '../../../src/lab/model/api.ts';
import type { LoadResult } from '../samples.ts';
import { runLoad, type Load } from './load.ts';
import { noise } from './values.ts';

/** Runs a load through `window.tabraft`. */
export async function putLoad(load: Load, algorithm: Algorithm = 'raft', prefix = ''): Promise<LoadResult> {
  const api = window.tabraft[algorithm];
  const value = noise(load.bytes);
  return runLoad(load, async (name) => {
    const key = prefix + name;
    const result = await (load.operation === 'get' ? api.get(key) : api.put(key, value));
    if (result.outcome !== 'ok') throw new Error(`An operation ended as ${result.outcome}: ${result.reason}`);
  });
}
