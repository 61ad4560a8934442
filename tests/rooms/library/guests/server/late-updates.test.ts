import { expect, it, onTestFinished } from 'vitest';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';

const NARROW = { name: 'audience', read: ['public/'], update: true };
const WIDE = { ...NARROW, read: ['public/', 'secret/'] };

async function setUp() {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const [leader, host] = await network.openTabs(3, { app: 'test' });
  const link = await host.cluster.invite(NARROW);
  const rights = async () => (await leader.cluster.invitations()).map(({ read }) => read);
  return { network, leader, host, link, rights };
}

it.each(['host', 'leader'] as const)(
  'an update with an unknown outcome cannot override a later no-op update by the %s',
  async (who) => {
    const tabs = await setUp();
    const { network, host, rights } = tabs;
    await network.hold({ from: host, messages: ['forwardRequest'] });
    await expect(host.cluster.invite(WIDE)).rejects.toMatchObject({ outcome: 'unknown' });
    const second = tabs[who].cluster.invite(NARROW);
    await network.sleep(1000);
    await network.heal();
    await second;
    await network.sleep(3000);
    expect(await rights()).toEqual([NARROW.read]);
  },
);

it('a pending update retries after a concurrent call that changes nothing', async () => {
  const { network, leader, host, rights } = await setUp();
  await network.hold({ from: host, messages: ['forwardRequest'] });
  const first = host.cluster.invite(WIDE);
  await network.sleep(500);
  await leader.cluster.invite(NARROW);
  await network.heal();
  await first;
  expect(await rights()).toEqual([WIDE.read]);
});

it('an update that changes nothing leaves the guests connected', async () => {
  const { network, host, link } = await setUp();
  const guest = await network.openTab().openGuest({ app: 'test', signaling: '/signaling', invitation: link });
  await guest.ready();
  const phases: string[] = [];
  guest.addEventListener('change', () => phases.push(guest.status.phase));
  expect(await host.cluster.invite(NARROW)).toBe(link);
  await network.sleep(3000);
  expect(phases.filter((phase) => phase !== 'ready')).toEqual([]);
});
