import type { Bundle } from './bundle.ts';
import { LoadError } from './errors.ts';
import { partsOf } from './path.ts';

/** Imports the bundle with this path from the server, in a browser. */
export async function importBundle(path: string, url: string): Promise<Bundle> {
  try {
    return (await import(/* @vite-ignore */ url)) as Bundle;
  } catch (cause) {
    // The browser does not say why an import failed, but the server's response does.
    const response = await fetch(url).catch(() => null);
    if (response?.ok === true) throw cause;
    const reason = (await response?.text()) ?? `${partsOf(path).file}: the server is not responding`;
    throw new LoadError(reason, { cause });
  }
}
