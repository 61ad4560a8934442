/** The Vite plugin, exported as `tabraft/vite` (docs/frameworks.md). */

import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  createSignalingServer,
  type HttpServer,
  type SignalingOptions,
} from '../../../../signaling/index.ts';
import { hintsOf, urlOf, type BuiltFile, type BuiltFiles, type HintTag } from './vite-hints.ts';

export type { BuiltFile, BuiltFiles, HintTag };

/** The global that `src/rooms/library/open/hot-updates.ts` reads. The plugin finds the library's modules by this name. */
const HOT_UPDATES = 'tabraft/hot-updates';
/** This is appended to the library, not added to the HTML, which frameworks with server rendering do not give to Vite. */
const COUNT_HOT_UPDATES = `
if (import.meta.hot) {
  const count = Symbol.for('${HOT_UPDATES}');
  globalThis[count] ??= 0;
  import.meta.hot.on('vite:beforeUpdate', () => (globalThis[count] += 1));
}`;

export interface PluginOptions {
  /**
   * Options for the signaling server, which by default listens at `/signaling` and `<base>/signaling`. Set to false if
   * the app runs its own server.
   *
   * The server admits the host names that Vite serves, including those in `allowedHosts`.
   */
  readonly signaling?: Omit<SignalingOptions, 'server'> | false;
  /**
   * Set to false to stop built pages from preloading a member's files and opening a guest's socket early.
   *
   * The preload saves a round trip if `assets/` is cacheable. On a page that imports `openGuest`, the library and the
   * worker are preloaded unless the tab has a guest link, so `import()` adds no round trip.
   *
   * If the signaling path is a literal such as `signaling: '/signaling'`, an inline script opens the WebSocket in a tab
   * with a link while the library loads. It closes the socket if no room uses it within eight seconds. If a Content
   * Security Policy blocks the script, the page still works, but the browser reports a violation.
   */
  readonly hints?: boolean;
}

/** The part of Vite's dev server and preview server that the plugin uses. */
export interface ViteServer {
  /** Null: Vite runs as the middleware of another server. */
  readonly httpServer: HttpServer | null;
  readonly config: {
    readonly mode?: string;
    readonly base?: string;
    readonly server?: ViteHosts;
    readonly preview?: ViteHosts;
    readonly logger: { warn(message: string): void };
  };
}

/** The options by which Vite checks the host name of a request. */
export interface ViteHosts {
  readonly allowedHosts?: true | readonly string[] | undefined;
  readonly https?: unknown;
}

/** The context that Vite passes to `transformIndexHtml`. `vite dev` provides only the path. */
export interface VitePage {
  readonly path: string;
  readonly bundle?: BuiltFiles | undefined;
  readonly chunk?: BuiltFile | undefined;
}

/** The plugin object, compatible with the `Plugin` type of Vite 6, 7 and 8. */
export interface TabraftPlugin {
  readonly name: string;
  config(): { optimizeDeps: { exclude: string[] }; resolve: { dedupe: string[] } };
  configResolved(config: {
    readonly base: string;
    readonly command?: string;
    readonly experimental?: object;
    readonly server?: { readonly fs: { readonly allow: string[] } };
  }): void;
  transform(code: string): { code: string; map: null } | null;
  transformIndexHtml(html: string, page: VitePage): HintTag[];
  configureServer(server: ViteServer): void;
  configurePreviewServer(server: ViteServer): void;
}

/**
 * Creates the Vite plugin. It excludes the library from pre-bundling, which would separate it from its worker, and adds
 * a signaling server to `vite dev` and `vite preview`. In builds, it adds tags that preload a member's files or open a
 * guest's socket early. In `vite dev`, it tells the library about hot updates.
 *
 * If a hot update makes the page open a room that it still has open, the page reloads, so that the old actions stop
 * running. Other edits keep their hot updates.
 */
export default function tabraft({ signaling = {}, hints = true }: PluginOptions = {}): TabraftPlugin {
  /** The base URL for preload hints. Null if hints are disabled, or the app builds its URLs with `renderBuiltUrl`. */
  let hintsBase: string | null = null;
  let isServing = false;
  const attach = ({ httpServer: server, config }: ViteServer, hosts: ViteHosts = {}): void => {
    if (signaling === false) return;
    if (server === null) {
      // Do not warn under Vitest, which runs Vite as middleware but needs no signaling server.
      if (config.mode !== 'test')
        config.logger.warn(
          'tabraft: Vite runs as middleware. Attach tabraft/signaling to your own server, and give the plugin signaling: false.',
        );
      return;
    }
    const base = config.base?.startsWith('/') === true ? config.base.replace(/\/$/, '') : '';
    const allowedHosts = allowedHostsOf(config, hosts);
    const path = ['/signaling', `${base}/signaling`];
    const attached = createSignalingServer({ path, allowedHosts, ...signaling, server });
    server.once('close', () => void attached.close());
  };
  return {
    name: 'tabraft',
    config: () => ({
      optimizeDeps: { exclude: ['tabraft'] },
      // Deduplicate React if this package is linked from another folder. Hooks from a second copy of React would fail.
      resolve: { dedupe: workerFiles().every((file) => file.includes('/node_modules/')) ? [] : ['react'] },
    }),
    configResolved: ({ base, command, experimental = {}, server }) => {
      isServing = command === 'serve';
      // Allow the worker's files, because outside the workspace Vite serves only imported files. They are appended
      // here, because a list returned from `config` would replace Vite's default.
      server?.fs.allow.push(...workerFiles());
      hintsBase = hints && !Reflect.get(experimental, 'renderBuiltUrl') ? base : null;
    },
    transform: (code) =>
      isServing && code.includes(HOT_UPDATES) ? { code: code + COUNT_HOT_UPDATES, map: null } : null,
    transformIndexHtml: (_html, { path, bundle, chunk }) => {
      const base = hintsBase;
      if (base === null || bundle === undefined || chunk === undefined) return [];
      return hintsOf(chunk, bundle, (file) => urlOf(file, base, path));
    },
    configureServer: (server) => attach(server, server.config.server),
    configurePreviewServer: (server) => attach(server, server.config.preview),
  };
}

/** Returns the host names that Vite serves, or true if it serves all. */
function allowedHostsOf(
  config: ViteServer['config'],
  { https, allowedHosts = true }: ViteHosts,
): true | string[] {
  // Allow all host names under HTTPS, as Vite does, because the certificate already restricts them.
  if (https || allowedHosts === true) return true;
  // Vite also serves the names in its `host`, `hmr.host` and `origin` options. Vite 6 keeps them in a separate list.
  const { additionalAllowedHosts = [] } = config as { additionalAllowedHosts?: readonly string[] };
  return [...allowedHosts, ...additionalAllowedHosts];
}

/** Returns the paths of the worker's files, next to the built plugin. Vite uses forward slashes on every system. */
function workerFiles(): string[] {
  // `import.meta.url` is missing if the plugin was bundled as CommonJS, so the files cannot be located.
  if (!import.meta.url) return [];
  return ['worker.js', 'worker-opfs.js'].map((name) =>
    fileURLToPath(new URL(name, import.meta.url)).replaceAll(sep, '/'),
  );
}
