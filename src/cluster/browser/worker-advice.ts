import { isForeign } from './foreign-worker.ts';

const GENERAL =
  'The file worker.js of tabraft must be beside the script that holds the library, or the ' +
  'option "worker" must say where it is. Some bundlers need a line of configuration for that: docs/frameworks.md of the ' +
  'package shows it for each. A Content-Security-Policy must allow it, too (worker-src).';

/** Tells a developer what to do about a worker that has never loaded. `file` is null if its address is unknown. */
export function adviceFor(file: URL | null): string {
  if (file === null || file.protocol === 'data:') return GENERAL;
  return `Its address is ${file.href}. ${remedyFor(file)}`;
}

function remedyFor(file: URL): string {
  // The dev server of Vite 6 and 7 moves the library into this folder.
  if (file.pathname.includes('/.vite/deps/'))
    return "Vite has moved tabraft away from its worker. Add the plugin of tabraft/vite, or set optimizeDeps.exclude to ['tabraft'].";
  if (file.pathname.includes('/@fs/'))
    return 'Vite serves no worker from outside the project. Add the plugin of tabraft/vite, or add the folder of tabraft to server.fs.allow.';
  if (isForeign(file)) return `${GENERAL} A file of another origin also needs CORS, and blob: in worker-src.`;
  return GENERAL;
}
