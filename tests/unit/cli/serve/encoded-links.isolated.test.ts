import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { AppFiles } from '../../../../src/cli/serve/app-files.ts';
import { parseGuestLink } from '../../../../src/rooms/library/api/guest-link.ts';
import { parseFragment } from '../../../../src/tab/net/fragment.ts';
import { KINDS, type ServedFolder, serveFolder } from '../../../support/served-folder.ts';

const SECRET = 'AAECAwQFBgcICQoLDA0ODw';
const GUEST = { address: 'a'.repeat(65), token: 'b'.repeat(22) };
/** A proxy serves the page beneath this path. */
const SITE = 'https://example.org/quiz';

/** The address at which a browser ends up. */
async function follow({ ask }: ServedFolder, target: string): Promise<URL> {
  const { status, headers } = await ask(target);
  expect([status, headers['cache-control']]).toEqual([302, 'no-store']);
  return new URL(headers.location ?? '', SITE + target);
}

describe.each(KINDS)('the server of %s', (kind) => {
  test.each([
    [`/%23c=${SECRET}`, '/'],
    [`/%23c%3D${SECRET}`, '/'],
    [`/%2523c%253d${SECRET}`, '/'],
    [`/%23/c=${SECRET}`, '/'],
    [`/%23c=${SECRET}?utm_source=mail/a`, '/'],
    [`/table/%23c=${SECRET}`, '/table/'],
    [`/index.html%23c=${SECRET}`, '/index.html'],
    [`/?theme=a/b%23c=${SECRET}`, '/?theme=a/b'],
    [`/tags/%23news%23c=${SECRET}`, '/tags/%23news'],
  ])('redirects %s to the page with the secret', async (target, page) => {
    const { href, hash } = await follow(await serveFolder(kind), target);
    expect(href.replace(hash, '')).toBe(SITE + page);
    expect(parseFragment(hash)).toEqual({ kind: 'secret', secret: SECRET });
  });

  test('redirects a damaged link too, so that the page reports it', async () => {
    const { hash } = await follow(await serveFolder(kind), '/%23c=AAEC');
    expect(parseFragment(hash)).toEqual({ kind: 'invalid' });
  });

  test('never redirects to another site', async () => {
    const { origin } = await follow(await serveFolder(kind), `//other.example%23c=${SECRET}`);
    expect(origin).toBe('https://example.org');
  });
});

test.each(['g=', 'g%3D', '/bids?g='])('a guest’s link with %%23%s reaches the app', async (start) => {
  const target = `/rooms/7%23${start}${GUEST.address}${GUEST.token}`;
  const { pathname, hash } = await follow(await serveFolder('an app'), target);
  expect([pathname, parseGuestLink(hash)]).toEqual(['/quiz/rooms/7', GUEST]);
});

test.each([`class=${SECRET}`, 'story=figure-8', 's=AAEC'])(
  'a percent-encoded lab link redirects to the fragment #%s',
  async (fragment) => {
    const { href } = await follow(await serveFolder('the lab'), `/%23${fragment}`);
    expect(href).toBe(`${SITE}/#${fragment}`);
  },
);

test.each([
  '/tags/%23news',
  `/tags/%23news?c=${SECRET}`,
  '/colors/%23g=255',
  `/login?next=%2F%23c%3D${SECRET}`,
])('the app route %s is not redirected', async (target) => {
  const { status, body } = await (await serveFolder('an app')).ask(target);
  expect([status, String(body)]).toEqual([200, 'the page']);
});

test('the log has no secret, even if the page cannot be read', async () => {
  const failing = vi.spyOn(AppFiles.prototype, 'answer').mockRejectedValue(new Error('the disk has failed'));
  onTestFinished(() => failing.mockRestore());
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  const { ask } = await serveFolder('an app', {}, { log: { info: write, warn: write, error: write } });
  await ask(`/%23c=${SECRET}`);
  await ask(`/login?next=%2F%23c%3D${SECRET}`);
  expect(lines).toEqual(['/login cannot be read: the disk has failed']);
});
