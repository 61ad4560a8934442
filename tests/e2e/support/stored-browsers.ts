import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { BrowserContext } from '@playwright/test';
import { setDeviceClock } from './device-clock.ts';
import { ROOT } from './fixtures.ts';

type StorageState = Awaited<ReturnType<BrowserContext['storageState']>>;

const DAY_MS = 24 * 3_600_000;

/** A file of tests/fixtures/stored, whose README describes the browsers and the notes. */
export class StoredBrowsers<Notes = { readonly invitation: string }> {
  readonly #file: {
    readonly savedAt: number;
    readonly notes: Notes;
    readonly browsers: Readonly<Record<string, StorageState>>;
  };

  constructor(name: string) {
    const bytes = readFileSync(join(ROOT, 'tests/fixtures/stored', `${name}.json.gz`));
    this.#file = JSON.parse(gunzipSync(bytes).toString()) as never;
  }

  get notes(): Notes {
    return this.#file.notes;
  }

  /**
   * Gives `context` the storage of the browser `name`, as that of the site at `url`. Some records expire, so the
   * browser's date becomes the day after the recording, or `days` after it.
   */
  async restore(name: string, context: BrowserContext, url: string, days = 1): Promise<void> {
    const [stored] = this.#file.browsers[name]?.origins ?? [];
    if (stored === undefined) throw new Error(`The fixture has no browser "${name}".`);
    await context.setStorageState({ cookies: [], origins: [{ ...stored, origin: new URL(url).origin }] });
    await setDeviceClock(context, this.#file.savedAt + days * DAY_MS - Date.now());
  }
}
