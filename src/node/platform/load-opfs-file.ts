import { messageOf } from '../../core/common/error-text.ts';
import { adviceForLinkedFile } from '../../shared/base/vite-advice.ts';
import type * as Opfs from '../storage/opfs-storage.ts';
import { StorageError } from '../storage/storage.ts';

const GENERAL =
  'tabraft’s worker-opfs.js must be next to worker.js. ' +
  "A Content-Security-Policy of worker.js must allow it, with script-src 'self'.";

/**
 * Loads the OPFS back end from `worker-opfs.js`. The package build uses this module in place of `load-opfs.ts`
 * (scripts/package/build-library.mjs). `worker-opfs.js` is self-contained: it cannot import from the worker script,
 * which an app's bundler renames and rewrites.
 */
export async function loadOpfs(): Promise<typeof Opfs> {
  try {
    const { href } = fileUrl();
    const exported = (await import(/* @vite-ignore */ /* webpackIgnore: true */ href)) as typeof Opfs;
    return globalThis.tabraftOpfs ?? exported;
  } catch (error) {
    const advice = adviceForLinkedFile(new URL(location.href)) ?? GENERAL;
    throw new StorageError('not-loaded', `The code for OPFS did not load (${messageOf(error)}). ${advice}`, {
      cause: error,
    });
  }
}

function fileUrl(): URL {
  try {
    // Bundlers recognize this `new URL` pattern and copy the file as an asset. A plain `import()` would need code
    // splitting, which Vite's default worker format does not support.
    return new URL('./worker-opfs.js', import.meta.url);
  } catch {
    // Fall back to the worker's URL, because `import.meta.url` is undefined in a worker bundled as a classic script.
    return new URL('./worker-opfs.js', location.href);
  }
}
