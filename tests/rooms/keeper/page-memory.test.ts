import { runInNewContext } from 'node:vm';
import type { CDPSession } from 'playwright';
import { expect, test } from 'vitest';
import { collectGarbageIfDue } from '../../../src/rooms/keeper/page/page-memory.ts';

test.each([
  [0, 0],
  [7_999_999, 0],
  [8_000_000, 1],
])('a page that has downloaded %i bytes collects its garbage %i times', async (bytes, times) => {
  const scope = { tabraftDownloadedBytes: bytes };
  let collections = 0;
  const send = (method: string, { expression = '' } = {}) => {
    if (method === 'HeapProfiler.collectGarbage') collections += 1;
    return Promise.resolve({ result: { value: runInNewContext(expression, scope) as unknown } });
  };
  await collectGarbageIfDue({ send } as unknown as CDPSession);
  await collectGarbageIfDue({ send } as unknown as CDPSession);
  expect(collections).toBe(times);
});
