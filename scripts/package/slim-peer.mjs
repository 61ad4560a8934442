// Builds simple-peer from its source, without the Node polyfills of its prebuilt bundle.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const STAND_INS = fileURLToPath(new URL('../../src/cluster/mesh/paths/node-stand-ins.ts', import.meta.url));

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
      handler: (id) =>
        readFileSync(id, 'utf8')
          .replaceAll(/\brequire\(('[\w-]+')\)/g, 'STAND_INS[$1]')
          .replace(
            'module.exports =',
            `import { STAND_INS } from ${JSON.stringify(STAND_INS)}\nexport default`,
          ),
    },
  };
}
