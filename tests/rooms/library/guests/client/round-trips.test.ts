import { describe, expect, it } from 'vitest';
import { withActions, type ActionScope } from '../../../../../src/rooms/library/actions/index.ts';
import { FORBIDDEN, visit } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

/** A round trip on the relay has four ways. */
const TRIP_MS = 600;
const FAR = { networkMs: [TRIP_MS / 4, TRIP_MS / 4] } as const;
const RULES = { version: 1, actions: { set: (tx: ActionScope<unknown>, key: string) => tx.put(key, 1) } };

/** A guest on the relay that has just been opened. `texts` has what its member sends it. */
async function arrive(tabs: SimTabs) {
  const { cluster } = await tabs.open();
  const tab = tabs.openTab();
  const texts: string[] = [];
  withActions(cluster, { version: 1, actions: { set: (tx, key: string) => tx.put(key, '1') } });
  await cluster.put('a/0', '0');
  const link = await cluster.invite({ read: ['a/', 'b/'], actions: ['set'] });
  await tabs.sleep(5000);
  tabs.links.paths.blockDirect(tab.browser);
  tabs.taps.onDial = () => (text) => texts.push(text);
  const admitting = new Promise<void>((resolve) => {
    tabs.taps.onTransition = (transition) => transition === 'admission' && resolve();
  });
  const { guest } = await visit(tabs, link, tab);
  return { cluster, guest, texts, admitting };
}

/** In round trips between the guest and its member. */
async function tripsUntil(tabs: SimTabs, done: Promise<unknown>): Promise<number> {
  const start = tabs.time.now;
  await done;
  return Math.round((tabs.time.now - start) / TRIP_MS);
}

function loadingOf(tabs: SimTabs, views: { getSnapshot(): { loaded: boolean } }[]): Promise<void> {
  return tabs.until(() => views.every((view) => view.getSnapshot().loaded));
}

describe('a connecting guest', () => {
  it(
    'receives its views and reads with the welcome message, each only once',
    inTabs(async (tabs) => {
      const { guest, texts } = await arrive(tabs);
      const views = [guest.live({ prefix: 'a/' }), withActions(guest, RULES).live({ prefix: 'a/' })];
      const read = guest.get('a/0');
      await guest.ready();
      expect(await tripsUntil(tabs, Promise.all([read, loadingOf(tabs, views)]))).toBe(0);
      await tabs.sleep(3000);
      expect(texts.filter((text) => text.includes('a/0'))).toHaveLength(3);
    }, FAR),
  );

  it(
    'gets an early action’s result one round trip after the welcome message',
    inTabs(async (tabs) => {
      const { guest } = await arrive(tabs);
      const rules = withActions(guest, RULES);
      const views = [guest.live({ prefix: 'a/' }), rules.live({ prefix: 'a/' })];
      const call = rules.run('set', 'a/1');
      await guest.ready();
      expect(await tripsUntil(tabs, call)).toBe(1);
      expect(views.map((view) => view.getSnapshot().entries.length)).toEqual([2, 2]);
    }, FAR),
  );

  it(
    'needs one more round trip if its actions are registered after the welcome message',
    inTabs(async (tabs) => {
      const { guest } = await arrive(tabs);
      await guest.ready();
      expect(await tripsUntil(tabs, withActions(guest, RULES).run('set', 'a/1'))).toBe(2);
    }, FAR),
  );

  it(
    'defers large requests, and any beyond the first 16, until after the welcome message',
    inTabs(async (tabs) => {
      const { guest } = await arrive(tabs);
      const long = guest.live({ prefix: 'a/'.padEnd(1000, 'x') });
      const views = Array.from({ length: 17 }, () => guest.live({ prefix: 'a/' }));
      await guest.ready();
      expect(await tripsUntil(tabs, loadingOf(tabs, views.slice(0, 16)))).toBe(0);
      expect(await tripsUntil(tabs, loadingOf(tabs, [long, ...views]))).toBe(1);
    }, FAR),
  );

  it(
    'has only its forbidden early requests rejected',
    inTabs(async (tabs) => {
      const { guest } = await arrive(tabs);
      const rules = withActions(guest, RULES);
      const hidden = [guest.live({ prefix: 'c/' }), rules.live({ prefix: 'c/' })];
      const allowed = rules.live({ prefix: 'a/' });
      await expect(guest.get('c/0')).rejects.toMatchObject(FORBIDDEN);
      await rules.run('set', 'a/1');
      expect(hidden.map((view) => view.getSnapshot().error)).toMatchObject([FORBIDDEN, FORBIDDEN]);
      expect(allowed.getSnapshot().entries).toHaveLength(2);
    }, FAR),
  );

  it(
    'can open and close views during the handshake',
    inTabs(async (tabs) => {
      const { cluster, guest, texts, admitting } = await arrive(tabs);
      const rules = withActions(guest, RULES);
      const closed = guest.live({ prefix: 'b/' });
      await admitting;
      await tabs.sleep(TRIP_MS);
      expect(guest.status.phase).toBe('joining');
      closed.close();
      // With the watch of the actions, these take all places. The member would hang up if it still had the closed one.
      const views = Array.from({ length: 99 }, () => guest.live({ prefix: 'a/' }));
      await loadingOf(tabs, [...views, rules.live({ prefix: 'a/' })]);
      expect(texts.filter((text) => text.includes('welcome'))).toHaveLength(1);
      expect((await cluster.invitations())[0]?.guests).toHaveLength(1);
    }, FAR),
  );

  it.each(['guest', 'member'])('sends no request through the server if the %s has relay: false', (who) =>
    inTabs(async (tabs) => {
      const cluster = await tabs
        .openTab()
        .openCluster({ app: 'test', signaling: '/signaling', relay: who !== 'member' });
      const link = await cluster.invite({ read: ['a/'] });
      const { guest } = await visit(tabs, link, undefined, { relay: who !== 'guest' });
      const view = guest.live({ prefix: 'a/' });
      await guest.ready();
      expect(await tripsUntil(tabs, loadingOf(tabs, [view]))).toBe(1);
    }, FAR)(),
  );
});

it(
  'each guest action takes one round trip, whichever views it changes',
  inTabs(async (tabs) => {
    const { guest } = await arrive(tabs);
    const rules = withActions(guest, RULES);
    const views = [guest.live({ prefix: 'a/' }), guest.live({ prefix: 'b/' })];
    await loadingOf(tabs, views);
    for (const key of ['a/1', 'a/2', 'b/1', 'hidden/1', 'hidden/2', 'a/3']) {
      expect(await tripsUntil(tabs, rules.run('set', key))).toBe(1);
      const shown = views.flatMap((view) => view.getSnapshot().entries.map((entry) => entry.key));
      expect(shown.includes(key)).toBe(!key.startsWith('hidden/'));
    }
  }, FAR),
);
