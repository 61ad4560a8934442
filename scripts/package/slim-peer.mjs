// Builds simple-peer from its source, without the Node polyfills of its prebuilt bundle, and without the parts that
// `Connection` never runs.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { replaceIn } from './replace-in.mjs';

const STAND_INS = fileURLToPath(new URL('../../src/cluster/mesh/paths/node-stand-ins.ts', import.meta.url));

/** Only an app with audio, video or a Node stream calls these methods. */
const UNCALLED = ['addTrack', 'replaceTrack', 'removeTrack', 'removeStream', 'address', '_read', '_write'];
/** simple-peer calls these methods itself. They do something only for audio, video or a Node stream. */
const IDLE = [
  'addStream',
  'addTransceiver',
  '_requestMissingTransceivers',
  '_onTrack',
  '_onFinish',
  '_onInterval',
  '_onChannelBufferedAmountLow',
];

const method = (name) => new RegExp(`^  ${name} \\(.*\\) \\{(?:\\}|\\n[^]*?^  \\})$`, 'm');

const EDITS = [
  ...UNCALLED.map((name) => [method(name), '']),
  ...IDLE.map((name) => [method(name), `  ${name} () {}`]),
  // This sends what `_write` got before the connection was open.
  [/^ {8}if \(this\._chunk\) \{\n[^]*?^ {8}\}$/m, ''],
  // This finds the addresses of both ends, for `address` and the debug log.
  [/^ {10}let local = localCandidates\[[^]*?(?=^ {8}\}$)/m, ''],
  // No supported browser has the form of `getStats` with a callback.
  [/ else if \(this\._pc\.getStats\.length > 0\) \{\n[^]*?^ {4}\}(?= else \{$)/m, ''],
  // `Connection` always names the STUN servers.
  [/^ {2}iceServers: \[\n[^]*?^ {2}\],$/m, ''],
  // A build has no debug log.
  [method('_debug'), ''],
  [/^ *this\._debug\((?:.*\)|\n[^]*?^ *\))$/gm, ''],
  [/^const debug = .*$/m, ''],
  // `Connection` reads only the message of an error.
  [/\berrCode\((.*), '[A-Z_]+'\)/g, '$1'],
  [/^const errCode = .*$/m, ''],
  [/\brequire\(('[\w-]+')\)/g, 'STAND_INS[$1]'],
  ['module.exports =', () => `import { STAND_INS } from ${JSON.stringify(STAND_INS)}\nexport default`],
];

/**
 * A plugin for Rolldown and Vite. Without it, a browser gets the prebuilt bundle, as in `npm run dev`.
 */
export function slimPeer() {
  return {
    name: 'slim-peer',
    apply: 'build',
    enforce: 'pre',
    resolveId: {
      filter: { id: /^#simple-peer$/ },
      handler: () => createRequire(import.meta.url).resolve('simple-peer'),
    },
    load: {
      filter: { id: /\/node_modules\/simple-peer\/index\.js$/ },
      handler: (id) => replaceIn('simple-peer', readFileSync(id, 'utf8'), EDITS),
    },
  };
}
