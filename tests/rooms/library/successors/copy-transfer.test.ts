import { expect, test } from 'vitest';
import { COPY_CHUNK_BYTES, type MessageOf } from '../../../../src/rooms/library/common/departure-messages.ts';
import { Survivors } from '../../../../src/rooms/library/successors/survivors.ts';
import { fakeBrowser, fakeRun, stateOf } from './support.ts';

type Part = MessageOf<'copy-part'>;
const TWO_CHUNKS = stateOf(2, 9, new Uint8Array(COPY_CHUNK_BYTES + 2).fill(7, COPY_CHUNK_BYTES - 1));

function twoTabs(alter: (part: Part) => Partial<Part> = () => ({})) {
  const browser = fakeBrowser();
  const { clock } = browser;
  const source = fakeRun(browser);
  const target = fakeRun(browser);
  const sender = new Survivors(source.deps);
  const receiver = new Survivors(target.deps);
  source.mesh.pages.set('target', {});
  target.mesh.pages.set('source', {});
  target.mesh.onSend = (_, message) => {
    if (message.type === 'copy-request') sender.onMessage('target', message);
  };
  source.mesh.onSend = (_, part) => {
    if (part.type === 'copy-part')
      clock.after(10, () => receiver.onMessage('source', { ...part, ...alter(part) }));
  };
  const request = async (offset: number) => {
    sender.onMessage('target', { type: 'copy-request', offset });
    await clock.pass();
    return source.mesh.sentTo('target').at(-1);
  };
  const { transfer } = receiver;
  return {
    clock,
    source,
    target,
    sender,
    transfer,
    request,
    fetch: () => clock.finish(transfer.fetch('source')),
  };
}

test('all chunks come from the state that the sender had at the first request', async () => {
  const { source, fetch } = twoTabs();
  source.run.bootstrapState.mockResolvedValueOnce(TWO_CHUNKS);
  expect(Buffer.compare((await fetch())?.data ?? new Uint8Array(), TWO_CHUNKS.data)).toBe(0);
});

test('a fetch resolves as soon as the last chunk arrives', async () => {
  const { clock, fetch } = twoTabs();
  expect(await fetch()).toEqual(stateOf(2, 9));
  expect(clock.now()).toBe(10);
});

test('a second fetch does not reuse the response to the first', async () => {
  const { source, fetch } = twoTabs();
  await fetch();
  source.run.bootstrapState.mockResolvedValue(stateOf(3, 20));
  expect(await fetch()).toEqual(stateOf(3, 20));
});

test('a tab can fetch the log instead of the state', async () => {
  const { clock, source, transfer } = twoTabs();
  const data = Uint8Array.of(9);
  source.run.replica.logCopy.mockResolvedValue(data);
  expect(await clock.finish(transfer.fetch('source', true))).toMatchObject({
    data,
    index: 0,
    term: 0,
    timeMs: 0,
  });
});

test.each<[string, (part: Part) => Partial<Part>]>([
  ['is too short', () => ({ text: 'AA' })],
  ['belongs to another state', ({ offset }) => ({ index: offset })],
  ['announces more than the size limit', () => ({ bytes: Number.MAX_SAFE_INTEGER })],
])('a fetch fails if a chunk %s', async (_, alter) => {
  const { source, fetch } = twoTabs(alter);
  source.run.bootstrapState.mockResolvedValue(TWO_CHUNKS);
  await expect(fetch()).rejects.toThrow('could not send');
});

test('a fetch ignores a chunk at another offset, and times out after 30 seconds', async () => {
  const { clock, fetch } = twoTabs(() => ({ offset: 1 }));
  await expect(fetch()).rejects.toThrow('does not answer');
  expect(clock.now()).toBe(30_000);
});

test('a fetch ignores a chunk from another page', async () => {
  const { clock, target, transfer } = twoTabs();
  target.mesh.pages.set('silent', {});
  await expect(clock.finish(transfer.fetch('silent'))).rejects.toThrow('does not answer');
});

test.each([5, 15])('a fetch returns null at once if the sender disconnects after %i ms', async (delayMs) => {
  const { clock, source, target, fetch } = twoTabs();
  source.run.bootstrapState.mockResolvedValue(TWO_CHUNKS);
  clock.after(delayMs, () => target.mesh.pages.clear());
  expect(await fetch()).toBeNull();
  expect(clock.now()).toBe(delayMs);
});

test('a fetch fails at once when the node stops', async () => {
  const { clock, target, fetch } = twoTabs();
  clock.after(5, () => (target.run.isRunning = false));
  await expect(fetch()).rejects.toMatchObject({ code: 'not-running' });
  expect(clock.now()).toBe(5);
});

test('a replica counts as empty only if it has neither a state nor a log', async () => {
  const { clock, source, transfer } = twoTabs();
  const fetch = () => clock.finish(transfer.fetchIfAny('source'));
  source.setStatus({ lastIndex: 0 });
  expect(await fetch()).toEqual(stateOf(2, 9));
  source.run.bootstrapState.mockResolvedValue(null);
  expect(await fetch()).toBe('empty');
  source.setStatus({ lastIndex: 1 });
  await expect(fetch()).rejects.toThrow('could not send');
});

test('the sender frees its copy after a last chunk that is exactly full', async () => {
  const { source, request } = twoTabs();
  source.run.bootstrapState.mockResolvedValue(stateOf(2, 9, new Uint8Array(COPY_CHUNK_BYTES)));
  await request(0);
  expect(await request(1)).toMatchObject({ bytes: 0 });
});

test.each([
  ['keeps', 'connected', TWO_CHUNKS.data.length],
  ['frees', 'closed', 0],
])('the sender %s the copy of a page that is %s', async (_, state, bytes) => {
  const { source, sender, request } = twoTabs();
  source.run.bootstrapState.mockResolvedValue(TWO_CHUNKS);
  await request(0);
  source.mesh.pages.set('target', { state });
  sender.onChange();
  expect(await request(COPY_CHUNK_BYTES)).toMatchObject({ bytes });
});
