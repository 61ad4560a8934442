/** `tabraft/vite`: docs/frameworks.md. */

import { createSignalingServer, type HttpServer, type SignalingOptions } from '../../signaling/index.ts';

export interface PluginOptions {
  /** The options of the signaling server, which listens at `/signaling` by default, also beneath `base`. False: the app has its own. */
  readonly signaling?: Omit<SignalingOptions, 'server'> | false;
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

/** Fits `Plugin` of Vite 6, 7 and 8. */
export interface TabraftPlugin {
  readonly name: string;
  config(): { optimizeDeps: { exclude: string[] } };
  configureServer(server: ViteServer): void;
  configurePreviewServer(server: ViteServer): void;
}

/** Keeps the library beside its worker in `vite dev`, and adds a signaling server to `vite dev` and `vite preview`. */
export default function tabraft({ signaling = {} }: PluginOptions = {}): TabraftPlugin {
  const attach = ({ httpServer: server, config }: ViteServer, hosts: ViteHosts = {}): void => {
    if (signaling === false) return;
    if (server === null) {
      // Vitest loads the app's configuration in this mode, and needs no signaling.
      if (config.mode !== 'test')
        config.logger.warn('tabraft: Vite runs as middleware. Attach tabraft/signaling to your own server.');
      return;
    }
    const base = config.base?.startsWith('/') === true ? config.base.replace(/\/$/, '') : '';
    // Vite checks no names under HTTPS, where the certificate does that.
    const allowedHosts = hosts.https ? true : (hosts.allowedHosts ?? true);
    const path = ['/signaling', `${base}/signaling`];
    const attached = createSignalingServer({ path, allowedHosts, ...signaling, server });
    server.once('close', () => void attached.close());
  };
  return {
    name: 'tabraft',
    config: () => ({ optimizeDeps: { exclude: ['tabraft'] } }),
    configureServer: (server) => attach(server, server.config.server),
    configurePreviewServer: (server) => attach(server, server.config.preview),
  };
}
