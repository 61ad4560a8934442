import { beforeEach, describe, expect, it } from 'vitest';
import { MeshPages, type MeshPage } from '../../../../support/mesh-pages.ts';

// `circuits.isolated.test.ts` has the last words of a page whose path is a circuit.

let web: MeshPages;
beforeEach(async () => {
  web = await MeshPages.create();
  web.hasRelay = true;
});

const note = (number: number) => ({ type: 'note', number });
const heardAt = ({ messages }: MeshPage) => messages.map(({ message }) => message);

async function connected(ms = 3000): Promise<[MeshPage, MeshPage]> {
  const a = web.open('a');
  const b = web.open('b');
  a.mesh.setLastWords(note(0));
  await web.pass(ms);
  return [a, b];
}

/** Returns the types of the messages that the page has sent to the server in its last task. */
async function leave(page: MeshPage): Promise<string[]> {
  const { length } = web.sent;
  page.mesh.leaveRoom();
  page.end();
  await web.pass(50);
  return web.sent.slice(length).map(({ type }) => type);
}

describe('the goodbye message of a page with a direct path', () => {
  it.each([
    ['while the replaced circuit is still open', 500, 2],
    ['after that circuit has closed', 3000, 1],
  ])('arrives through the server %s', async (_, ms, links) => {
    const [a, b] = await connected(ms);
    expect([a.peers, a.links.size, b.messages]).toEqual([{ b: 'direct' }, links, []]);
    await leave(a);
    expect([b.messages, b.refused]).toEqual([[{ from: 'a', message: note(0), link: null }], []]);
  });

  it('is sent in its latest version, for both old and new paths', async () => {
    const [a, b] = await connected();
    a.mesh.setLastWords(note(1));
    const c = web.open('c');
    await web.pass(3000);
    await leave(a);
    expect([heardAt(b), heardAt(c)]).toEqual([[note(1)], [note(1)]]);
  });

  it('is not sent if a newer one is still being encrypted', async () => {
    const [a] = await connected();
    a.mesh.setLastWords(note(1));
    expect(await leave(a)).toEqual(['leave']);
  });

  it('is not sent after the path has closed', async () => {
    const [a, b] = await connected();
    web.hasPath = () => false;
    web.links.server.forward = () => undefined;
    a.endTo(b).fail();
    await web.pass(50);
    expect([a.mesh.connectedPages(), await leave(a)]).toEqual([[], ['leave']]);
  });

  it('is not delivered to a page that closes its mesh while decrypting it', async () => {
    const [a, b] = await connected();
    const socket = web.socketOf('b') ?? expect.unreachable();
    const { onmessage } = socket;
    socket.onmessage = (event) => {
      onmessage?.(event);
      b.mesh.close();
    };
    expect([await leave(a), b.messages]).toEqual([['relay', 'leave', 'leave'], []]);
  });
});

it('a page connected by a relay circuit sends its goodbye message only over that circuit', async () => {
  web.hasPath = () => false;
  const [a, b] = await connected();
  expect([await leave(a), heardAt(b)]).toEqual([['leave'], [note(0)]]);
});
