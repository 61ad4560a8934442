// Plugins that take unused features out of the library's dependencies. Each feature registers itself when its module loads,
// so no bundler can drop it.

import { readFileSync } from 'node:fs';
import { replaceIn } from './replace-in.mjs';

/**
 * The page only calls, and the worker only answers. `proxy` would need both halves of comlink on both sides. An import of
 * it fails the build.
 */
export function slimComlink() {
  return slim('comlink', /\/node_modules\/comlink\/dist\/esm\/comlink\.mjs$/, [
    ['["proxy", proxyTransferHandler],', ''],
    ['new FinalizationRegistry(', '/* @__PURE__ */ new FinalizationRegistry('],
    [/^export \{.*\};$/m, 'export { expose, transfer, wrap };'],
  ]);
}

/** The library never iterates over a store, an index or a cursor with `for await`. */
export function slimIdb() {
  return slim('idb', /\/node_modules\/idb\/build\/index\.js$/, [
    [/^const advanceMethodProps = [^]*(?=^export \{)/m, ''],
  ]);
}

function slim(name, id, edits) {
  return {
    name: `slim-${name}`,
    load: { filter: { id }, handler: (path) => replaceIn(name, readFileSync(path, 'utf8'), edits) },
  };
}
