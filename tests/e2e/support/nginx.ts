import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Certificate } from '../../../src/cli/serve/certificate.ts';
import { findProgram } from '../../support/programs.ts';
import { expect, ROOT } from './fixtures.ts';

export const NGINX = findProgram('nginx');

interface Site {
  /** For nginx's files, such as `access.log`. */
  readonly folder: string;
  readonly certificate: Certificate;
  readonly port: number;
  /** The text in the site's `server` block. */
  readonly locations: string;
  /** The text at the top level, with the `events` block. */
  readonly topLevel?: string;
}

const RECIPES = join(ROOT, 'docs/deploying.md');

/** The block of the manual that starts with `start`. */
export async function documentedNginx(start: string): Promise<string> {
  const text = await readFile(RECIPES, 'utf8');
  const blocks = Array.from(text.matchAll(/```nginx\n([^]*?)```/g), ([, block = '']) => block);
  const block = blocks.find((one) => one.startsWith(start));
  if (block === undefined) throw new Error(`The manual has no block for nginx that starts with ${start}`);
  return block;
}

/** What the manual tells people to put into a site, for a server on this port. */
export async function documentedLocation(path: string, port: number): Promise<string> {
  const recipe = await documentedNginx('location / ');
  const block = path === '/' ? recipe : await moveBeneath(path, recipe);
  expect(block.split('127.0.0.1:5173')).toHaveLength(2);
  return block.replace('127.0.0.1:5173', `127.0.0.1:${port}`);
}

/** Makes the two edits that the manual names for a path. */
async function moveBeneath(path: string, recipe: string): Promise<string> {
  const [, proxyPass] =
    /`location \/quiz\/` and `(proxy_pass .*?)`/.exec(await readFile(RECIPES, 'utf8')) ?? [];
  if (proxyPass === undefined) throw new Error('The manual has no edits for nginx beneath a path.');
  return recipe.replace('location /', `location ${path}`).replace(/proxy_pass .*/, proxyPass);
}

/** Runs nginx with one site over HTTPS. Returns a function that stops it. */
export async function startNginx(site: Site): Promise<() => Promise<void>> {
  const { folder, certificate, port, locations, topLevel = 'events {}' } = site;
  if (NGINX === undefined) throw new Error('There is no nginx.');
  await mkdir(folder, { recursive: true });
  const files = {
    cert: join(folder, 'cert.pem'),
    key: join(folder, 'key.pem'),
    conf: join(folder, 'nginx.conf'),
  };
  await writeFile(files.cert, certificate.cert);
  await writeFile(files.key, certificate.key);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  await writeFile(
    files.conf,
    `${process.getuid?.() === 0 ? 'user root;' : ''}
daemon off;
worker_processes 1;
pid ${folder}/nginx.pid;
error_log stderr;
${topLevel}
http {
  access_log ${folder}/access.log;
  ${temporary.map((name) => `${name}_temp_path ${folder}/${name};`).join('\n  ')}
  server {
    listen 127.0.0.1:${port} ssl;
    ssl_certificate ${files.cert};
    ssl_certificate_key ${files.key};
    ${locations}
  }
}
`,
  );
  const child = spawn(NGINX, ['-e', 'stderr', '-p', folder, '-c', files.conf], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  await untilListening(child, port, () => errors);
  return async () => {
    if (child.exitCode !== null) return;
    child.kill('SIGTERM');
    await once(child, 'exit');
  };
}

async function untilListening(child: ChildProcess, port: number, errors: () => string): Promise<void> {
  const isListening = async (): Promise<boolean> =>
    fetch(`http://127.0.0.1:${port}/`).then(
      () => true, // nginx answers plain HTTP on a port for HTTPS with an error
      () => false,
    );
  await expect
    .poll(async () => (child.exitCode === null ? isListening() : `it ended: ${errors()}`))
    .toBe(true);
}
