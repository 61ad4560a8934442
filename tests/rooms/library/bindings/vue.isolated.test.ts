import { expect, it, onTestFinished } from 'vitest';
import { isProxy, reactive, readonly, ref, toRaw } from 'vue';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { ClusterError } from '../../../../src/rooms/library/index.ts';
import { createTestNetwork } from '../../../../src/rooms/test-kits/index.ts';

// The rule: a public object is plain data and closures, or it has a tag, as the browser's own objects do. Vue makes no proxy of
// a tagged object. A proxy of any other instance could not reach its private fields.

const WRAPPERS: Record<string, (value: unknown) => unknown> = {
  ref: (value) => ref(value).value,
  reactive: (value) => reactive({ value }).value,
  readonly: (value) => readonly({ value }).value,
};

/** Reads everything that Vue has wrapped. Returns the names of the classes among it. */
function proxiedClasses(value: unknown): string[] {
  if (!isProxy(value)) return [];
  const { name } = toRaw(value as object).constructor;
  return ['Object', 'Array'].includes(name) ? Object.values(value as object).flatMap(proxiedClasses) : [name];
}

it.each(Object.entries(WRAPPERS))('every public object works inside %s()', async (_, wrap) => {
  const inVue = <T>(value: T): T => {
    expect(proxiedClasses(wrap(value))).toEqual([]);
    return wrap(value) as T;
  };
  const network = inVue(createTestNetwork());
  onTestFinished(() => network.close());
  const [leader, follower] = inVue(await network.openTabs(2, inVue({ app: 'vue' })));
  const cluster = inVue(follower.cluster);
  const set = (tx: ActionScope<string>, value: string) => inVue(tx).put('key', value);
  const rules = inVue({ version: 1, actions: { set } });
  withActions(leader.cluster, rules);
  const invitation = await cluster.invite(
    inVue({ read: ['key'], actions: ['set'], presence: ['people'], channels: ['chat'] }),
  );
  const guestTab = inVue(inVue(network.openBrowser()).openTab());
  const guest = inVue(await guestTab.openGuest({ app: 'vue', signaling: '/signaling', invitation }));
  await network.ready([leader, follower, guestTab]);
  expect(inVue(guestTab.browser).date).toBeGreaterThan(0);

  for (const opened of [cluster, guest]) {
    const { id } = inVue(opened.self);
    expect(inVue(opened.status).phase).toBe('ready');
    const actions = inVue(withActions(opened, rules));
    await actions.run('set', id);
    expect(inVue(await opened.get('key'))?.value).toBe(id);

    const scope = inVue({ key: 'key' });
    for (const watch of inVue([opened.watch(scope), opened.watch(scope, { batch: true })])) {
      expect(JSON.stringify(inVue(await watch[Symbol.asyncIterator]().next()))).toContain(id);
      expect(await watch.return?.()).toMatchObject({ done: true });
    }

    const presence = inVue(opened.presence('people'));
    await presence.set(id);
    for (const view of inVue([opened.live(scope), actions.live(scope), presence])) {
      view.subscribe(inVue);
      await network.until(() => view.getSnapshot().entries.some(({ value }) => value === id));
      view.close();
    }

    const heard = new Promise((resolve) => inVue(leader.cluster.channel('chat')).subscribe(resolve));
    inVue(opened.channel('chat')).send(inVue({ id }));
    expect(inVue(await heard)).toMatchObject({ value: { id } });

    const error = inVue(await opened.entries({ limit: 0 }).catch((thrown: unknown) => thrown));
    expect(error).toBeInstanceOf(ClusterError);
    expect(error).toMatchObject({ code: 'invalid' });
  }

  const locks = inVue(cluster.locks);
  await locks.request('job', inVue({ mode: 'shared' } as const), async (lock) => {
    expect(inVue(lock).signal.aborted).toBe(false);
    expect(inVue(await locks.query()).held).toMatchObject([{ name: 'job' }]);
  });
  expect(await cluster.runTransaction((tx) => inVue(tx).get('key'))).toMatchObject({ value: guest.self.id });
  const invitations = inVue(cluster.liveInvitations());
  await network.until(() => inVue(invitations.getSnapshot()).loaded);
  expect(inVue(await cluster.invitations())).toHaveLength(1);
  expect(inVue(await cluster.diagnose()).leader).toBe('A');
  expect(await inVue(await cluster.export()).text()).toContain(guest.self.id);

  const fault = inVue(await network.delay(10, { from: follower }));
  await cluster.put('key', 'late');
  await fault.heal();
  await follower.reload();
  inVue(await network.verify());
});
