import { describe, expect, it, vi } from 'vitest';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import { GuestSession } from '../../../../../src/rooms/library/guests/server/session/guest-session.ts';
import type { Cluster } from '../../../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../../../src/rooms/simulated-browser/tab.ts';
import { add, openWith, type Tx } from '../../../../support/sim-actions.ts';
import { FORBIDDEN, rawGuest, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

const note = (tx: Tx, text: string): void => tx.put(`notes/${tx.caller}`, text);
const APP = { version: 1, actions: { add, note }, timeoutMs: 120_000 };
const RIGHTS = { name: 'friends', read: ['n'], readOwn: ['notes/'], actions: ['add', 'note'] };
const ALL = { invitations: true };

/** Tabs that open later join the restored room. */
async function restore(tabs: SimTabs, from: Blob, tab: SimTab = tabs.openTab()) {
  const cluster = await tab.createCluster<unknown>({
    app: 'test',
    signaling: '/signaling',
    codec: 'json',
    from,
  });
  withActions(cluster, APP);
  tabs.invitation = cluster.invitation;
  await cluster.ready();
  return { tab, cluster };
}

/** The host has the only vote. */
async function openRoom(tabs: SimTabs) {
  const host = await openWith(tabs, APP);
  const person = await openWith(tabs, APP);
  const link = await person.cluster.invite(RIGHTS);
  return { host, person, link, backup: await person.cluster.export(ALL) };
}

function forksOf(...members: { cluster: Cluster<unknown> }[]): boolean[] {
  return members.map(({ cluster }) => cluster.status.isForked);
}

describe('a room that is restored with its invitations', () => {
  it(
    'keeps links, names, ids, guests’ own keys, revocations and removals, even after a second restore',
    inTabs(async (tabs) => {
      const { host, person, link } = await openRoom(tabs);
      for (const label of 'abcde')
        await host.cluster.invite({ label, expiresAt: host.cluster.now() + 3_600_000 });
      const revoked = await host.cluster.invite({ name: 'revoked' });
      const ada = await visitWith(tabs, link, APP);
      const removed = await visitWith(tabs, link, APP);
      await ada.run('note', 'no nuts');
      await host.cluster.revoke(revoked);
      await host.cluster.revoke(link, { guest: removed.guest.self.id });
      const listed = (await host.cluster.invitations()).map((each) => ({ ...each, guests: [] }));
      const backup = await person.cluster.export(ALL);
      for (const { tab } of [host, person, ada, removed]) tab.crash();
      const first = await restore(tabs, backup);
      const again = await first.cluster.export(ALL);
      first.tab.crash();

      const { cluster } = await restore(tabs, again);
      expect(await cluster.invitations()).toEqual(listed);
      expect(await cluster.invite(RIGHTS)).toBe(link);
      const { guest } = await visitWith(tabs, link, APP, ada.tab);
      expect(guest.self.id).toBe(ada.guest.self.id);
      expect(await guest.get(`notes/${guest.self.id}`)).toMatchObject({ value: 'no nuts', revision: 1 });
      await expect((await visit(tabs, revoked)).guest.ready()).rejects.toMatchObject(FORBIDDEN);
      await expect((await visit(tabs, link, removed.tab)).guest.ready()).rejects.toThrow('removed you');
      const newest = await cluster.invite({});
      expect((await cluster.invitations()).at(-1)?.link).toBe(newest);
      expect(await cluster.revoke(link)).toBe(true);
      await tabs.until(() => guest.status.code === 'revoked');
    }),
  );

  it(
    'requires the invitations option, and its backup contains no member link',
    inTabs(async (tabs) => {
      const { host, backup } = await openRoom(tabs);
      expect(await tabs.time.holdFor(backup.text())).not.toContain(
        host.cluster.invitation.slice('#c='.length),
      );
      expect(backup.type).toBe('application/x-ndjson');
      const { revision } = await host.cluster.put('n', 1);
      for (const options of [undefined, { invitations: false }]) {
        const text = await tabs.time.holdFor((await host.cluster.export(options)).text());
        expect(text.split('\n').sort()).toEqual([
          '',
          '{"end":true,"keys":2}',
          `{"format":"tabraft-backup","version":1,"app":"test","roomId":"${host.cluster.roomId}","revision":${revision}}`,
          '{"key":"n","value":"1"}',
          '{"key":"\ufffftabraft/actions/version","value":"1"}',
        ]);
      }
      await expect(host.cluster.export({ invitations: 'no' as never })).rejects.toMatchObject({
        code: 'invalid',
      });
    }),
  );

  it(
    'throws bad-backup if one character of a permission is changed',
    inTabs(async (tabs) => {
      const { backup } = await openRoom(tabs);
      const damaged = (await tabs.time.holdFor(backup.text())).replace('notes/', 'votes/');
      await expect(restore(tabs, new Blob([damaged]))).rejects.toMatchObject({
        code: 'bad-backup',
        message: 'The backup cannot be restored: its invitations are damaged: their checksum is wrong.',
      });
    }),
  );

  it(
    'shows a connected guest the restored state, without repeating the guest’s earlier calls',
    inTabs(async (tabs) => {
      const host = await openWith(tabs, APP);
      const { guest, run, live } = await visitWith(tabs, await host.cluster.invite(RIGHTS), APP);
      const views = [guest.live({ key: 'n' }), live({ key: 'n' })];
      const shown = () => views.map((view) => view.getSnapshot().entries[0]?.value);
      for (let count = 0; count < 20; count += 1) await run('add', 'n');
      // The call takes effect, and its receipt never reaches the guest.
      const mute = vi.spyOn(GuestSession.prototype, 'send').mockResolvedValue();
      const sent = run('add', 'n').catch((error: unknown) => error);
      await tabs.until(async () => (await host.valueOf('n')) === 21);
      const backup = await host.cluster.export(ALL);
      host.tab.crash();
      mute.mockRestore();
      await tabs.until(() => guest.status.phase === 'waiting');
      const unsent = run('add', 'n', 100);

      const first = await restore(tabs, backup);
      expect(await sent).toMatchObject({ code: 'session-expired', outcome: 'unknown' });
      expect(await unsent).toBe(121);
      expect(shown()).toEqual([121, 121]);

      first.tab.crash();
      await restore(tabs, backup);
      await tabs.sleep(15_000);
      expect(shown()).toEqual([21, 21]);
      expect(await run('add', 'n')).toBe(22);
      expect(shown()).toEqual([22, 22]);
    }),
  );

  it(
    'is not a fork while the original has no quorum, but becomes one if the original calls startAnew()',
    inTabs(async (tabs) => {
      const { host, person, link, backup } = await openRoom(tabs);
      host.tab.crash();
      const restored = await restore(tabs, backup);
      const joined = await openWith(tabs, APP);
      await tabs.sleep(10_000);
      person.tab.crash();
      tabs.invitation = person.cluster.invitation;
      const returned = await openWith(tabs, APP, person.tab);
      // A guest prefers the member in its own browser.
      const { guest, run } = await visitWith(tabs, link, APP, tabs.openTab(person.tab.browser));
      await run('add', 'n');
      await tabs.sleep(20_000);
      expect(await joined.valueOf('n')).toBe(1);
      expect(guest.status.code).toBeNull();
      expect(forksOf(restored, joined, returned)).toEqual([false, false, false]);

      expect(returned.cluster.status.advice).toBe('ask-owner');
      await expect(returned.cluster.startAnew()).rejects.toThrow('Ask its owner');
      await returned.cluster.startAnew({ successor: 'ignore' });
      await tabs.sleep(10_000);
      expect(forksOf(restored, joined, returned)).toEqual([true, true, true]);

      for (const { tab } of [restored, joined]) tab.closeWithGoodbye();
      await tabs.sleep(10_000);
      await returned.cluster.startAnew({ successor: 'ignore' });
      await tabs.until(() => !returned.cluster.status.isForked);
    }),
  );

  it(
    'warns all hosts and guests while the original is open, until a host dismisses the warning',
    inTabs(async (tabs) => {
      const { host, person, link, backup } = await openRoom(tabs);
      const early = await visitWith(tabs, link, APP);
      const newLink = await host.cluster.invite({});
      const restored = await restore(tabs, backup);
      await tabs.sleep(2000);
      expect(forksOf(host, person, restored)).toEqual([true, true, true]);
      const joined = await openWith(tabs, APP);
      const late = await visitWith(tabs, link, APP, tabs.openTab(restored.tab.browser));
      await visitWith(tabs, newLink, APP, tabs.openTab(restored.tab.browser));
      await restored.cluster.startAnew({ successor: 'ignore' });
      await tabs.sleep(10_000);
      const latest = await openWith(tabs, APP, tabs.openTab());
      await tabs.sleep(10_000);
      const codes = () => [early, late].map(({ guest }) => guest.status.code);
      expect(forksOf(restored, joined, latest)).toEqual([true, true, true]);
      expect(codes()).toEqual(['forked', 'forked']);

      for (const { tab } of [host, person]) tab.closeWithGoodbye();
      await tabs.sleep(10_000);
      expect(codes()).toEqual(['forked', 'forked']);
      await joined.cluster.startAnew({ successor: 'ignore' });
      await tabs.sleep(10_000);
      expect(forksOf(restored, joined, latest)).toEqual([false, false, false]);
      expect(codes()).toEqual([null, null]);
    }),
  );

  it(
    'detects a second restore of its backup, and notifies a learner that opens later',
    inTabs(async (tabs) => {
      const { host, person, backup } = await openRoom(tabs);
      for (const { tab } of [host, person]) tab.crash();
      const first = await restore(tabs, backup);
      const second = await restore(tabs, backup, tabs.openTab(first.tab.browser));
      await tabs.sleep(2000);
      expect(forksOf(first, second)).toEqual([true, true]);

      first.tab.crash();
      const { invitation } = tabs;
      tabs.invitation = host.cluster.invitation;
      await openWith(tabs, APP, host.tab);
      tabs.invitation = invitation;
      const joined = await openWith(tabs, APP);
      await tabs.sleep(10_000);
      expect(forksOf(joined)).toEqual([true]);
    }),
  );

  it(
    'cannot be impersonated by a guest',
    inTabs(async (tabs) => {
      const { host, person, link } = await openRoom(tabs);
      const id = tabs.time.createId();
      const { received } = await rawGuest(tabs, link, { type: 'origin', origin: id, proof: id });
      expect(received).toEqual([]);
      expect(forksOf(host, person)).toEqual([false, false]);
    }),
  );
});
