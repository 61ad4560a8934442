import type { Failure } from '../../../src/lab/model/api.ts';
import type { LoadResult } from '../samples.ts';
import { runLoad, type Load } from './load.ts';
import { valueOf } from './values.ts';

type Ask = (key: string) => Promise<{ outcome: 'ok' } | Failure>;

/** Runs a load through `window.tabraft`. */
export async function putLoad(load: Load): Promise<LoadResult> {
  const { operation, bytes, content = 'noise', isRepeated } = load;
  const ask = operations(valueOf(content, bytes))[operation];
  return runLoad(load, async (key) => {
    let result = await ask(key);
    while (isRepeated && result.outcome !== 'ok') result = await ask(key);
    if (result.outcome !== 'ok') throw new Error(`An operation ended as ${result.outcome}: ${result.reason}`);
  });
}

function operations(value: string): Record<Load['operation'], Ask> {
  const { raft, abd } = window.tabraft;
  return {
    put: (key) => raft.put(key, value),
    get: (key) => raft.get(key),
    'abd-put': (key) => abd.put(key, value),
    'abd-get': (key) => abd.get(key),
  };
}
