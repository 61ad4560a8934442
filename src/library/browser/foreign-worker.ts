// Browsers refuse to start a worker from another origin, such as a CDN, so a same-origin script imports it instead.

/** Blob URLs, keyed by script source. They are never revoked, because every node restart needs them. */
const scripts = new Map<string, string>();

export function isForeign({ protocol, origin }: URL): boolean {
  // Compare with both origins. `location.origin` is wrong in a frame without its own URL, and an app's variable may
  // have overwritten the global `origin`.
  return protocol.startsWith('http') && origin !== location.origin && origin !== globalThis.origin;
}

/** Returns the URL of a script of this origin that loads a worker's file. Some bundlers make it a classic worker. */
export function loaderOf(file: URL, type: WorkerType = 'classic'): string {
  const href = JSON.stringify(file.href);
  // Override `location`, because bundler code in the worker resolves other files relative to it.
  const relocate = `Object.defineProperty(self, 'location', { value: new URL(${href}) });`;
  if (type === 'classic') return urlOf(`${relocate} importScripts(${href});`);
  // Use two statically imported modules. `relocate` needs its own, because imports run before statements, and a dynamic
  // `import()` would miss the page's first messages. The file's import needs its own too, because Firefox reports a
  // blocked import only if it is the module's only one.
  const modules = [relocate, `import ${href};`].map(urlOf);
  return urlOf(modules.map((url) => `import ${JSON.stringify(url)};`).join(' '));
}

function urlOf(code: string): string {
  const url = scripts.get(code) ?? URL.createObjectURL(new Blob([code], { type: 'text/javascript' }));
  scripts.set(code, url);
  return url;
}
