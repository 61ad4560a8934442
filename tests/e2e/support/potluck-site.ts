import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import sirv from 'sirv';
import { createSignalingServer } from '../../../signaling/index.ts';

const pageWith = (nonce: string): string => `<!doctype html><title>Potluck</title>
<script nonce="${nonce}">window.csrfToken = '${randomUUID()}';</script>
<script nonce="${nonce}" type="importmap">{ "imports": { "tabraft": "/lib/index.js" } }</script>
<script nonce="${nonce}" type="module" src="/main.js"></script>`;

const scriptOf = (version: number, mistake: string): string => `
import { isGuestLink, openCluster } from 'tabraft';
import { withActions } from '/lib/actions.js';
import { openGuest } from '/lib/guest.js';

const open = isGuestLink(location.hash) ? openGuest : openCluster;
window.appCluster = await open({ app: 'potluck', signaling: '/signaling', invitation: location.hash });
${mistake}
window.appActions = withActions(appCluster, {
  version: ${version},
  actions: {
    bring: (tx, dish) => tx.put('dish/' + dish, 'version ${version}'),
    bringLater: (tx, dish) => tx.schedule(dish, { action: 'bring', args: [dish], at: tx.now + 500 }),
  },
});`;

/** An app that knows nothing of keepers. Its deploys are hard to see: its HTML differs each time, and its script is unhashed and cached. */
export class PotluckSite {
  version = 1;
  /** Code that runs after the room is open, and before its actions are set. */
  mistake = '';
  /** Answers `/keep`. */
  endpoint: RequestListener | null = null;
  #port = 0;
  #stop: (() => Promise<void>) | null = null;

  /** `tabraft`: the folder of the package. */
  constructor(private readonly tabraft: string) {}

  get url(): string {
    return `http://localhost:${this.#port}/`;
  }

  async start(): Promise<void> {
    const files = sirv(this.tabraft, { dev: true, etag: true });
    const server = createServer((request, response) => {
      const nonce = randomUUID();
      if (request.url === '/') {
        const policy = `script-src 'self' 'nonce-${nonce}'`;
        response.writeHead(200, { 'content-type': 'text/html', 'content-security-policy': policy });
        response.end(pageWith(nonce));
      } else if (request.url === '/main.js') {
        response.writeHead(200, { 'content-type': 'text/javascript', 'cache-control': 'max-age=3600' });
        response.end(scriptOf(this.version, this.mistake));
      } else if (request.url === '/keep') this.endpoint?.(request, response);
      else files(request, response);
    });
    const signaling = createSignalingServer({ server });
    await once(server.listen(this.#port, '127.0.0.1'), 'listening');
    this.#port = (server.address() as AddressInfo).port;
    this.#stop = async () => {
      await signaling.close();
      server.close();
      server.closeAllConnections();
    };
  }

  async stop(): Promise<void> {
    await this.#stop?.();
    this.#stop = null;
  }
}
