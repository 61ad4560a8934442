import { promisify } from 'node:util';
import { brotliCompress, brotliDecompress, constants, gunzip, gzip } from 'node:zlib';

/** A content coding of HTTP. Its functions run outside the main thread. */
export interface Encoding {
  readonly name: string;
  /** The file extension of a precompressed file. */
  readonly extension: string;
  compress(content: Buffer): Promise<Buffer>;
  decompress(content: Buffer, options: { maxOutputLength: number }): Promise<Buffer>;
}

/** The first visitor waits for the compression. The highest quality, 11, saves another tenth, and is far slower. */
const BROTLI_OPTIONS = { params: { [constants.BROTLI_PARAM_QUALITY]: 6 } };

/** In order of preference. */
export const ENCODINGS: readonly Encoding[] = [
  {
    name: 'br',
    extension: '.br',
    compress: (content) => promisify(brotliCompress)(content, BROTLI_OPTIONS),
    decompress: promisify(brotliDecompress),
  },
  { name: 'gzip', extension: '.gz', compress: promisify(gzip), decompress: promisify(gunzip) },
];
