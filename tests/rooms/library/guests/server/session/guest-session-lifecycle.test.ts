import { describe, expect, test } from 'vitest';
import { hold, settle } from '../fake-data.ts';
import {
  keyOf,
  RANGE,
  read,
  refusal,
  times,
  withGuest,
  withInvitation,
  type Served,
} from '../fake-member.ts';

/** Revokes the invitation, and delays the read of the reason until the returned function is called. */
async function suspend({ data, link }: Served) {
  data.items.mockResolvedValueOnce([]);
  const release = hold(data.items);
  await data.set(keyOf(link), null);
  return release;
}

describe('a session', () => {
  test('sends no data after a revocation that only the replica has', async () => {
    const { data, link, guest } = await withGuest();
    data.isMirrorStale = true;
    await data.set(keyOf(link), null);
    await guest.say(read('public/a'), read(RANGE));
    expect(guest.responses).toEqual([refusal('revoked')]);
  });

  test('checks its grant locally, and allows 1.5 seconds and two round trips to find out why it ended', async () => {
    const { data, link } = await withGuest();
    data.roundTripMs = 100;
    await data.set(keyOf(link), null);
    expect(data.items.mock.calls.map(([, options]) => options)).toEqual([
      { consistency: 'local' },
      { timeout: 1700 },
    ]);
  });

  test('ends without a reason if that read fails', async () => {
    const { data, link, guest } = await withGuest();
    data.items.mockResolvedValueOnce([]).mockRejectedValueOnce(new Error('Timed out.'));
    await data.set(keyOf(link), null);
    expect(guest.isClosed).toBe(true);
    expect(guest.responses).toEqual([]);
  });

  test('ends without a reason after an update', async () => {
    const { invite, guest } = await withGuest({ name: 'n' });
    await invite({ name: 'n', label: 'new', update: true });
    expect(guest.isClosed).toBe(true);
    expect(guest.responses).toEqual([]);
  });

  test('serves nothing while it looks for the reason', async () => {
    const member = await withGuest();
    const { data, guest } = member;
    const finishRead = hold(data.items);
    await guest.say(read(RANGE));
    await suspend(member);
    await finishRead();
    await guest.say({ type: 'clock', body: [1, 2] });
    expect(guest.received).toMatchObject([{ type: 'welcome' }]);
  });

  test('still tells the reason if a task fails meanwhile', async () => {
    const member = await withGuest();
    const { data, guest } = member;
    data.items.mockImplementationOnce(
      () => new Promise((_, reject) => data.clock.after(1, () => reject(new Error('Timed out.')))),
    );
    await guest.say(read(RANGE));
    const release = await suspend(member);
    await data.pass(1);
    await release();
    expect(guest.responses).toEqual([refusal('revoked')]);
  });

  test('that ends late does not remove its successor', async () => {
    const { server, data, join, link } = await withGuest();
    data.items.mockResolvedValueOnce([]);
    const release = hold(data.items);
    server.setProblems(['older-tabs']);
    await settle();
    await join(link);
    await release();
    expect(server.diagnose().servedTabs).toBe(1);
  });

  test('ends with no-quorum if a read fails', async () => {
    const { data, guest } = await withGuest();
    data.items.mockRejectedValueOnce(new Error('Timed out.'));
    await guest.say(read(RANGE));
    expect(guest.responses).toEqual([refusal('no-quorum')]);
  });

  test('drops its queued tasks when it ends', async () => {
    const { data, guest } = await withGuest();
    const release = hold(data.items, 4);
    await guest.say(...times(6, () => read(RANGE)));
    await guest.leave();
    await release();
    expect(data.items.mock.calls.filter(([of]) => 'from' in of)).toHaveLength(4);
  });

  test('ends if its guest falls silent', async () => {
    const { data, guest } = await withGuest();
    guest.isSilent = true;
    await data.pass(7000);
    expect(guest.isClosed).toBe(true);
  });

  test('reports its running tasks to the leak check until it ends', async () => {
    const { data, clock, join, link } = await withInvitation();
    const counters: (() => unknown)[] = [];
    Object.assign(clock, { watchCounters: (counter: () => unknown) => counters.push(counter) });
    const guest = await join(link);
    hold(data.items);
    await guest.say(read(RANGE));
    expect(counters.at(-1)?.()).toEqual({ guestTasks: 1 });
    await guest.leave();
    expect(counters.at(-1)?.()).toBeNull();
  });

  test('reports each change of at least 250 ms in the round-trip time', async () => {
    const { data, guest } = await withGuest();
    for (data.roundTripMs of [249, 250, 251, 0]) await data.pass(1000);
    expect(guest.bodiesOn('round-trip')).toEqual([250, 0]);
  });

  test('reports the progress of transfers only while a task is running', async () => {
    const { data, clock, guest } = await withGuest();
    const release = hold(data.items);
    await guest.say(read(RANGE));
    data.progress.advancedAt = clock.now() + 500;
    await data.pass(1000);
    expect(guest.bodiesOn('progress')).toHaveLength(1);
    await release();
    data.progress.advancedAt = clock.now() + 500;
    await data.pass(1000);
    expect(guest.bodiesOn('progress')).toHaveLength(1);
  });

  test.each([
    { wantsResponse: true, agoMs: 999, reports: 1 },
    { wantsResponse: true, agoMs: 1000, reports: 0 },
    { wantsResponse: false, agoMs: 0, reports: 0 },
  ])(
    'sends $reports reports of progress $agoMs ms ago to a caller (polling: $wantsResponse)',
    async ({ wantsResponse, agoMs, reports }) => {
      const { data, clock, guest } = await withGuest();
      data.progress.advancedAt = clock.now() - agoMs;
      await guest.say({
        type: 'actions',
        body: { version: 1, first: 1, since: 0, calls: [], wantsResponse },
      });
      expect(guest.received.slice(1)).toMatchObject(times(reports, () => ({ topic: 'progress' })));
    },
  );
});
