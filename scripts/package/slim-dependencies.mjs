// Plugins that take unused features out of the library's dependencies. Each feature registers itself when its module loads,
// or is a branch of a function that the library calls. So no bundler can drop it.

import { readFileSync } from 'node:fs';
import { replaceIn } from './replace-in.mjs';

/**
 * The page only calls, and the worker only answers. `proxy` would need both halves of comlink on both sides. An import of
 * it fails the build. The page only calls functions, and ends a worker by terminating it, so it never releases a proxy.
 */
export function slimComlink() {
  return slim('comlink', /\/node_modules\/comlink\/dist\/esm\/comlink\.mjs$/, [
    ['["proxy", proxyTransferHandler],', ''],
    // Assignments, `new` and further endpoints, on both sides.
    [/^ {8}(?:set|construct)\(_target, [^]*?^ {8}\},$/gm, ''],
    [/^ {12}if \((?:last === createEndpoint|prop === releaseProxy)\) \{\n[^]*?^ {12}\}$/gm, ''],
    [/^ {16}case "(?:SET|CONSTRUCT|ENDPOINT|RELEASE)"[^]*?^ {20}break;$/gm, ''],
    // The release of a proxy, by a call or by the garbage collector.
    [/^ *(?:throwIfProxyReleased\(isProxyReleased\)|registerProxy\(proxy, ep\));$/gm, ''],
    [/^const proxyFinalizers = [^]*?^ {4}\}\);$/m, ''],
    [/^ {12}if \(type === "RELEASE"[^]*?^ {12}\}$/m, ''],
    // A worker hears only its own page, so `expose` gets no list of origins.
    [/^ {8}if \(!isAllowedOrigin\([^]*?^ {8}\}$/m, ''],
    [/^export \{.*\};$/m, 'export { expose, transfer, wrap };'],
  ]);
}

/** The library uses no cursor and no index, and never iterates over a store with `for await`. */
export function slimIdb() {
  return slim('idb', /\/node_modules\/idb\/build\/index\.js$/, [
    [/^const advanceMethodProps = [^]*(?=^export \{)/m, ''],
    [/^ {4}if \(getCursorAdvanceMethods\(\)[^]*?^ {4}\}$/m, ''],
    [/^ {12}(?:IDBIndex|IDBCursor),$/gm, ''],
    ["prop.replace(/FromIndex$/, '')", 'prop'],
    ['prop !== targetFuncName', 'false'],
  ]);
}

/** The library uses no stream and no dictionary, sets the level and the size of the tables, and reads no text of an error. */
export function slimFflate() {
  return slim('fflate', /\/node_modules\/fflate\/esm\/browser\.js$/, [
    [/^ {8}if \(opt\.dictionary\) \{\n[^]*?^ {8}\}$/m, ''],
    [/opt\.mem == null \? .* : (\(12 \+ opt\.mem\))/, '$1'],
    // The state that a stream keeps between its chunks, and level 0.
    [/^ {8}if \(!lst\) \{\n[^]*?^ {8}\}$/m, ''],
    [/^ {4}else \{\n {8}var z = Math\.max\(s, wi \+ lst\);[^]*?^ {4}\}$/m, ''],
    [/^var ec = \[\n[^]*?^\];$/m, 'var ec = [];'],
    // This tests the browser's `TextDecoder`, for the streams of text.
    [/^try \{\n {4}td\.decode\([^]*?^catch \(e\) \{ \}$/m, ''],
  ]);
}

function slim(name, id, edits) {
  return {
    name: `slim-${name}`,
    load: { filter: { id }, handler: (path) => replaceIn(name, readFileSync(path, 'utf8'), edits) },
  };
}
