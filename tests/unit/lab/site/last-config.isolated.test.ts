import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parseConfig } from '../../../../src/config/schema.ts';
import { freshOrLast } from '../../../../src/lab/site/last-config.ts';

it('the page replaces its kept configuration only by another one', async () => {
  const puts: string[] = [];
  const match = () => {
    const text = puts.at(-1);
    return Promise.resolve(text && { text: () => text, json: () => JSON.parse(text) as unknown });
  };
  const put = (_address: string, text: string) => Promise.resolve(void puts.push(text));
  vi.stubGlobal('location', new URL('http://localhost/'));
  vi.stubGlobal('caches', { match, open: () => Promise.resolve({ match, put }) });
  vi.stubGlobal('Response', { json: JSON.stringify });
  onTestFinished(() => void vi.unstubAllGlobals());

  for (const name of ['Ada', 'Ada', 'Bob']) {
    const parsed = parseConfig({ servers: [{ name }] });
    await freshOrLast(Promise.resolve(parsed.ok ? parsed.config : expect.unreachable()));
    // This cache needs only microtasks.
    await setImmediate();
  }
  expect(puts).toEqual([expect.stringContaining('Ada'), expect.stringContaining('Bob')]);
});
