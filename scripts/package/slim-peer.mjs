// Builds simple-peer from its source, without the Node polyfills of its prebuilt bundle, and without the parts that
// `Connection` never runs.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { replaceIn } from './replace-in.mjs';

const STAND_INS = fileURLToPath(new URL('../../src/cluster/mesh/paths/node-stand-ins.ts', import.meta.url));

/** Only audio, video, a Node stream or the debug log needs these methods. */
const UNUSED_METHODS = [
  'addStream',
  'addTrack',
  'addTransceiver',
  'replaceTrack',
  'removeTrack',
  'removeStream',
  'address',
  'get bufferSize',
  'get connected',
  '_read',
  '_write',
  '_requestMissingTransceivers',
  '_onTrack',
  '_onFinish',
  '_onInterval',
  '_onChannelBufferedAmountLow',
  '_debug',
];
/** Only those methods read these fields. */
const UNUSED_FIELDS = [
  '_id',
  'streams',
  '(?:remote|local)(?:Address|Family|Port)',
  '_sendersAwaitingStable',
  '_senderMap',
  '_remoteTracks',
  '_remoteStreams',
  '_chunk',
  '_cb',
  '_interval',
  '_onFinishBound',
  'readable',
];
/** The first lines of the statements that call those methods, or use those fields. */
const UNUSED_STATEMENTS = [
  'if (this.streams) {',
  'this._pc.ontrack = event => {',
  'this._pc.ontrack = null',
  'if (data.transceiverRequest && this.initiator) {',
  'if (!this.initiator) this._requestMissingTransceivers()',
  'this._sendersAwaitingStable.forEach(sender => {',
  'if (this._chunk) {',
  "this.once('finish', this._onFinishBound)",
  "if (this._onFinishBound) this.removeListener('finish', this._onFinishBound)",
  'if (!this._readableState.ended) this.push(null)',
  'if (!this._writableState.finished) this.end()',
  'if (data instanceof ArrayBuffer) data = Buffer.from(data)',
  "if (typeof this._channel.bufferedAmountLowThreshold === 'number') {",
  "if (typeof this._channel.bufferedAmountLowThreshold !== 'number') {",
  'this._channel.onbufferedamountlow = () => {',
  'clearInterval(this._interval)',
  // `Connection` passes parsed signals, and listens to none of these events.
  "if (typeof data === 'string') {",
  "this.emit('negotiated')",
  "this.emit('iceTimeout')",
  "this.emit('signalingStateChange', this._pc.signalingState)",
  'Peer.WEBRTC_SUPPORT = !!getBrowserRTC()',
  // This fills a table that only `address` needs.
  "if (item.type === 'remotecandidate' || item.type === 'remote-candidate') {",
];

const method = (name) => new RegExp(`^  ${name} \\(.*\\) \\{(?:\\}|\\n[^]*?^  \\})$`, 'm');
/** Matches a statement by its first line. If that opens a block, the statement ends at the next line with the same indentation. */
const statement = (line) => new RegExp(`^( *)${line}(?:(?<=\\{)\\n[^]*?^\\1\\}\\)?|(?<!\\{))$`, 'gm');
const literally = (text) => text.replace(/[.()|]/g, '\\$&');

function withPrivateNames(peerClass) {
  const code = peerClass.replace(/(?<=\bthis\.|^ {2})_(?!pc\b|channel\b)/gm, '#');
  const fields = new Set(code.match(/(?<=\bthis\.)#\w+(?= = )/g));
  return code.replace('{', `{ ${[...fields].join('; ')};`);
}

const EDITS = [
  ...UNUSED_METHODS.map((name) => [method(name), '']),
  ...UNUSED_STATEMENTS.map((line) => [statement(literally(line)), '']),
  // This finds the addresses of both ends, for `address` and the debug log.
  [/^ {10}let local = localCandidates\[[^]*?(?=^ {8}\}$)/m, ''],
  ...UNUSED_FIELDS.map((name) => [statement(`this\\.${name} = .*`), '']),
  // No supported browser has the form of `getStats` with a callback, or reports with a list of values.
  ['reports.push(flattenValues(report))', 'reports.push(report)'],
  [/ else if \(this\._pc\.getStats\.length > 0\) \{\n[^]*?^ {4}\}(?= else \{$)/m, ''],
  [/this\._pc\.getStats\.length === 0 \|\| this\._isReactNativeWebrtc/, 'true'],
  [statement('this\\._isReactNativeWebrtc = .*'), ''],
  // `Connection` sets none of these options.
  [/\bopts\.(?:channelName|channelConfig|offerOptions|answerOptions|allowHalfTrickle)\b/g, 'undefined'],
  ["opts.wrtc && typeof opts.wrtc === 'object'", 'false'],
  [/^ *(?:this\.sdpTransform|(?:offer|answer)\.sdp) = (?:opts|this)\.sdpTransform\b.*$/gm, ''],
  // `Connection` always names the STUN servers.
  [/^ {2}iceServers: \[\n[^]*?^ {2}\],$/m, ''],
  // A build has no debug log.
  [/^ *this\._debug\((?:.*\)|\n[^]*?^ *\))$/gm, ''],
  [/^const debug = .*$/m, ''],
  // `Connection` reads only the message of an error.
  [/\berrCode\((.*), '[A-Z_]+'\)/g, '$1'],
  [/^const (?:errCode|\{ Buffer \}) = .*$/gm, ''],
  // A minifier shortens names with `#`. `Connection` reads `_pc` and `_channel`.
  [/^class Peer [^]*?^\}$/m, withPrivateNames],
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
