import { adviceForLinkedFile } from '../../../shared/base/vite-advice.ts';
import { isForeign } from './foreign-worker.ts';

const GENERAL =
  'tabraft’s worker.js must be next to the script that contains the library, or the ' +
  'option "worker" must say where it is. Some bundlers need extra configuration: see docs/frameworks.md in the ' +
  'tabraft package.';

/**
 * Whether `new Worker` threw because the page requires Trusted Types. Firefox's message says "Sink type" instead of
 * "TrustedScriptURL".
 */
export function isUntrustedUrl(error: unknown): boolean {
  return /TrustedScriptURL|Sink type/.test(String(error));
}

/**
 * Tells a developer what to do about a worker that has never loaded. `file` is null if its address is unknown. `error`
 * is what `new Worker` has thrown, if anything.
 */
export function adviceFor(file: URL | null, error?: unknown): string {
  if (file === null || file.protocol === 'data:') return GENERAL;
  return `Its address is ${file.href}. ${isUntrustedUrl(error) ? trustedTypesRemedyFor(file) : remedyFor(file)}`;
}

function trustedTypesRemedyFor(file: URL): string {
  const remedy = 'The page requires Trusted Types, so createScriptURL of the policy "default" must accept';
  // A cross-origin worker starts from a blob URL instead of the app's TrustedScriptURL, so the policy must allow it.
  if (isForeign(file)) return `${remedy} URLs that start with blob:${location.origin}/.`;
  return `${remedy} that address. Or let a function in the option "worker" start it from a TrustedScriptURL.`;
}

/** The browser gives no reason for the failure, so this lists the likely causes for the URL. */
function remedyFor(file: URL): string {
  // The dev server of Vite 6 and 7 moves the library into this folder.
  if (file.pathname.includes('/.vite/deps/'))
    return "Vite has moved tabraft away from its worker. Add the plugin of tabraft/vite, or set optimizeDeps.exclude to ['tabraft'].";
  const linked = adviceForLinkedFile(file);
  if (linked !== null) return linked;
  // Chrome blocks workers on `file:` pages, but Electron allows them, so mention this only as a possible cause.
  if (location.protocol === 'file:')
    return `${GENERAL} Browsers may block workers on file: pages, so serve the folder, for example with npx --no-install tabraft --serve.`;
  const policy = 'A Content-Security-Policy must allow it, with';
  if (isForeign(file))
    return `${GENERAL} A file of another origin needs CORS. ${policy} worker-src blob: ${file.origin}, and that origin in script-src.`;
  return `${GENERAL} ${policy} worker-src 'self'. The file needs the Content-Type text/javascript, and the page's Cross-Origin-Embedder-Policy if it has one.`;
}
