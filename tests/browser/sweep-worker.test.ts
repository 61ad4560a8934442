import { expect, it, onTestFinished } from 'vitest';
import type { Assignment, News } from '../../src/sim/module/service.ts';

const BUNDLE = `export default async () => ({
  default(node) {
    if (node.id === 'B') node.sleep(100).then((nothing) => nothing.term);
    if (node.id === 'C') node.sleep(100);
    return { get: () => null, put() {} };
  },
});
export const sourceMap = { version: 3, sources: [], names: [], mappings: '' };`;

it('a sweep’s worker charges an unhandled rejection to the event that caused it', async () => {
  const worker = new Worker(new URL('../../src/lab/consistency/sweep-worker.ts', import.meta.url), {
    type: 'module',
  });
  onTestFinished(() => worker.terminate());
  worker.postMessage({
    path: 'algorithm/0123456789abcdef/mine.js',
    url: `data:text/javascript,${encodeURIComponent(BUNDLE)}`,
    setup: { nodes: 3, latencyMs: 10, hasFaults: false, progressLimitMs: 1000 },
    isTraced: false,
    first: 1,
    stride: 1,
    end: 2,
  } satisfies Assignment);
  const last = await new Promise<News>((resolve) => {
    worker.onmessage = ({ data }: MessageEvent<News>) => {
      if (['passed', 'unusable', 'explained'].includes(data.kind)) resolve(data);
    };
  });
  expect(last).toMatchObject({
    failure: { text: expect.stringMatching(/^At B: .*TypeError/) as unknown, atMs: 100, isRepeatable: true },
  });
});
