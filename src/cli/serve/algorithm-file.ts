import type { ServerResponse } from 'node:http';
import { messageOf } from '../../../signaling/requests/log.ts';
import { bundleModule, pathOf, type BundledModule } from '../common/bundle-module.ts';

/** How many bundles are kept for tabs that have not been reloaded since an edit. */
const MAX_VERSIONS = 100;

/** Describes why a file cannot be a user's algorithm. Resolves with null if it can. */
export function whyNoAlgorithm(file: string): Promise<string | null> {
  return bundleModule(file).then(
    () => null,
    (error: unknown) => `--algorithm: ${messageOf(error)}`,
  );
}

/** Serves a user's algorithm. Each bundle has its own path, so a tab keeps its version until it is reloaded. */
export class AlgorithmFile {
  /** By path: a bundle, or the reason why there is none. */
  readonly #versions = new Map<string, BundledModule | string>();

  constructor(private readonly file: string) {}

  /** Bundles the file again, and returns the bundle's path. */
  async currentPath(): Promise<string> {
    const version = await bundleModule(this.file).catch(messageOf);
    const path = typeof version === 'string' ? pathOf(this.file, version, version) : version.path;
    this.#versions.delete(path);
    this.#versions.set(path, version);
    for (const old of [...this.#versions.keys()].slice(0, -MAX_VERSIONS)) this.#versions.delete(old);
    return path;
  }

  async serve(path: string, response: ServerResponse): Promise<void> {
    // A tab may have loaded its configuration before this server started.
    if (!this.#versions.has(path)) await this.currentPath();
    const version = this.#versions.get(path) ?? 'The module has changed. Reload all tabs.';
    const isFound = typeof version !== 'string';
    response.writeHead(isFound ? 200 : 404, {
      'Content-Type': `text/${isFound ? 'javascript' : 'plain'}; charset=utf-8`,
      'Cache-Control': isFound ? 'private, max-age=31536000, immutable' : 'no-store',
    });
    response.end(isFound ? forDebuggers(version) : version);
  }
}

/** Only browsers get this comment. Node would apply the map to stacks, whose places would then be mapped twice. */
function forDebuggers({ text, sourceMap }: BundledModule): string {
  return `${text}//# sourceMappingURL=data:application/json;base64,${Buffer.from(sourceMap).toString('base64')}\n`;
}
