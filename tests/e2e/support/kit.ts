import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mergeTests } from '@playwright/test';
import { buildKitScripts } from '../../../scripts/package/build-kits.mjs';
import { createTest } from '../../../src/rooms/test-kits/playwright/fixtures.ts';
import type { KitScripts } from '../../../src/rooms/test-kits/playwright/pages.ts';
import { test as base } from './firefox.ts';

let folder: string | null = null;
let scripts: Promise<KitScripts> | null = null;

async function build(): Promise<KitScripts> {
  folder = await mkdtemp(join(tmpdir(), 'tabraft-kit-'));
  return buildKitScripts(folder);
}

/** The project's fixtures, and that of `tabraft/playwright` from its sources. */
export const test = mergeTests(
  base,
  createTest(() => (scripts ??= build())),
).extend<object, { kitFolder: null }>({
  kitFolder: [
    async ({}, use) => {
      await use(null);
      if (folder !== null) await rm(folder, { recursive: true });
    },
    { scope: 'worker', auto: true },
  ],
});
