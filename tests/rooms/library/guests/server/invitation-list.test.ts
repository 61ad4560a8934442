import { describe, expect, test, vi } from 'vitest';
import type { InviteOptions } from '../../../../../src/rooms/library/api/types.ts';
import { settle } from './fake-data.ts';
import { fakeMember, idOf, keyOf, withInvitation } from './fake-member.ts';

async function open(options?: InviteOptions) {
  const member = await withInvitation(options);
  const view = member.invitations.live();
  await settle();
  return { ...member, view, shown: () => view.getSnapshot().invitations };
}

describe('a live view of the invitations', () => {
  test('is loading until its mirror arrives, even if guests change', async () => {
    const { data, topics, invitations } = fakeMember();
    data.isMirrorStale = true;
    const view = invitations.live();
    topics.receive('guests', []);
    await data.pass(1);
    expect(view.getSnapshot()).toEqual({ loaded: false, invitations: [], error: null });
    await data.reloadMirror();
    expect(view.getSnapshot()).toEqual({ loaded: true, invitations: [], error: null });
  });

  test('lists them oldest first, also after an update', async () => {
    const { shown, invite, link } = await open({ name: 'n' });
    const links = [link, await invite(), await invite(), await invite()];
    await invite({ name: 'n', label: 'new', update: true });
    expect(shown().map((each) => each.link)).toEqual(links);
    expect(shown()[0]?.label).toBe('new');
  });

  test('reorders them if another history has created them in another order', async () => {
    const { shown, data, invite, link } = await open();
    const second = await invite();
    const value = data.stored.get(keyOf(link))?.value ?? null;
    data.isMirrorStale = true;
    await data.set(keyOf(link), null);
    await data.set(keyOf(link), value);
    await data.reloadMirror();
    expect(shown().map((each) => each.link)).toEqual([second, link]);
  });

  test('keeps its snapshot while nothing changes', async () => {
    const { view, data } = await open();
    const snapshot = view.getSnapshot();
    await data.reloadMirror();
    await data.pass(2000);
    expect(view.getSnapshot()).toBe(snapshot);
  });

  test('drops a revoked invitation at once', async () => {
    const { shown, data, link } = await open();
    await data.set(keyOf(link), null);
    expect(shown()).toEqual([]);
  });

  test('drops an expired invitation within a second', async () => {
    const { shown, data } = await open({ expiresAt: 2500 });
    await data.pass(2000);
    expect(shown()).toEqual([]);
  });

  test('shows an expired invitation again if the cluster time moves backwards', async () => {
    const { shown, data, sharedClock } = await open({ expiresAt: 1500 });
    await data.pass(1000);
    sharedClock.estimate = () => 1000;
    await data.pass(1000);
    expect(shown()).toHaveLength(1);
  });

  test('shows guests that arrive together in one snapshot', async () => {
    const { view, shown, topics, clock, link } = await open();
    const listener = vi.fn();
    view.subscribe(listener);
    listener.mockClear();
    for (const count of [1, 2])
      topics.receive(
        'guests',
        ['one', 'two'].slice(0, count).map((tab) => ({ invitation: idOf(link), guest: 'ada', tab })),
      );
    clock.advance(0);
    expect(shown()).toMatchObject([{ guests: [{ id: 'ada', tabs: 2 }] }]);
    expect(listener).toHaveBeenCalledOnce();
  });

  test('hides a removed guest that another member still announces', async () => {
    const { shown, data, topics, link } = await open();
    topics.receive('guests', [{ invitation: idOf(link), guest: 'ada' }]);
    await data.set(`${keyOf(link)}/ada`, '1');
    await data.pass(1000);
    expect(shown()).toMatchObject([{ guests: [], removed: ['ada'] }]);
  });

  test('leaves no timer or watch behind when it is closed', async () => {
    const { view, data, topics, clock } = await open();
    const snapshot = view.getSnapshot();
    topics.receive('guests', []);
    view.close();
    await settle();
    topics.receive('guests', []);
    expect(clock.pendingTimers).toBe(0);
    expect(data.mirror.isOpen).toBe(false);
    expect(view.getSnapshot()).toBe(snapshot);
  });

  test('shows the error that has ended its watch', async () => {
    const { view, data } = await open();
    const error = new Error('Stopped.');
    data.mirror.reader.end(error);
    await settle();
    expect(view.getSnapshot().error).toBe(error);
  });
});
