import { build } from 'vite';
import { ROOT } from './fixtures.ts';

/** Builds the page as a release of this version would be, in place of what the folder has. */
export async function buildVersion(version: string, outDir: string): Promise<void> {
  await build({
    root: ROOT,
    logLevel: 'warn',
    plugins: [
      {
        name: 'other-version',
        enforce: 'pre',
        transform: {
          filter: { id: /\/package\.json$/ },
          handler: (code) => ({
            code: code.replace(/"version": "[^"]+"/, `"version": "${version}"`),
            map: null,
          }),
        },
      },
    ],
    build: { outDir, emptyOutDir: true, sourcemap: false },
  });
}
