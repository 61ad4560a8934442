// Keeps the library's browser code out of the tools' bundles.

import { relative } from 'node:path';
import { ROOT } from '../setup/setup.mjs';

const ONLY_EXPORTS = /^src\/(?:core|node|rooms\/library|tab)\/|node_modules\/(?:simple-peer|idb)\//;

/**
 * Whether a bundle needs a module even if it uses none of its exports. The simulator and the timeline import the
 * library's entries for a few names. Without this, each would also get WebRTC and IndexedDB code that never runs.
 */
export function hasSideEffects(id) {
  return !ONLY_EXPORTS.test(relative(ROOT, id).replaceAll('\\', '/'));
}
