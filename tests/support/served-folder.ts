import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type IncomingHttpHeaders, type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { type ServerOptions, startServer } from '../../src/cli/serve/http.ts';

/** The command serves a folder either with `--serve` or as the lab. */
export const KINDS = ['an app', 'the lab'] as const;

export interface RawResponse {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface ServedFolder {
  readonly folder: string;
  readonly port: number;
  /** Unlike `fetch`, it sends the target as it is, follows no redirect, and does not decompress. */
  readonly ask: (target: string, headers?: OutgoingHttpHeaders, method?: string) => Promise<RawResponse>;
}

/** Serves a page and these files, for one test. */
export async function serveFolder(
  kind: (typeof KINDS)[number],
  files: Readonly<Record<string, string | Buffer>> = {},
  options: Partial<ServerOptions> = {},
): Promise<ServedFolder> {
  const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
  for (const [name, content] of Object.entries({ 'index.html': 'the page', ...files })) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), content);
  }
  const appDir = kind === 'an app' ? folder : null;
  const server = await startServer({
    port: 0,
    host: '127.0.0.1',
    distDir: folder,
    appDir,
    configFile: null,
    ...options,
  });
  onTestFinished(async () => {
    await server.close();
    await rm(folder, { recursive: true });
  });
  const { port } = server;
  const ask: ServedFolder['ask'] = async (path, headers = {}, method = 'GET') => {
    const asked = request({ host: '127.0.0.1', port, path, headers, method, agent: false }).end();
    const [response] = (await once(asked, 'response')) as [IncomingMessage];
    return { status: response.statusCode, headers: response.headers, body: await buffer(response) };
  };
  return { folder, port, ask };
}
