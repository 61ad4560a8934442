import { deflateSync, inflateSync } from 'fflate';
import * as v from 'valibot';
import { crc32 } from '../../core/raft/checksum.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base/base64url.ts';
import { isBefore, MAX_ACTS, MAX_RUN_MS, ScriptSchema, type Script } from './script.ts';

/**
 * A link consists of `#s=`, a version letter and a base64url payload: a CRC-32 followed by a script's deflated JSON.
 */
const PREFIX = '#s=';
const VERSION = 'b';
const MAX_JSON_BYTES = 1_000_000;
/** Bounds the time to decode a link, because inflating expands data by a factor of at most 1,032. */
const MAX_LINK_LENGTH = 32_000;

/** A compression dictionary of strings that are common in scripts. Changing it requires a new version letter. */
const DICTIONARY = new TextEncoder().encode(
  '"read-register""write-register""transfer""time-out""restart""crash""delay""campaign""hold","messages":["appendRequest","snapshotRequest"]' +
    '["clear-rules",["lesson:["set-rules",[{"id":"isolate:A:out","kind":"drop","from":"A"},{"id":"isolate:A:in","kind":"drop","to":"A"}]]],' +
    '["write","A",[{"op":"SET","key":"x","val":"1"}],5000]],{"setup":{"kind":"seed","nodes":null,"algorithm":"raft",' +
    '{"setup":{"kind":"free","seed":1,"nodes":3,"load":"none","mutant":null},"steps":[[[]],"at":[],"hash":"',
);

export type LinkProblem = 'damaged' | 'too-long' | 'other-version';

export function linkOf(script: Script): string {
  const packed = deflateSync(new TextEncoder().encode(JSON.stringify(script)), {
    level: 9,
    dictionary: DICTIONARY,
  });
  const bytes = new Uint8Array(4 + packed.length);
  new DataView(bytes.buffer).setUint32(0, crc32(packed));
  bytes.set(packed, 4);
  return PREFIX + VERSION + toBase64Url(bytes);
}

/**
 * Decodes the script in a link. It tolerates the trailing punctuation and percent-encoding that chat programs may add.
 */
export function scriptIn(fragment: string): Script | LinkProblem {
  if (fragment.length > MAX_LINK_LENGTH) return 'too-long';
  const plain = fragment.replace(/%(2D|3D|5F)/gi, (code) => decodeURIComponent(code));
  const [, version, text = ''] = /^#s=([a-z])([\w-]+)/.exec(plain) ?? [];
  const bytes = fromBase64Url(text);
  if (bytes === null || bytes.length <= 4) return 'damaged';
  const packed = bytes.subarray(4);
  if (new DataView(bytes.buffer, bytes.byteOffset).getUint32(0) !== crc32(packed)) return 'damaged';
  if (version !== VERSION) return 'other-version';
  return parsed(packed);
}

/** Parses a script whose checksum has been verified, so that an unreadable one must come from another release. */
function parsed(packed: Uint8Array): Script | LinkProblem {
  let json: unknown;
  try {
    const unpacked = inflateSync(packed, { dictionary: DICTIONARY });
    if (unpacked.length > MAX_JSON_BYTES) return 'too-long';
    json = JSON.parse(new TextDecoder().decode(unpacked));
  } catch {
    return 'damaged';
  }
  const { success, output } = v.safeParse(ScriptSchema, json);
  if (!success) return 'other-version';
  const { steps, at } = output;
  if (steps.length > MAX_ACTS || at[1] > MAX_RUN_MS) return 'too-long';
  const isInOrder = steps.every(([position], place) => !isBefore(steps[place + 1]?.[0] ?? at, position));
  return isInOrder ? output : 'damaged';
}
