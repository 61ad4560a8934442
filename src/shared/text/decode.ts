import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

export const UNDECODABLE = 'it is neither UTF-8 nor UTF-16 with a byte-order mark; save it as UTF-8';

/** Decodes a whole file. Throws if it has invalid bytes. */
export function decodeText(bytes: Uint8Array): string {
  return new TextFileDecoder().decode(bytes, true);
}

/** Decodes a file piece by piece: as UTF-8, unless its first piece starts with a byte-order mark of UTF-16. */
export class TextFileDecoder {
  #decoder: TextDecoder | null = null;

  /** `invalidBytes`: whether `decode` throws at invalid bytes, or returns U+FFFD in their place. */
  constructor(private readonly invalidBytes: 'throw' | 'replace' = 'throw') {}

  decode(piece: Uint8Array, isLast: boolean): string {
    this.#decoder ??= new TextDecoder(getBOMEncoding(piece) ?? 'utf-8', {
      fatal: this.invalidBytes === 'throw',
    });
    try {
      return this.#decoder.decode(piece, { stream: !isLast });
    } catch (cause) {
      throw cause instanceof TypeError ? new Error(UNDECODABLE, { cause }) : cause;
    }
  }
}
