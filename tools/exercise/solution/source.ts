import { readFileSync } from 'node:fs';
import type { Plugin } from 'esbuild';
import { encodingOf } from '../../../src/shared/text/decode.ts';

/** The formats that a text editor or word processor may save instead of plain text, by their first bytes. */
const OTHER_FORMATS: readonly (readonly [start: RegExp, name: string])[] = [
  [/^\{\\rtf/, 'rich text (RTF)'],
  [/^PK\p{Cc}{2}|^\xD0\xCF/u, 'a word processor document or an archive'],
  [/^%PDF/, 'a PDF document'],
  [/^\s*<(?:!doctype|html)/i, 'a web page'],
  [/^(?:\xFF\xFE|[^\0]\0)\0\0|^\0\0/, 'UTF-32 or binary data'],
];

/** Reads the student's file as TypeScript, whatever its name, and decodes it and the modules that it imports. */
export const SAVED_SOURCES: Plugin = {
  name: 'saved-sources',
  setup(build) {
    let hasEntry = false;
    build.onLoad({ filter: /./, namespace: 'file' }, ({ path }) => {
      // The entry point is loaded first, because only its contents lead to other files.
      const loader = hasEntry ? 'default' : 'ts';
      hasEntry = true;
      const bytes = readFileSync(path);
      const start = bytes.toString('latin1', 0, 64);
      const format = OTHER_FORMATS.find(([pattern]) => pattern.test(start))?.[1];
      if (format === undefined) return { contents: decodeSource(bytes), loader };
      return { errors: [{ text: `${path} is ${format}. Save it as plain text in UTF-8.` }] };
    });
  },
};

/**
 * Replaces invalid bytes instead of rejecting them. In a legacy encoding such as Windows-1252, they occur in the
 * template's comments, where they are harmless. In code, they cause a syntax error that shows the line.
 */
function decodeSource(bytes: Uint8Array): string {
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
  // `copy` in cmd.exe can append Ctrl+Z as an end-of-file mark.
  return text.endsWith('\x1A') ? text.slice(0, -1) : text;
}
