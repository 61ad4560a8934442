import { expect, test } from 'vitest';
import {
  DeployWatch,
  digestsOf,
  type CodeFile,
  type ServedFile,
} from '../../../src/rooms/keeper/page/deploys.ts';

const fileOf = (kind: CodeFile['kind'], text: string): CodeFile => ({
  url: `https://app.test/${kind}?token=secret`,
  kind,
  digests: digestsOf(kind, text),
});

const served = (text: string, status = 200, etag: string | null = null): ServedFile => ({
  text,
  status,
  etag,
});

/** What four checks find: the number of new pieces of code, null, or the error. */
async function resultsOf(
  code: CodeFile[],
  serve: (check: number, url: string, headers: Record<string, string>) => ServedFile,
): Promise<unknown[]> {
  const watch = new DeployWatch();
  const results: unknown[] = [];
  for (const check of [1, 2, 3, 4]) {
    const finding = watch.findNewCode({ code, fetch: (...asked) => Promise.resolve(serve(check, ...asked)) });
    results.push(await finding.then((found) => found?.length ?? null, String));
  }
  return results;
}

test.each<[string, CodeFile['kind'], string, number]>([
  ['a hashed script', 'document', '<script nonce="nRANDOM" src="main-VERSION.js"></script>', 1],
  ['a preloaded module', 'document', '<link rel="modulepreload" href="VERSION.js">', 1],
  [
    'an inline script next to a random token',
    'document',
    '<script>RANDOM</script><SCRIPT>\nVERSION</SCRIPT>',
    1,
  ],
  ['an inline module', 'document', '<script TYPE = " Module ">VERSION</script>', 1],
  ['a classic script', 'document', "<script type='text/javascript'>VERSION</script>", 1],
  ['an import map', 'document', '<script type=importmap>VERSION</script>', 1],
  ['a script with other attributes', 'document', '<script data-type="a" id="b type=c">VERSION</script>', 1],
  ['an unhashed script', 'script', 'VERSION', 1],
  ['JSON', 'document', '<script id="a>b" type="application/json">VERSION</script>', 0],
  ['linked data', 'document', '<script TYPE=application/ld+json>VERSION</script>', 0],
  ['a template', 'document', "<script type='text/template'>VERSION</script>", 0],
  ['a comment', 'document', '<!-- <script>VERSION</script> -->', 0],
  [
    'only text and random tokens',
    'document',
    '<p>VERSION</p><script nonce=nRANDOM></script><script>RANDOM</script>',
    0,
  ],
])('changing %s in a %s (%j) is detected as %i code changes', async (_name, kind, template, count) => {
  const render = (version: string, random: number) =>
    template.replace('VERSION', version).replaceAll('RANDOM', String(random));
  const code = [fileOf(kind, render('old', 0))];
  expect((await resultsOf(code, (check) => served(render('old', check)))).slice(1)).toEqual([0, 0, 0]);
  const results = await resultsOf(code, (check) => served(render('new', check)));
  expect(results.slice(1)).toEqual([count, count, count]);
});

test('the first check after each deploy is inconclusive, but a rollback is detected immediately', async () => {
  const code = [fileOf('script', 'old')];
  expect(await resultsOf(code, (check) => served(check < 3 ? '2' : '3'))).toEqual([null, 1, null, 1]);
  expect(await resultsOf(code, (check) => served(check < 3 ? '2' : 'old'))).toEqual([null, 1, 0, 0]);
});

test.each<[CodeFile['kind'], number, unknown]>([
  ['document', 404, 'Error: The document /document returned status 404.'],
  ['script', 502, 'Error: The script /script returned status 502.'],
  ['script', 404, 0],
])('a %s with status %i gives %j', async (kind, status, result) => {
  expect(await resultsOf([fileOf(kind, 'old')], () => served('Sorry', status))).toEqual(
    Array(4).fill(result),
  );
});

test('a script that fails to load does not hide a deploy', async () => {
  const results = await resultsOf([fileOf('document', ''), fileOf('script', 'old')], (_check, url) =>
    url.includes('document') ? served('<script>new</script>') : served('', 500),
  );
  expect(results.slice(1)).toEqual([1, 1, 1]);
});

test('a file with an ETag is downloaded once for each version', async () => {
  const downloads: number[] = [];
  const results = await resultsOf([fileOf('script', 'old')], (check, _url, headers) => {
    const etag = check < 3 ? 'old' : 'new';
    if (headers['if-none-match'] === etag) return served('', 304);
    downloads.push(check);
    return served(etag, 200, etag);
  });
  expect({ downloads, results }).toEqual({ downloads: [1, 3], results: [0, 0, null, 1] });
});
