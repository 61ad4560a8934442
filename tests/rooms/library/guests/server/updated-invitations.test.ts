import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Guest } from '../../../../../src/rooms/library/guest.ts';
import { ExpiryIndex } from '../../../../../src/rooms/library/guests/server/expiry-index.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab } from '../../../../support/release-tabs.ts';
import { add, openWith, threeWith, type Tx } from '../../../../support/sim-actions.ts';
import { FORBIDDEN, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const NAMED = { name: 'customers', update: true };
const APP = { version: 1, actions: { add, other: add } };

it.each([1, 2, 3])(
  'an update revokes removed permissions, grants added ones and keeps the rest (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        const [, { cluster }] = await threeWith(tabs, () => APP);
        const rightsFor = (...names: string[]) => ({
          ...NAMED,
          read: names.map((name) => `${name}-key`),
          channels: names,
          presence: names,
        });
        const link = await cluster.invite(rightsFor('kept', 'lost'));
        const { guest, tab } = await visit(tabs, link, tabs.openTab(), { cache: true });
        const heard: unknown[] = [];
        const use = async (name: string) => {
          guest.channel(name).subscribe(({ value }) => heard.push(value));
          await guest.presence(name).set(1);
          await cluster.put(`${name}-key`, `${name} before`);
          return guest.live({ key: `${name}-key` });
        };
        const kept = await use('kept');
        const lost = await use('lost');
        const cached = () => [...tab.browser.localStorage.values()].join();
        await tabs.until(() => cached().includes('lost before'));

        expect(await cluster.invite(rightsFor('kept', 'added'))).toBe(link);
        cluster.channel('lost').send('lost');
        await Promise.all([cluster.put('lost-key', 'lost after'), cluster.put('kept-key', 'kept after')]);
        await tabs.until(() => guest.status.invitation?.channels.includes('added') === true);
        const added = await use('added');
        await tabs.sleep(1000);
        for (const name of ['kept', 'lost', 'added']) cluster.channel(name).send(name);
        await tabs.sleep(1000);

        expect(lost.getSnapshot()).toMatchObject({ error: FORBIDDEN, entries: [{ value: 'lost before' }] });
        expect(kept.getSnapshot()).toMatchObject({ error: null, entries: [{ value: 'kept after' }] });
        expect(added.getSnapshot().entries).toHaveLength(1);
        expect(heard).toEqual(['kept', 'added']);
        expect(cached()).toContain('kept after');
        expect(cached()).not.toContain('lost');
        const present = (await cluster.entries()).filter(({ key }) => key.includes('/'));
        expect(present.map(({ key }) => key.split('/')[0])).toEqual(['added', 'kept']);
      },
      { seed },
    )(),
);

it(
  'queued calls of a removed action have no effect, and the calls around them run once',
  inTabs(async (tabs) => {
    let isHeld = true;
    const hold = (tx: Tx) => tabs.until(() => !isHeld || tx.isPrediction);
    const app = { version: 1, actions: { ...APP.actions, hold } };
    const host = await openWith(tabs, app);
    const link = await host.cluster.invite({ ...NAMED, read: [''], actions: ['add', 'other', 'hold'] });
    const { run, live } = await visitWith(tabs, link, app);
    const views = [live({ key: 'n' }), live({ key: 'm' })];
    await run('add', 'n');
    const results = Promise.allSettled([run('hold'), run('add', 'n'), run('other', 'm'), run('add', 'n')]);
    await tabs.sleep(500);
    await host.cluster.invite({ ...NAMED, read: ['n'], actions: ['add', 'hold'] });
    isHeld = false;
    expect((await results).slice(1)).toMatchObject([
      { value: 2 },
      { reason: { code: 'forbidden' } },
      { value: 3 },
    ]);
    expect(views.map((view) => view.getSnapshot())).toMatchObject([
      { entries: [{ value: 3 }] },
      { error: FORBIDDEN },
    ]);
    await expect(run('other', 'm')).rejects.toMatchObject(FORBIDDEN);

    await host.cluster.invite({ ...NAMED, actions: ['other'] });
    await tabs.sleep(5000);
    expect(await run('other', 'm')).toBe(1);
  }),
);

it(
  'concurrent updates preserve the link, list position and removed guests, and never undo a revocation',
  inTabs(async (tabs) => {
    const all = await tabs.openThree();
    const [{ cluster }, follower] = all;
    const link = await cluster.invite({ ...NAMED, actions: ['add'] });
    const { guest: bystander } = await visit(tabs, await cluster.invite({ name: 'later' }));
    await bystander.ready();
    const phases = new Set([bystander.status.phase]);
    bystander.addEventListener('change', ({ status }) => phases.add(status.phase));
    const guest = `guest-${'a'.repeat(22)}`;
    const updates = all.map((each, at) => each.cluster.invite({ ...NAMED, read: [`${at}`], label: `${at}` }));
    expect(await Promise.all([...updates, follower.cluster.revoke(link, { guest })])).toEqual([
      link,
      link,
      link,
      true,
    ]);
    const [first] = await cluster.invitations();
    expect(first).toMatchObject({ link, read: [first?.label], actions: [], removed: [guest] });

    const [, isRevoked] = await Promise.all([follower.cluster.invite(NAMED), cluster.revoke(link)]);
    expect(isRevoked).toBe(true);
    expect(await cluster.invite(NAMED)).not.toBe(link);
    expect([...phases]).toEqual(['ready']);
    await expect(cluster.invite({ update: true })).rejects.toThrow('update: expected the name');
    await expect(cluster.invite({ ...NAMED, update: 1 as never })).rejects.toThrow('true or false');
  }),
);

