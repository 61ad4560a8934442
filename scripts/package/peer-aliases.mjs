// simple-peer is written for Node, and polyfills make up three quarters of its prebuilt bundle. These aliases select its
// unmodified source instead, and resolve its imports to src/tab/webrtc/shims. The shims cover what `Connection` uses: events,
// signals and `send`. A shim's export named 'module.exports' is the value that `require` returns.

import { fileURLToPath } from 'node:url';

const SHIMS = [
  'buffer',
  'debug',
  'err-code',
  'get-browser-rtc',
  'queue-microtask',
  'randombytes',
  'readable-stream',
];

const pathOf = (name) => fileURLToPath(new URL(`../../src/tab/webrtc/shims/${name}.ts`, import.meta.url));

/** The `resolve.alias` option for Rolldown and Vite. */
export const PEER_ALIASES = {
  '#simple-peer': 'simple-peer',
  ...Object.fromEntries(SHIMS.map((name) => [name, pathOf(name)])),
};
