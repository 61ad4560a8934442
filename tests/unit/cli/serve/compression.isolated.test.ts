import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants, gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, test, vi } from 'vitest';
import { Compressor, type FileVersion } from '../../../../src/cli/serve/compressor.ts';
import { KINDS, type RawResponse, serveFolder } from '../../../support/served-folder.ts';

const SCRIPT = Array.from({ length: 500 }, (_, line) => `export const value${line} = ${line};\n`).join('');
const BROWSER = { 'accept-encoding': 'gzip, deflate, br, zstd' };
/** The server does not use these settings, so it cannot produce the same bytes. */
const PREBUILT = {
  br: brotliCompressSync(SCRIPT, { params: { [constants.BROTLI_PARAM_QUALITY]: 0 } }),
  gzip: gzipSync(SCRIPT, { level: 1 }),
};

function decoded({ headers, body }: RawResponse): string {
  const encoding = headers['content-encoding'];
  if (encoding === undefined) return body.toString();
  return (encoding === 'br' ? brotliDecompressSync(body) : gunzipSync(body)).toString();
}

describe.each(KINDS)('the server of %s', (kind) => {
  test('sends the best encoding that the client accepts', async () => {
    const { ask } = await serveFolder(kind, { 'app.js': SCRIPT });
    for (const [accepted, encoding] of [
      [BROWSER['accept-encoding'], 'br'],
      ['*', 'br'],
      ['gzip, deflate', 'gzip'],
      ['br;q=0, *', 'gzip'],
      ['br;q=0.5, gzip', 'gzip'],
      ['identity, br;q=0.5', undefined],
      ['zstd', undefined],
      ['', undefined],
    ]) {
      const response = await ask('/app.js', { 'accept-encoding': accepted });
      expect(response.headers['content-encoding'], accepted).toBe(encoding);
      expect(response.headers).toMatchObject({
        vary: 'Accept-Encoding',
        'content-type': 'text/javascript; charset=utf-8',
      });
      expect(decoded(response)).toBe(SCRIPT);
      expect(response.body.length < SCRIPT.length / 2).toBe(encoding !== undefined);
    }
  });

  test('compresses neither tiny files nor compressed formats', async () => {
    const files = {
      'a.svg': SCRIPT,
      'a.wasm': SCRIPT,
      'a.json': SCRIPT,
      'a.png': SCRIPT,
      'a.woff2': SCRIPT,
      'tiny.js': ';',
    };
    const { ask } = await serveFolder(kind, files);
    const compressed: string[] = [];
    for (const name of Object.keys(files)) {
      if ('content-encoding' in (await ask(`/${name}`, BROWSER)).headers) compressed.push(name);
    }
    expect(compressed).toEqual(['a.svg', 'a.wasm', 'a.json']);
  });

  test('serves precompressed files of any type', async () => {
    const files = {
      'app.js': SCRIPT,
      'app.js.br': PREBUILT.br,
      'model.bin': SCRIPT,
      'model.bin.gz': PREBUILT.gzip,
    };
    const { ask } = await serveFolder(kind, files);
    expect(await ask('/app.js', BROWSER)).toMatchObject({
      headers: { 'content-encoding': 'br' },
      body: PREBUILT.br,
    });
    expect(await ask('/model.bin', BROWSER)).toMatchObject({
      headers: { 'content-encoding': 'gzip' },
      body: PREBUILT.gzip,
    });
  });

  test('ignores a prebuilt file that is stale or incomplete', async () => {
    const newer = SCRIPT.replace('value0', 'other0');
    const cut = PREBUILT.br.subarray(0, 100);
    const { ask } = await serveFolder(kind, {
      'a.js': newer,
      'a.js.br': PREBUILT.br,
      'b.js': SCRIPT,
      'b.js.br': cut,
    });
    expect(decoded(await ask('/a.js', BROWSER))).toBe(newer);
    expect(decoded(await ask('/b.js', BROWSER))).toBe(SCRIPT);
  });

  test('lets a browser cache a compressed file until it changes', async () => {
    const { ask, folder } = await serveFolder(kind, { 'app.js': SCRIPT });
    const { headers, body } = await ask('/app.js', BROWSER);
    expect((await ask('/app.js', BROWSER, 'HEAD')).headers).toMatchObject({
      etag: headers.etag,
      'content-length': `${body.length}`,
    });
    expect((await ask('/app.js')).headers.etag).not.toBe(headers.etag);
    const again = { ...BROWSER, 'if-none-match': headers.etag };
    expect(await ask('/app.js', again)).toMatchObject({ status: 304, headers: { vary: 'Accept-Encoding' } });
    await writeFile(join(folder, 'app.js'), `${SCRIPT}// more`);
    expect(decoded(await ask('/app.js', again))).toBe(`${SCRIPT}// more`);
  });
});

test('an app’s page is also compressed on its fallback routes, but a range response is not', async () => {
  const { ask } = await serveFolder('an app', { 'index.html': SCRIPT });
  expect((await ask('/rooms/42', BROWSER)).headers).toMatchObject({
    'content-encoding': 'br',
    vary: 'Accept, Accept-Encoding',
  });
  const part = await ask('/', { ...BROWSER, range: 'bytes=0-5' });
  expect([part.status, decoded(part)]).toEqual([206, 'export']);
});

describe('the compressor', () => {
  const request = { headers: BROWSER };
  const fileNamed = (name: string) =>
    ({
      path: join(import.meta.dirname, name),
      tag: '"1"',
      mediaType: 'text/javascript',
      sizeBytes: SCRIPT.length,
      read: vi.fn(() => Promise.resolve(Buffer.from(SCRIPT))),
    }) satisfies FileVersion;

  test('compresses a file only once, even for concurrent requests', async () => {
    const compressor = new Compressor();
    const file = fileNamed('a.js');
    await Promise.all([compressor.copyFor(request, file), compressor.copyFor(request, file)]);
    await compressor.copyFor(request, file);
    expect(file.read).toHaveBeenCalledOnce();
  });

  test('drops the least recently used copy when its memory is full', async () => {
    const copy = await new Compressor().copyFor(request, fileNamed('a.js'));
    const roomForTwo = 2 * ((copy?.content.length ?? 0) + 1024);
    const compressor = new Compressor(roomForTwo);
    const popular = fileNamed('a.js');
    const rare = fileNamed('b.js');
    for (const file of [popular, rare, popular, fileNamed('c.js'), popular, rare])
      await compressor.copyFor(request, file);
    expect(popular.read).toHaveBeenCalledTimes(1);
    expect(rare.read).toHaveBeenCalledTimes(2);
  });

  test('does not cache a result that exceeds its memory limit by one byte', async () => {
    const copy = await new Compressor().copyFor(request, fileNamed('a.js'));
    const compressor = new Compressor((copy?.content.length ?? 0) + 1024 - 1);
    const file = fileNamed('a.js');
    await compressor.copyFor(request, file);
    await compressor.copyFor(request, file);
    expect(file.read).toHaveBeenCalledTimes(2);
  });

  test('tries again after a file could not be read', async () => {
    const compressor = new Compressor();
    const file = fileNamed('a.js');
    file.read.mockRejectedValueOnce(new Error('too many open files'));
    await expect(compressor.copyFor(request, file)).rejects.toThrow('too many open files');
    expect(await compressor.copyFor(request, file)).toMatchObject({ encoding: 'br' });
  });
});
