import { describe, expect, test } from 'vitest';
import { ClusterError } from '../../../../../../src/tab/api/cluster-error.ts';
import { hold, OWN_TIMEOUT_MS, ownNextRead } from '../fake-data.ts';
import { keyOf, refusal, times, withGuest } from '../fake-member.ts';

const write = (text: string | null, name = 'people') => ({ type: 'presence', id: 1, name, text });

/** A guest that has stored a presence entry. */
async function open() {
  const member = await withGuest();
  const key = `people/${member.guest.tab}`;
  await member.guest.say(write('1'));
  return { ...member, key, entry: () => member.data.stored.get(key)?.value };
}

describe('a guest’s presence write', () => {
  test('is stored under its tab’s id, and answered with its revision', async () => {
    const { data, guest, entry } = await open();
    expect(entry()).toBe('1');
    expect(guest.responses).toEqual([{ type: 'result', id: 1, items: [], revision: data.revision }]);
  });

  test('deletes the entry if it is null, without decoding it', async () => {
    const { data, guest, entry } = await open();
    await guest.say(write(null));
    expect(entry()).toBeUndefined();
    expect(data.decode).toHaveBeenCalledOnce();
  });

  test.each([
    ['invalid', write('{')],
    ['forbidden', write('1', 'other')],
  ])('that is %s fails without a commit', async (code, request) => {
    const { data, guest } = await withGuest();
    await guest.say(request);
    expect(guest.responses).toMatchObject([{ type: 'failed', id: 1, code }]);
    expect(data.commit).not.toHaveBeenCalled();
  });

  test('that is too long disconnects the guest', async () => {
    const { guest } = await withGuest();
    await guest.say(write('1'.repeat(4097)));
    expect(guest.isClosed).toBe(true);
  });

  test.each([
    [new ClusterError('too-large', 'failed', 'Full.'), { type: 'failed', code: 'too-large' }],
    [new ClusterError('timed-out', 'unknown', 'Late.'), refusal('no-quorum')],
  ])('that fails with %s is answered with %j', async (error, response) => {
    const { data, guest } = await withGuest();
    data.commit.mockRejectedValueOnce(error);
    await guest.say(write('1'));
    expect(guest.responses).toMatchObject([response]);
  });

  test.each(['1', '{'])('of %s occupies a task until it is answered', async (text) => {
    const { data, guest } = await withGuest();
    hold(data.items);
    await guest.say(...times(6, () => write(text)));
    expect(data.decode).toHaveBeenCalledTimes(4);
  });

  test('waits 100 ms after a burst of three', async () => {
    const { data, guest, entry } = await open();
    await guest.say(write('2'), write('3'), write('4'));
    expect(entry()).toBe('3');
    await data.pass(99);
    expect(entry()).toBe('3');
    await data.pass(1);
    expect(entry()).toBe('4');
  });

  test('waits for claims before it commits ahead of other calls', async () => {
    const { data, guest } = await withGuest();
    const { untilFree } = data.calls.claims;
    const release = hold(untilFree);
    await guest.say(write('1'));
    expect(untilFree).toHaveBeenCalledWith(expect.anything(), OWN_TIMEOUT_MS / 2);
    expect(data.commit).not.toHaveBeenCalled();
    await release();
    expect(data.commit).toHaveBeenCalledWith(expect.anything(), OWN_TIMEOUT_MS, 'first');
  });
});

describe('the entry of a guest that has left', () => {
  test('is deleted at once, without a read', async () => {
    const { data, guest, entry } = await open();
    data.items.mockClear();
    await guest.leave();
    expect(entry()).toBeUndefined();
    expect(data.items).not.toHaveBeenCalled();
  });

  test('stays for three seconds if its socket was cut', async () => {
    const { data, guest, entry } = await open();
    guest.wasCut = true;
    await guest.leave();
    await data.pass(2999);
    expect(entry()).toBe('1');
    await data.pass(1);
    expect(entry()).toBeUndefined();
  });

  test('stays if the guest has rewritten it through another member', async () => {
    const { data, guest, key, entry } = await open();
    await data.set(key, '2');
    await guest.leave();
    expect(entry()).toBe('2');
  });

  test('is deleted although a member has updated it', async () => {
    const { data, guest, key, entry } = await open();
    await data.set(key, '2');
    ownNextRead(data);
    await guest.leave();
    expect(entry()).toBeUndefined();
    expect(data.items).toHaveBeenLastCalledWith([key], { withOwners: true }, 'apart');
  });

  test('belongs to the guest’s next session at the same member', async () => {
    const { data, guest, join, link, key, entry } = await open();
    guest.wasCut = true;
    const next = await join(link);
    await next.say(write('2'));
    ownNextRead(data);
    await data.pass(3000);
    expect(entry()).toBe('2');
    await data.set(key, '3');
    ownNextRead(data);
    await next.leave();
    expect(entry()).toBeUndefined();
  });

  test('is deleted if a revocation has made the last write fail', async () => {
    const { data, guest, link, entry } = await open();
    data.stored.delete(keyOf(link));
    await guest.say(write('2'));
    expect(entry()).toBeUndefined();
  });

  test('is deleted if the outcome of the last write is unknown', async () => {
    const { data, guest, entry } = await open();
    data.commit.mockRejectedValueOnce(new Error('Timed out.'));
    await guest.say(write('2'));
    expect(entry()).toBeUndefined();
  });

  test('is deleted if the last write took effect although its outcome is unknown', async () => {
    const { data, guest, entry } = await open();
    data.commit.mockImplementationOnce((instructions) => {
      data.apply(instructions);
      return Promise.reject(new Error('Timed out.'));
    });
    ownNextRead(data);
    await guest.say(write('2'));
    await data.pass(100);
    expect(entry()).toBeUndefined();
  });

  test('stays if the outcome of the last write is unknown, and another member has rewritten it', async () => {
    const { data, guest, key, entry } = await open();
    await data.set(key, '3');
    data.commit.mockRejectedValueOnce(new Error('Timed out.'));
    await guest.say(write('2'));
    expect([guest.isClosed, entry()]).toEqual([true, '3']);
  });

  test('is deleted a second after a failed attempt', async () => {
    const { data, guest, entry } = await open();
    data.commit.mockRejectedValueOnce(new Error('Timed out.'));
    await guest.leave();
    await data.pass(999);
    expect(entry()).toBe('1');
    await data.pass(1);
    expect(entry()).toBeUndefined();
  });

  test('is left to expire if the member has closed', async () => {
    const { data, guest, entry } = await open();
    data.failure = new Error('Closed.');
    await guest.leave();
    expect(entry()).toBe('1');
  });
});
