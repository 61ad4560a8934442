import { describe, expect, it } from 'vitest';
import { ChannelGate } from '../../../../../src/rooms/library/guests/server/channel-gate.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab } from '../../../../support/release-tabs.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';

const LAG_MS = 400;

/** Opens a guest with a link of its own. */
async function listen(tabs: SimTabs, { cluster }: OpenTab) {
  const link = await cluster.invite({ channels: ['chat'] });
  const { guest } = await visit(tabs, link);
  await guest.ready();
  const received: unknown[] = [];
  guest.channel('chat').subscribe(({ value }) => received.push(value));
  return { link, guest, received };
}

it.each(['revoked', 'removed'])('a %s guest gets no channel value that its member sends afterwards', (code) =>
  inTabs(async (tabs) => {
    const host = await tabs.open();
    const { link, guest, received } = await listen(tabs, host);
    const chat = host.cluster.channel('chat');
    chat.send('before');
    await host.cluster.revoke(link, code === 'removed' ? { guest: guest.self.id } : {});
    chat.send('after');
    await tabs.until(() => guest.status.code === code);
    expect(received).toEqual(['before']);
  })(),
);

it.each(['the revoking member', 'another member'])(
  'a lagging member forwards the values of %s in order, and only to the remaining guests',
  (sender) =>
    inTabs(async (tabs) => {
      const server = await tabs.open();
      const revoked = await listen(tabs, server);
      const remaining = await listen(tabs, server);
      const [revoker, other] = await tabs.gather('bc');
      expect((await server.cluster.diagnose()).guests.servedTabs).toBe(2);

      // Only the watches lag, so that the server's node can commit the revocation.
      server.tab.stallPorts(LAG_MS, (_port, message) => 'changes' in Object(message));
      await revoker.cluster.revoke(revoked.link);
      if (sender === 'another member') await tabs.sleep(LAG_MS / 4);
      const chat = (sender === 'another member' ? other : revoker).cluster.channel('chat');
      for (const value of [1, 2, 3]) chat.send(value);
      await tabs.sleep(2 * LAG_MS);
      expect([revoked.received, remaining.received]).toEqual([[], [1, 2, 3]]);
    })(),
);

it.runIf(hasReleases()).each(['serves', 'sends'])(
  'values reach a guest if a member of 2.0.0 %s',
  async (role) => {
    const release = await loadRelease('2.0.0');
    await inTabs(async (tabs) => {
      const server = await tabs.open(role === 'serves' ? new ReleaseTab(release, tabs) : undefined);
      const { received } = await listen(tabs, server);
      const { cluster } = await tabs.open(role === 'sends' ? new ReleaseTab(release, tabs) : undefined);
      await cluster.revoke(await cluster.invite({}));
      cluster.channel('chat').send('hello');
      await tabs.sleep(500);
      expect(received).toEqual(['hello']);
    })();
  },
);

describe('the channel gate', () => {
  function rig() {
    const clock = new ManualClock();
    const replica = { clusterId: 'first', revision: 1 };
    const forwarded: number[] = [];
    const gate: ChannelGate = new ChannelGate({
      clock,
      clusterId: () => replica.clusterId,
      requestRevision: () => clock.soon(() => gate.onMirror(replica.revision, false)),
      forward: ({ count }) => void forwarded.push(count),
    });
    gate.onMirror(1, true);
    const add = (count: number, grantsRevision: number): void =>
      gate.add({ channel: 'chat', from: 'a', tab: 'a', json: '0', count, grantsRevision });
    return { clock, replica, forwarded, gate, add };
  }

  it('releases a value at a revision that changes no invitation', () => {
    const { clock, replica, forwarded, add } = rig();
    add(1, 5);
    clock.advance(1000);
    expect(forwarded).toEqual([]);
    replica.revision = 5;
    clock.advance(100);
    expect(forwarded).toEqual([1]);
  });

  it.each([
    [0, 1024],
    [10_000, 0],
  ])('after %i ms, still holds %i of 2,000 values', (ms, held) => {
    const { clock, forwarded, gate, add } = rig();
    for (let count = 0; count < 2000; count += 1) add(count, 5);
    clock.advance(ms);
    gate.onMirror(5, true);
    expect(forwarded).toHaveLength(held);
  });

  it('accounts for a revocation that is not yet in the mirror, until the tab switches clusters', () => {
    const { replica, gate } = rig();
    gate.onRevoked(9);
    gate.onRevoked(8);
    gate.onMirror(2, true);
    expect(gate.grantsRevision()).toBe(9);
    replica.clusterId = 'second';
    expect(gate.grantsRevision()).toBe(2);
  });
});
