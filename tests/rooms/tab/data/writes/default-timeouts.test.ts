import { describe, expect, it, onTestFinished } from 'vitest';
import { withActions, type ActionScope } from '../../../../../src/rooms/library/actions/index.ts';
import type { Cluster, ClusterError } from '../../../../../src/rooms/library/index.ts';
import { createTestNetwork, type TestNetwork } from '../../../../../src/rooms/test-kits/index.ts';
import { gateSample } from '../../../../support/gate-sample.ts';

const APP = { app: 'test', signaling: '/signaling' };
const RULES = {
  version: 1,
  actions: { add: async (tx: ActionScope<string>) => tx.put('hot', `${(await tx.get('hot'))?.value}+`) },
};

async function three() {
  const network = createTestNetwork({ seed: 1, latencyMs: 5 });
  onTestFinished(() => network.close());
  const [leader, follower, user] = await network.openTabs(3, APP);
  return { network, leader, follower, user };
}

async function slowDown(network: TestNetwork, roundTripMs: number): Promise<void> {
  await network.delay(roundTripMs / 2);
  await network.sleep(20_000 + 10 * roundTripMs);
  await network.ready();
}

/** Each writes the key five times a second during `work`. Rejects if one of these writes fails. */
async function besideWrites(network: TestNetwork, writers: readonly Cluster[], work: () => Promise<unknown>) {
  const state = { isWorking: true };
  const writes: Promise<unknown>[] = [];
  const write = async (cluster: Cluster) => {
    while (state.isWorking) {
      writes.push(cluster.put('hot', String(writes.length)));
      await network.sleep(200);
    }
  };
  for (const cluster of writers) {
    void write(cluster);
    await network.sleep(1300);
  }
  await network.sleep(15_000);
  await work().finally(() => (state.isWorking = false));
  await Promise.all(writes);
}

/** How many whole seconds pass until the call fails. */
async function secondsToFail(network: TestNetwork, call: Promise<unknown>): Promise<number> {
  const from = network.now;
  await expect(call).rejects.toSatisfy(({ code }: ClusterError) => ['no-leader', 'timed-out'].includes(code));
  return Math.floor((network.now - from) / 1000);
}

describe('with the default timeouts', () => {
  it.each(gateSample(1, [2000, 500, 6000]))(
    '`update` and an action succeed during continuous writes, with a round trip of %i ms',
    async (roundTripMs) => {
      const { network, leader, follower, user } = await three();
      withActions(leader.cluster, RULES);
      const { run } = withActions(user.cluster, RULES);
      await slowDown(network, roundTripMs);
      await besideWrites(network, [leader.cluster, follower.cluster], async () => {
        expect((await user.cluster.update('hot', () => 'updated')).value).toBe('updated');
        await run('add');
      });
    },
  );

  it('`update` succeeds over the only slow link while tabs on fast links keep writing', async () => {
    const { network, leader, follower, user } = await three();
    await Promise.all([network.delay(2500, { from: user }), network.delay(2500, { to: user })]);
    await network.sleep(30_000);
    await besideWrites(network, [leader.cluster, follower.cluster], async () => {
      expect((await user.cluster.update('hot', () => 'updated')).value).toBe('updated');
    });
  });

  it('every member and guest call succeeds with a round trip of 6 s', async () => {
    const { network, leader, user } = await three();
    const { cluster } = user;
    withActions(leader.cluster, RULES);
    await slowDown(network, 6000);
    await cluster.put('key', 'value');
    await cluster.transact({ then: [{ put: 'other', value: 'value' }] });
    await cluster.delete('other');
    await cluster.runTransaction((tx) => tx.get('key'));
    await cluster.export();
    const invitation = await cluster.invite({ read: [''], actions: ['add'] });
    expect(await cluster.invitations()).toHaveLength(1);
    const guest = await network.openTab().openGuest({ ...APP, invitation });
    await guest.ready();
    expect([await guest.get('key'), await cluster.get('key')]).toMatchObject([
      { value: 'value' },
      { value: 'value' },
    ]);
    await withActions(guest, RULES).run('add');
    expect(await cluster.revoke(invitation)).toBe(true);
  });

  it('a guest reads after only its own link has become slow', async () => {
    const { network, leader } = await three();
    const tab = network.openTab();
    const guest = await tab.openGuest({ ...APP, invitation: await leader.cluster.invite({ read: [''] }) });
    await guest.ready();
    await Promise.all([network.delay(3000, { from: tab }), network.delay(3000, { to: tab })]);
    await network.sleep(60_000);
    expect(await guest.get('key')).toBeNull();
  });

  it.each([
    [0, 5, 30],
    [2000, 40, 80],
  ])(
    'an outage at a round trip of %i ms fails a call after %i s, and an action after %i s',
    async (roundTripMs, callS, actionS) => {
      const { network, leader, user } = await three();
      withActions(leader.cluster, RULES);
      const { cluster } = user;
      const { run } = withActions(cluster, RULES);
      await slowDown(network, roundTripMs);
      await network.isolate(user);
      const calls = [cluster.put('key', 'value'), cluster.get('key'), run('add')];
      expect(await Promise.all(calls.map((call) => secondsToFail(network, call)))).toEqual([
        callS,
        callS,
        actionS,
      ]);
    },
  );

  it.each([0, 1000])(
    'an outage on a fast network, %i ms after a guest joins, fails its read after 15 s',
    async (afterMs) => {
      const { network, leader } = await three();
      const tab = network.openTab();
      const guest = await tab.openGuest({ ...APP, invitation: await leader.cluster.invite({ read: [''] }) });
      await guest.ready();
      await network.sleep(afterMs);
      await network.isolate(tab);
      expect(await secondsToFail(network, guest.get('key'))).toBe(15);
    },
  );
});

it('an explicit timeout is not extended on a slow network', async () => {
  const { network, leader, user } = await three();
  withActions(leader.cluster, RULES);
  const { cluster } = user;
  const options = { timeoutMs: 5000 };
  const { run } = withActions(cluster, { ...RULES, ...options });
  await slowDown(network, 6000);
  const calls = [
    cluster.update('key', () => 'value', options),
    cluster.put('key', 'value', options),
    cluster.get('key', options),
    run('add'),
  ];
  expect(await Promise.all(calls.map((call) => secondsToFail(network, call)))).toEqual([5, 5, 5, 5]);
});
