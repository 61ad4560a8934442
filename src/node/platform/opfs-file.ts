// The entry point from which the package's `worker-opfs.js` is built.

import * as opfs from '../storage/opfs-storage.ts';

export * from '../storage/opfs-storage.ts';

declare global {
  /**
   * The module's exports, also published as a global because an app's bundler may turn this file into a classic script.
   */
  var tabraftOpfs: typeof opfs | undefined;
}

globalThis.tabraftOpfs = opfs;
