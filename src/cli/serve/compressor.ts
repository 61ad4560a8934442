import Negotiator from 'negotiator';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompress, constants, gunzip, gzip } from 'node:zlib';
import { isCompressible } from './media-types.ts';

/** A content coding of HTTP. Its functions run outside the main thread. */
interface Encoding {
  readonly name: string;
  /** The file extension of a precompressed file. */
  readonly extension: string;
  compress(content: Buffer): Promise<Buffer>;
  decompress(content: Buffer, options: { maxOutputLength: number }): Promise<Buffer>;
}

/**
 * A medium quality, because the first visitor waits for compression. The maximum, 11, saves another tenth but is far
 * slower.
 */
const BROTLI_OPTIONS = { params: { [constants.BROTLI_PARAM_QUALITY]: 6 } };

/** In order of preference. */
const ENCODINGS: readonly Encoding[] = [
  {
    name: 'br',
    extension: '.br',
    compress: (content) => promisify(brotliCompress)(content, BROTLI_OPTIONS),
    decompress: promisify(brotliDecompress),
  },
  { name: 'gzip', extension: '.gz', compress: promisify(gzip), decompress: promisify(gunzip) },
];

/** One version of a file. */
export interface FileVersion {
  readonly path: string;
  /** Its entity tag, which changes with the content. */
  readonly tag: string;
  readonly mediaType: string;
  readonly sizeBytes: number;
  read(): Promise<Buffer>;
}

export interface CompressedCopy {
  readonly encoding: string;
  /** The ETag. It is weak, because another server may compress the same file to different bytes. */
  readonly tag: string;
  readonly content: Buffer;
}

interface Entry {
  readonly tag: string;
  /** Null: the file has no copy in this encoding. */
  readonly content: Promise<Buffer | null>;
  readonly sizeBytes: number;
}

/** The types of `negotiator` lack its option `preferred`, which ranks encodings that the client rates equally. */
interface EncodingNegotiator {
  encodings(available: readonly string[], options: { preferred: readonly string[] }): string[];
}

/** Smaller files are not compressed, because they fit into one packet anyway. */
const MIN_FILE_BYTES = 1024;
/** Larger files are not compressed, because compression loads the whole file into memory. */
const MAX_FILE_BYTES = 64 * 1024 * 1024;
const MAX_KEPT_BYTES = 128 * 1024 * 1024;
/** The overhead charged per entry, so that the byte limit also bounds the number of entries. */
const ENTRY_BYTES = 1024;

const OFFERED = [...ENCODINGS.map(({ name }) => name), 'identity'];

/** Compresses each version of a file once for each encoding, and keeps the copies in memory. */
export class Compressor {
  /** By encoding and path. The least recently used entry is first. */
  readonly #entries = new Map<string, Entry>();
  #keptBytes = 0;

  constructor(private readonly maxKeptBytes = MAX_KEPT_BYTES) {}

  /** Returns the file in the best encoding that the client accepts, or null to send it uncompressed. */
  async copyFor(
    request: Pick<IncomingMessage, 'headers'>,
    file: FileVersion,
  ): Promise<CompressedCopy | null> {
    if (file.sizeBytes > MAX_FILE_BYTES) return null;
    const negotiator: EncodingNegotiator = new Negotiator(request);
    for (const name of negotiator.encodings(OFFERED, { preferred: OFFERED })) {
      const encoding = ENCODINGS.find((one) => one.name === name);
      if (encoding === undefined) return null;
      const content = await this.#contentOf(file, encoding);
      if (content !== null) return { encoding: name, tag: `W/${file.tag.slice(0, -1)}-${name}"`, content };
    }
    return null;
  }

  async #contentOf(file: FileVersion, encoding: Encoding): Promise<Buffer | null> {
    const key = `${encoding.name} ${file.path}`;
    const known = this.#entries.get(key);
    if (known?.tag === file.tag) {
      this.#keep(key, known);
      return known.content;
    }
    const entry: Entry = { tag: file.tag, content: encode(file, encoding), sizeBytes: ENTRY_BYTES };
    this.#keep(key, entry);
    try {
      const content = await entry.content;
      if (this.#entries.get(key) === entry) {
        this.#keep(key, { ...entry, sizeBytes: ENTRY_BYTES + (content?.length ?? 0) });
      }
      return content;
    } catch (error) {
      // The next request tries again.
      this.#drop(key);
      throw error;
    }
  }

  #keep(key: string, entry: Entry): void {
    this.#drop(key);
    this.#entries.set(key, entry);
    this.#keptBytes += entry.sizeBytes;
    for (const oldest of this.#entries.keys()) {
      if (this.#keptBytes <= this.maxKeptBytes) return;
      this.#drop(oldest);
    }
  }

  #drop(key: string): void {
    this.#keptBytes -= this.#entries.get(key)?.sizeBytes ?? 0;
    this.#entries.delete(key);
  }
}

async function encode(file: FileVersion, encoding: Encoding): Promise<Buffer | null> {
  const prebuilt = await readFile(`${file.path}${encoding.extension}`).catch(() => null);
  if (prebuilt !== null && (await isCopyOf(file, prebuilt, encoding))) return prebuilt;
  if (file.sizeBytes < MIN_FILE_BYTES || !isCompressible(file.mediaType)) return null;
  return encoding.compress(await file.read());
}

/** Compares contents, because a precompressed file may be incomplete or stale, and copying changes timestamps. */
async function isCopyOf(file: FileVersion, prebuilt: Buffer, encoding: Encoding): Promise<boolean> {
  const content = await encoding.decompress(prebuilt, { maxOutputLength: file.sizeBytes }).catch(() => null);
  return content?.equals(await file.read()) === true;
}
