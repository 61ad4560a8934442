import { readFileSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import type { Plugin } from 'esbuild';

/**
 * Reads the student's file as TypeScript, whatever its name, and decodes it and the modules that it imports. Invalid
 * bytes are replaced: in an encoding such as Windows-1252, they occur in the template's comments, where they are harmless.
 */
export const SAVED_SOURCES: Plugin = {
  name: 'saved-sources',
  setup(build) {
    let hasEntry = false;
    build.onLoad({ filter: /./, namespace: 'file' }, ({ path }) => {
      // The entry point is loaded first, because only its contents lead to other files.
      const loader = hasEntry ? 'default' : 'ts';
      hasEntry = true;
      return { contents: legacyHookDecode(readFileSync(path)), loader };
    });
  },
};
