import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import sirv from 'sirv';
import type { AppFiles } from '../../src/cli/serve/app-files.ts';
import { createSignalingServer } from '../../signaling/index.ts';

export interface PageServer {
  readonly url: string;
  close(): Promise<void>;
}

/** Serves a page whose clock is exact. */
export async function servePage(directory: string): Promise<PageServer> {
  const files = sirv(directory);
  return serve((request, response) => {
    // The clocks of isolated pages have a resolution of 5 µs, those of others 100 µs.
    response.setHeader('Cross-Origin-Opener-Policy', 'same-origin');
    response.setHeader('Cross-Origin-Embedder-Policy', 'require-corp');
    files(request, response);
  });
}

/** Serves a page as `--serve` does. */
export async function serveDeployed(files: AppFiles): Promise<PageServer> {
  return serve((request, response) => void files.answer(request, response));
}

async function serve(listener: RequestListener): Promise<PageServer> {
  const server = createServer(listener);
  const signaling = createSignalingServer({ server });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://localhost:${port}/`,
    close: async () => {
      await signaling.close();
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
    },
  };
}
