import { deflateSync, inflateSync } from 'fflate';
import * as v from 'valibot';
import { crc32 } from '../../core/raft/checksum.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base/base64url.ts';
import { isBefore, MAX_ACTS, MAX_RUN_MS, ScriptSchema, type Script } from './script.ts';

/** A link is `#s=`, a version letter, and in base64url a CRC-32 and the deflated JSON of a script. */
const PREFIX = '#s=';
const VERSION = 'a';
const MAX_JSON_BYTES = 1_000_000;
/** Deflate shrinks by a factor of 1,032 at most. So this limit bounds the time that a link can take to read. */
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

/** Chat programs may add punctuation at the end of a link, or encode its characters. */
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

/** The checksum is correct, so an unreadable script comes from another release. */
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
