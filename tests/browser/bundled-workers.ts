import { resolve } from 'node:path';
import { build } from 'esbuild';
import type { Plugin } from 'vite';

/** Serves each worker as one bundle. A worker would otherwise load hundreds of modules at each start. */
export const bundledWorkers: Plugin = {
  name: 'bundled-workers',
  enforce: 'pre',
  async load(id) {
    const [file = '', query] = id.split('?');
    if (!new URLSearchParams(query).has('worker_file')) return null;
    const { metafile, outputFiles } = await build({
      metafile: true,
      write: false,
      entryPoints: [file],
      bundle: true,
      format: 'esm',
      target: 'es2022',
      logLevel: 'error',
    });
    for (const input of Object.keys(metafile.inputs)) this.addWatchFile(resolve(input));
    return outputFiles[0]?.text;
  },
};
