// Browsers refuse to start a worker from another origin, such as a CDN, so a same-origin script imports it instead.

/** Blob URLs, keyed by script source. They are never revoked, because every node restart needs them. */
const scripts = new Map<string, string>();

export function isForeign({ protocol, origin }: URL): boolean {
  // Compare with both origins. `location.origin` is wrong in a frame without its own URL, and an app's variable may
  // have overwritten the global `origin`.
  return protocol.startsWith('http') && origin !== location.origin && origin !== globalThis.origin;
}

/**
 * Returns a same-origin blob URL for a script that loads the cross-origin worker `file`. Both worker types are
 * supported, because some bundlers turn module workers into classic ones.
 */
export function loaderOf(file: URL, type: WorkerType = 'classic'): string {
  const href = JSON.stringify(file.href);
  // Override `location`, because bundler code in the worker resolves other files relative to it.
  const relocate = `Object.defineProperty(self, 'location', { value: new URL(${href}) });`;
  if (type === 'classic') return urlOf(`${relocate} importScripts(${href});`);
  // The loader statically imports two modules, because a dynamic `import()` would miss the page's first messages. The
  // first module runs `relocate`, which as a plain statement would run only after all imports. The second imports just
  // the worker's file, because Firefox reports a blocked import only if it is a module's only import.
  const modules = [relocate, `import ${href};`].map(urlOf);
  return urlOf(modules.map((url) => `import ${JSON.stringify(url)};`).join(' '));
}

function urlOf(code: string): string {
  const url = scripts.get(code) ?? URL.createObjectURL(new Blob([code], { type: 'text/javascript' }));
  scripts.set(code, url);
  return url;
}
