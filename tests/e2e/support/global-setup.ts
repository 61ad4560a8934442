import { build } from '../../../scripts/setup/setup.mjs';
import { TestServer } from './fixtures.ts';

/**
 * Builds the lab, so that dist/ matches the sources however the tests are started, and serves it at `baseURL`. The port
 * is a free one, so `npm start` can keep running.
 */
export default async function serveLab(): Promise<() => Promise<void>> {
  // `.ci/run` sets this too. A test that starts Playwright again must not rebuild the files that other tests are loading.
  if (process.env['TEST_LAB_IS_BUILT'] === undefined) await build();
  process.env['TEST_LAB_IS_BUILT'] = '1';
  const server = new TestServer();
  await server.start();
  process.env['TABRAFT_LAB_URL'] = server.url;
  return () => server.stop();
}
