import { messageOf } from '../../core/common/error-text.ts';
import type * as Opfs from '../storage/opfs-storage.ts';
import { StorageError } from '../storage/common/storage.ts';

/**
 * Replaces `load-opfs.ts` in the package's worker (scripts/package/build-library.mjs). The file that it loads imports
 * nothing, because an app's bundler renames and rewrites the worker.
 */
export async function loadOpfs(): Promise<typeof Opfs> {
  try {
    const { href } = fileUrl();
    const exported = (await import(/* @vite-ignore */ /* webpackIgnore: true */ href)) as typeof Opfs;
    return globalThis.tabraftOpfs ?? exported;
  } catch (error) {
    const advice =
      'tabraft’s worker-opfs.js must be next to worker.js. ' +
      "A Content-Security-Policy of worker.js must allow it, with script-src 'self'.";
    throw new StorageError('not-loaded', `The code for OPFS did not load (${messageOf(error)}). ${advice}`, {
      cause: error,
    });
  }
}

function fileUrl(): URL {
  try {
    // Bundlers copy a file that is named in this form. A plain `import()` would make them split the worker, which the
    // default worker format of Vite does not allow.
    return new URL('./worker-opfs.js', import.meta.url);
  } catch {
    // In a classic script, bundlers leave `import.meta.url` undefined.
    return new URL('./worker-opfs.js', location.href);
  }
}
