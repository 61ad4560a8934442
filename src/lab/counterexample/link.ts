import * as v from 'valibot';
import { fromBase64Url } from '../../shared/base/base64url.ts';
import { RecordingSchema, type Recording } from './recording.ts';

/** Precedes a recording's JSON in the zlib format, as base64url. The last letter is the format version. */
export const LINK_PREFIX = '#counterexample=a';
export const MAX_LINK_LENGTH = 500_000;
export const MAX_JSON_BYTES = 16_000_000;
/** Inflating expands data by a factor of at most 1,032, so one chunk exceeds the limit by at most 1 MB. */
const CHUNK_BYTES = 1024;

export type LinkProblem = 'damaged' | 'too-long' | 'other-version';

/** Decodes a link's fragment. It tolerates the trailing punctuation and percent-encoding that chat programs may add. */
export async function recordingIn(fragment: string): Promise<Recording | LinkProblem> {
  if (fragment.length > MAX_LINK_LENGTH) return 'too-long';
  const plain = fragment.replace(/%(2D|3D|5F)/gi, (code) => decodeURIComponent(code));
  const [, prefix, payload = ''] = /^(#counterexample=[a-z])([\w-]+)/.exec(plain) ?? [];
  const bytes = fromBase64Url(payload);
  if (prefix === undefined || bytes === null) return 'damaged';
  if (prefix !== LINK_PREFIX) return 'other-version';
  try {
    const json = await inflate(bytes);
    if (json === null) return 'too-long';
    // Stop at the first mistake. A short link can contain millions, and describing them all would exhaust the memory.
    const { success, output } = v.safeParse(RecordingSchema, JSON.parse(json), { abortEarly: true });
    return success ? output : 'damaged';
  } catch {
    // The checksum is wrong, the data is incomplete, or it is not JSON.
    return 'damaged';
  }
}

/** Returns null as soon as the text exceeds its limit. */
async function inflate(bytes: Uint8Array<ArrayBuffer>): Promise<string | null> {
  let offset = 0;
  const chunks = new ReadableStream<BufferSource>({
    pull(controller) {
      controller.enqueue(bytes.slice(offset, offset + CHUNK_BYTES));
      offset += CHUNK_BYTES;
      if (offset >= bytes.length) controller.close();
    },
  });
  const reader = chunks.pipeThrough(new DecompressionStream('deflate')).getReader();
  const decoder = new TextDecoder();
  let text = '';
  let size = 0;
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    size += part.value.length;
    if (size > MAX_JSON_BYTES) {
      await reader.cancel();
      return null;
    }
    text += decoder.decode(part.value, { stream: true });
  }
  return text;
}
