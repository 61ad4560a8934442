// Playwright's global setup. The tests serve dist/, which must match the sources however they are started.

import { build } from '../setup/setup.mjs';

export default async function buildPage() {
  await build();
}
