import { extname } from 'node:path';
import { mimes } from 'mrmime';

/** `mrmime` omits vendor-specific types. */
const TYPES = new Map(
  Object.entries({
    ...mimes,
    eot: 'application/vnd.ms-fontobject',
    flac: 'audio/flac',
    ico: 'image/x-icon',
    m3u8: 'application/vnd.apple.mpegurl',
  }),
);

/** The `Content-Type` for a file's name. */
export function mediaTypeOf(name: string): string {
  const type = TYPES.get(extname(name).slice(1).toLowerCase()) ?? 'application/octet-stream';
  return /^text\/|json$/.test(type) ? `${type}; charset=utf-8` : type;
}

/** Most images, fonts, audio and video are compressed already. */
export function isCompressible(mediaType: string): boolean {
  return /^text\/|[/+](?:json|xml|wasm|ttf|otf|bmp|x-icon)\b/.test(mediaType);
}