it(
  'an extended invitation survives a member with a stale index, but an expired one is replaced',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    const link = await cluster.invite({ ...NAMED, expiresAt: cluster.now() + 2000 });
    await tabs.sleep(1000);
    const stale = vi.spyOn(ExpiryIndex.prototype, 'update').mockReturnValue();
    onTestFinished(() => stale.mockRestore());
    await cluster.invite({ ...NAMED, expiresAt: cluster.now() + 5000 });
    await tabs.sleep(2000);
    await cluster.invite({});
    expect(await cluster.invitations()).toMatchObject([{ link }, {}]);
    await tabs.sleep(3000);
    expect(await cluster.invite(NAMED)).not.toBe(link);
  }),
);

it(
  'presence views reflect permission changes for nested keys, and other watches miss nothing',
  inTabs(async (tabs) => {
    const { cluster } = await openWith(tabs, APP);
    const allow = (read: string[]) =>
      cluster.invite({ ...NAMED, presence: ['people'], read: ['log', ...read] });
    for (const key of ['people/a/1', 'people/b/1']) await cluster.put(key, 1);
    const { guest, live } = await visitWith(tabs, await allow([]), APP);
    const prefix = 'people/';
    const views = [guest.live({ prefix }), guest.live({ prefix, limit: 5 }), live({ prefix, limit: 5 })];
    const onMissed = vi.fn();
    const log = guest.watch({ key: 'log' }, { onMissed });
    await tabs.sleep(1000);
    for (const read of [['people/a/'], ['people/b/'], [prefix], []]) {
      await allow(read);
      await cluster.put('log', read);
      await log.next();
      await tabs.sleep(15_000);
      const entries = read[0] === undefined ? [] : await cluster.entries({ prefix: read[0] });
      for (const view of views) expect(view.getSnapshot()).toMatchObject({ entries, error: null });
    }
    expect(onMissed).not.toHaveBeenCalled();
  }),
);

describe('a lost update', () => {
  const BEFORE = { ...NAMED, read: ['a/', 'b/1/', 'c/'], actions: ['take', 'cancel'] };
  const AFTER = { ...NAMED, read: ['a/1/', 'b/'], readOwn: ['c/', 'd/'], actions: ['take', 'rate'] };
  const COMMON = { read: ['a/1/', 'b/1/'], readOwn: ['c/'], actions: ['take'] };

  it(
    'still restricts a link if the browser that restores the link saw the update',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      const link = await ada.cluster.invite(BEFORE);
      const from = await ada.cluster.export({ invitations: true });
      const expiresAt = ada.cluster.now() + 3_600_000;
      await ada.cluster.invite({ ...AFTER, expiresAt });
      const later = await ada.cluster.export({ invitations: true });
      await tabs.sleep(1000);
      const restored = await bob.tab.createCluster({ app: 'test', from });
      expect(await restored.invitations()).toMatchObject([{ ...COMMON, link, expiresAt }]);
      const complete = await bob.tab.createCluster({ app: 'test', from: later });
      expect(await complete.invitations()).toMatchObject([{ link, actions: AFTER.actions }]);
    }),
  );

  it.each([
    ['restricts the link in a successor', null],
    ['is overridden by a later update in the successor', { read: ['z/'] }],
  ])('%s', (_, later) =>
    inTabs(async (tabs) => {
      const [ada, absent] = await tabs.gather('ab');
      const link = await ada.cluster.invite(BEFORE);
      await tabs.sleep(1000);
      absent.tab.closeWithGoodbye();
      await ada.cluster.invite(AFTER);
      ada.tab.closeWithGoodbye();
      const { cluster } = await tabs.open(absent.tab);
      await tabs.until(() => cluster.status.advice === 'start-anew');
      await cluster.startAnew();
      if (later !== null) await cluster.invite({ ...NAMED, ...later });
      tabs.invitation = cluster.invitation;
      await tabs.open(ada.tab);
      await tabs.sleep(5000);
      expect(await cluster.invitations()).toMatchObject([{ ...(later ?? COMMON), link }]);
    })(),
  );
});

it.runIf(hasReleases())('a guest of 2.0.0 loses only the pending calls of a removed action', async () => {
  const release = await loadRelease('2.0.0');
  await inTabs(async (tabs) => {
    const host = await openWith(tabs, APP);
    const invitation = await host.cluster.invite({ ...NAMED, actions: ['add', 'other'] });
    const options = { app: 'test', signaling: '/signaling', codec: 'json', invitation };
    const guest: Guest<unknown> = await new ReleaseTab(release, tabs).openGuest(options);
    const { run } = release.withActions(guest, APP);
    await run('add', 'n');
    await host.cluster.invite({ ...NAMED, actions: ['add'] });
    const results = await Promise.allSettled([run('add', 'n'), run('other', 'm'), run('add', 'n')]);
    expect(results).toMatchObject([{ value: 2 }, { reason: { code: 'forbidden' } }, { value: 3 }]);
    expect(await host.valueOf('m')).toBeUndefined();
  })();
});
