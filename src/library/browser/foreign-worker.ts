// Browsers start no worker from another origin, such as a CDN. A script of the page's own origin may load one.

/** The URLs of scripts, by their code. They last as long as the page, because each restart of a node needs them. */
const scripts = new Map<string, string>();

export function isForeign({ protocol, origin }: URL): boolean {
  // In a frame without its own URL, only the global `origin` is correct, but an app's variable may overwrite it.
  return protocol.startsWith('http') && origin !== location.origin && origin !== globalThis.origin;
}

/** Returns the URL of a script of this origin that loads a worker's file. Some bundlers make it a classic worker. */
export function loaderOf(file: URL, type: WorkerType = 'classic'): string {
  const href = JSON.stringify(file.href);
  // Bundler code in the worker resolves other files relative to `location`.
  const relocate = `Object.defineProperty(self, 'location', { value: new URL(${href}) });`;
  if (type === 'classic') return urlOf(`${relocate} importScripts(${href});`);
  // Imports run before statements. With `import()`, the worker would miss the page's first messages.
  // Firefox reports an import that a policy blocks only if its module has no other import.
  const modules = [relocate, `import ${href};`].map(urlOf);
  return urlOf(modules.map((url) => `import ${JSON.stringify(url)};`).join(' '));
}

function urlOf(code: string): string {
  const url = scripts.get(code) ?? URL.createObjectURL(new Blob([code], { type: 'text/javascript' }));
  scripts.set(code, url);
  return url;
}
