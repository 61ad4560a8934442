import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from '../../../scripts/setup/setup.mjs';
import { builtLab, TestServer } from './fixtures.ts';

/**
 * Builds the lab, so that it matches the sources however the tests are started, and serves a copy at `baseURL`. The port
 * is a free one, so `npm start` can keep running.
 */
export default async function serveLab(): Promise<() => Promise<void>> {
  // `.ci/run` sets this too. A test that starts Playwright again needs no second build.
  if (process.env['TEST_LAB_IS_BUILT'] === undefined) await build();
  process.env['TEST_LAB_IS_BUILT'] = '1';
  const copy = await mkdtemp(join(tmpdir(), 'tabraft-lab-'));
  await cp(builtLab(), copy, { recursive: true, preserveTimestamps: true });
  process.env['TEST_LAB_DIR'] = copy;
  const server = new TestServer();
  await server.start();
  process.env['TABRAFT_LAB_URL'] = server.url;
  return async () => {
    await server.stop();
    await rm(copy, { recursive: true });
  };
}
