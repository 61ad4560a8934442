import { expect, it, onTestFinished, vi } from 'vitest';
import { TabFaults } from '../../../src/rooms/devtools/faults/tab-faults.ts';
import { FailedCalls } from '../../../src/rooms/devtools/room/failed-calls.ts';
import { guestsIn } from '../../../src/rooms/devtools/room/peers.ts';
import { resetRoom } from '../../../src/rooms/devtools/room/reset.ts';
import { targetOf, type MemberTarget } from '../../../src/rooms/devtools/room/target.ts';
import { readTimers } from '../../../src/rooms/devtools/room/timers.ts';
import { add, openWith, threeWith, type Tx } from '../../support/sim-actions.ts';
import { visit, visitWith } from '../../support/sim-guests.ts';
import { inTabs } from '../../support/sim-tabs.ts';

const actions = {
  add,
  remind: (tx: Tx, id: string, inMs: number) =>
    tx.schedule(id, { action: 'add', args: ['reminded'], at: tx.now + inMs }),
  refuse: () => {
    throw new RangeError('Sold out.');
  },
};

const memberOf = (room: unknown) => targetOf(room) as MemberTarget;
const timersOf = (room: unknown) => readTimers(memberOf(room), new AbortController().signal);

it(
  'a follower’s reset removes keys, timers, invitations and the version, even on a returning device',
  inTabs(async (tabs) => {
    const [a, b, c] = await threeWith(tabs, () => ({ version: 1, actions }));
    const { guest } = await visit(tabs, await a.cluster.invite({ name: 'door', read: [''] }));
    await guest.ready();
    await a.cluster.invite({ name: 'door', read: ['c'], update: true });
    const presence = a.cluster.presence('here');
    await presence.set(true);
    const newer = await openWith(tabs, { version: 7, actions });
    await newer.run('add', 'count');
    await newer.run('remind', 'late', 30_000);
    await newer.run('remind', 'soon', 20_000);
    await newer.cluster.leave();
    await expect(b.run('add', 'count')).rejects.toMatchObject({ code: 'outdated' });
    expect(await timersOf(c.cluster)).toMatchObject({ version: '7', next: [{ id: 'soon' }, { id: 'late' }] });
    c.tab.browser.isOffline = true;

    expect(await resetRoom(memberOf(b.cluster))).toEqual({ outcome: 'ok' });
    expect(await b.run('add', 'count', 5)).toBe(5);
    await tabs.sleep(40_000);
    expect(guest.status.phase).toBe('revoked');
    expect((await timersOf(c.cluster)).count).toBe(2);
    c.tab.browser.isOffline = false;
    await c.cluster.ready();
    expect((await c.cluster.entries()).map(({ key }) => key)).toEqual(['count', presence.key]);
    expect(await c.cluster.invitations()).toEqual([]);
    expect(await timersOf(c.cluster)).toMatchObject({ version: '1', count: 0 });
    expect(await c.run('add', 'count')).toBe(6);
    const next = await visit(tabs, await c.cluster.invite({ name: 'door', read: ['count'] }));
    expect(await next.guest.get('count')).toMatchObject({ value: 6 });
  }),
);

it(
  'a reset that is interrupted at any time is atomic, reports a true outcome, and can be repeated',
  inTabs(async (tabs) => {
    const [{ cluster }, b] = await tabs.gather('AB');
    const target = memberOf(b.cluster);
    const faults = new TabFaults(target, target.seam.clock, () => undefined);
    const left = async () => `${(await b.cluster.entries()).length}${(await cluster.invitations()).length}`;
    const outcomes = new Set<string>();
    for (let afterMs = 0; !outcomes.has('ok'); afterMs += 12) {
      await cluster.put('key', 'value');
      await cluster.invite({ read: [''] });
      const resetting = resetRoom(target);
      await tabs.sleep(afterMs);
      faults.set({ isOffline: true });
      const { outcome } = await resetting;
      outcomes.add(outcome);
      faults.heal();
      await tabs.sleep(5000);
      expect({ ok: ['00'], failed: ['11'], unknown: ['00', '11'] }[outcome]).toContain(await left());
      expect(await resetRoom(target)).toEqual({ outcome: 'ok' });
      expect(await left()).toBe('00');
    }
    expect([...outcomes].sort()).toEqual(['failed', 'ok', 'unknown']);
  }),
);

