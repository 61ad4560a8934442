// The package's `worker-opfs.js`.

import * as opfs from '../storage/opfs-storage.ts';

export * from '../storage/opfs-storage.ts';

declare global {
  /** An app's bundler may turn this file into a classic script, which has no exports. */
  var tabraftOpfs: typeof opfs | undefined;
}

globalThis.tabraftOpfs = opfs;
