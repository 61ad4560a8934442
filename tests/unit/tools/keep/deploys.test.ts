import { expect, test } from 'vitest';
import { DeployWatch, digestsOf, type CodeFile } from '../../../../src/tools/keep/deploys.ts';

const fileOf = (kind: CodeFile['kind'], text: string): CodeFile => ({
  url: '/',
  kind,
  digests: digestsOf(kind, Buffer.from(text)),
});

/** The numbers of the checks that ask for a reload. The page never gets the new code. */
async function reloadsOf(
  loaded: CodeFile,
  serve: (check: number, headers: Headers) => Response,
  checks = 4,
): Promise<number[]> {
  let check = 1;
  const watch = new DeployWatch((_url, init) => Promise.resolve(serve(check, new Headers(init?.headers))));
  const reloads: number[] = [];
  for (; check <= checks; check += 1) if (await watch.hasNewCode([loaded], 60_000)) reloads.push(check);
  return reloads;
}

test.each<[string, CodeFile['kind'], string, number[]]>([
  ['a hashed script', 'document', '<script nonce="nRANDOM" src="main-VERSION.js"></script>', [2]],
  ['a preloaded module', 'document', '<link rel="modulepreload" href="VERSION.js">', [2]],
  ['an inline script beside a token', 'document', '<script>RANDOM</script><SCRIPT>\nVERSION</SCRIPT>', [2]],
  ['an unhashed script', 'script', 'VERSION', [2]],
  [
    'text, nonces and tokens',
    'document',
    '<p>VERSION</p><script nonce=nRANDOM></script><script>RANDOM</script>',
    [],
  ],
])('a change of %s in a %s (%j) reloads at the checks %j', async (_name, kind, template, reloads) => {
  const render = (version: string, random: number) =>
    template.replace('VERSION', version).replaceAll('RANDOM', String(random));
  const loaded = fileOf(kind, render('old', 0));
  expect(await reloadsOf(loaded, (check) => new Response(render('old', check)))).toEqual([]);
  expect(await reloadsOf(loaded, (check) => new Response(render('new', check)))).toEqual(reloads);
});

test('each further deploy reloads again', async () => {
  expect(await reloadsOf(fileOf('script', '1'), (check) => new Response(check < 3 ? '2' : '3'))).toEqual([
    2, 4,
  ]);
});

test('a deploy that comes again after a rollback reloads again', async () => {
  const serve = (check: number) => new Response(check === 3 ? 'old' : 'new');
  expect(await reloadsOf(fileOf('script', 'old'), serve, 6)).toEqual([2, 5]);
});

test('a server that is down has no deploy', async () => {
  const loaded = fileOf('script', 'old');
  expect(await reloadsOf(loaded, () => new Response('Bad gateway', { status: 502 }))).toEqual([]);
  expect(await reloadsOf(loaded, () => expect.unreachable('The connection is refused.'))).toEqual([]);
});

test('a file with an ETag is downloaded once for each version', async () => {
  const downloads: number[] = [];
  const reloads = await reloadsOf(fileOf('script', 'old'), (check, headers) => {
    const etag = check < 3 ? 'old' : 'new';
    if (headers.get('if-none-match') === etag) return new Response(null, { status: 304 });
    downloads.push(check);
    return new Response(etag, { headers: { etag } });
  });
  expect({ downloads, reloads }).toEqual({ downloads: [1, 3], reloads: [4] });
});