it(
  'a reset does not revive calls that have failed as outdated',
  inTabs(async (tabs) => {
    let isHeld = true;
    const hold = () => tabs.until(() => !isHeld);
    const app = { version: 1, actions: { add, hold }, deadlineMs: 10_000 };
    const [a, b] = await threeWith(tabs, () => app);
    const results = Promise.allSettled([b.run('hold'), b.run('add', 'count')]);
    const newer = await openWith(tabs, { ...app, version: 2 });
    expect((await results)[1]).toMatchObject({ reason: { code: 'outdated', outcome: 'failed' } });
    isHeld = false;
    await newer.cluster.leave();
    expect(await resetRoom(memberOf(a.cluster))).toEqual({ outcome: 'ok' });
    await tabs.sleep(1000);
    expect(await b.run('add', 'count')).toBe(1);
  }),
);

it(
  'failed calls and actions are recorded until the recorder closes, and still throw',
  inTabs(async (tabs) => {
    const { cluster, run } = await openWith(tabs, { version: 1, actions });
    const failed = new FailedCalls(targetOf(cluster), () => undefined);
    const fail = async () => {
      await cluster.put('fine', 1);
      await expect(cluster.put('', 1)).rejects.toMatchObject({ code: 'invalid' });
      expect(() => cluster.live({ key: '' })).toThrow();
      await expect(run('refuse')).rejects.toThrow('Sold out.');
    };
    await fail();
    failed.close();
    await fail();
    expect(failed.calls).toMatchObject([
      { call: 'run("refuse")', code: 'RangeError', outcome: null, message: 'Sold out.' },
      { call: 'live({ key: "" })', code: 'invalid' },
      { call: 'put("")', code: 'invalid', outcome: 'failed' },
    ]);
  }),
);

it(
  'the executor records a guest’s failed actions, including error messages hidden from the guest',
  inTabs(async (tabs) => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    onTestFinished(() => logged.mockRestore());
    const app = { version: 1, actions: { ...actions, hang: () => new Promise<void>(() => undefined) } };
    const { cluster } = await openWith(tabs, app);
    const { guest, run } = await visitWith(
      tabs,
      await cluster.invite({ actions: Object.keys(app.actions) }),
      app,
    );
    const failed = new FailedCalls(targetOf(cluster), () => undefined);
    await expect(run('refuse')).rejects.toThrow('A member’s console says why.');
    await expect(run('hang')).rejects.toMatchObject({ code: 'timed-out' });
    await run('add', 'count');
    failed.close();
    await expect(run('refuse')).rejects.toThrow();
    expect(failed.calls).toMatchObject([
      { call: 'run("hang")', guest: guest.self.id, code: 'timed-out', outcome: 'failed' },
      { call: 'run("refuse")', guest: guest.self.id, code: 'RangeError', message: 'Sold out.' },
    ]);
  }),
);

it(
  'a guest’s action that throws, but succeeds after a conflict, is not recorded',
  inTabs(async (tabs) => {
    let openDoor = (): unknown => undefined;
    const enter = async (tx: Tx) => {
      if (tx.isPrediction || (await tx.get('door'))?.value === 'open') return;
      await openDoor();
      throw new Error('Closed.');
    };
    const app = { version: 1, actions: { enter } };
    const { cluster } = await openWith(tabs, app);
    openDoor = () => cluster.put('door', 'open');
    const { run } = await visitWith(tabs, await cluster.invite({ actions: ['enter'] }), app);
    const failed = new FailedCalls(targetOf(cluster), () => undefined);
    await run('enter');
    expect(await cluster.get('door')).toMatchObject({ value: 'open' });
    expect(failed.calls).toEqual([]);
  }),
);

it(
  'every member lists a guest, and the serving member knows how it is connected',
  inTabs(async (tabs) => {
    const members = await tabs.gather('AB');
    const { guest } = await visit(tabs, await members[0].cluster.invite({ name: 'door', read: [''] }));
    await tabs.sleep(15_000);
    const rows = await Promise.all(
      members.map(async ({ cluster }) => guestsIn(memberOf(cluster), await cluster.invitations())),
    );
    expect(rows).toContainEqual([
      { id: guest.self.id, invitation: 'door', paths: ['direct'], tabsElsewhere: 0 },
    ]);
    expect(rows).toContainEqual([{ id: guest.self.id, invitation: 'door', paths: [], tabsElsewhere: 1 }]);
  }),
);

it('anything but an open room is rejected', () => {
  for (const given of [null, {}, Promise.resolve()])
    expect(() => targetOf(given)).toThrow('mountDevtools: expected');
});
