import { createTestNetwork, explore } from 'tabraft/testing';
import { expect, test } from 'vitest';
import { buy, errorText, ownerText } from './seats.js';

function tryToBuy(cluster, seat, buyer) {
  return buy(cluster, seat, buyer).catch((error) => errorText(seat, error));
}

test('no seat is sold twice, whatever fails', async () => {
  const scenario = async (network) => {
    const tabs = await network.openTabs(3, { app: 'seats' });
    for (const seat of ['seat/1', 'seat/2', 'seat/3']) {
      const answers = await Promise.all(tabs.map(({ cluster, name }) => tryToBuy(cluster, seat, name)));
      expect(answers.filter((answer) => answer.startsWith('You have')).length).toBeLessThan(2);
    }
  };
  await explore(scenario, { seeds: 20 });
});

test('a buyer who is cut off gets no seat', async () => {
  const network = createTestNetwork({ seed: 1 });
  const [ada, bob, cleo] = await network.openTabs(3, { app: 'seats' });
  await network.partition([ada], [bob, cleo]);
  expect(await tryToBuy(ada.cluster, 'seat/1', 'Ada')).toContain('Your booking of seat 1 is unconfirmed.');
  expect(await buy(bob.cluster, 'seat/1', 'Bob')).toBe('You have seat 1.');
  await network.heal();
  expect((await ada.cluster.get('seat/1')).value).toBe('Bob');
  await network.verify();
});

test('a buyer needs a name, and is not told that somebody else has their seat', async () => {
  const network = createTestNetwork({ seed: 1 });
  const [ada, bob] = await network.openTabs(2, { app: 'seats' });
  expect(await buy(bob.cluster, 'seat/1', ' ')).toBe('Enter your name first.');
  const twice = [buy(bob.cluster, 'seat/1', 'Bob'), buy(bob.cluster, 'seat/1', 'Bob')];
  expect(await Promise.all(twice)).toEqual(['You have seat 1.', 'Your name is on seat 1.']);
  expect(await buy(ada.cluster, 'seat/1', 'Ada')).toBe('Somebody else has seat 1.');
  await network.verify();
});

test('a newcomer sees no seat as free while the host is away, and is told in plain words that a booking failed', async () => {
  const network = createTestNetwork({ seed: 1 });
  const options = { app: 'seats', signaling: '/signaling' };
  const [ada] = await network.openTabs(1, options);
  await buy(ada.cluster, 'seat/1', 'Ada');
  await ada.browser.sleep();
  const cluster = await network.openTab().openCluster({ ...options, invitation: ada.cluster.invitation });
  const view = cluster.live({ prefix: 'seat/' });
  const owners = () => ['seat/1', 'seat/2'].map((seat) => ownerText(seat, view.getSnapshot()));
  expect(await tryToBuy(cluster, 'seat/2', 'Bob')).toBe(
    'Your booking of seat 2 has failed. Please try again later.',
  );
  await network.sleep(60_000);
  expect(owners()).toEqual(['unknown', 'unknown']);

  await ada.browser.wake();
  await network.until(() => view.getSnapshot().loaded && !view.getSnapshot().stale);
  expect(owners()).toEqual(['Ada', 'free']);
});

test('an unconfirmed copy shows its sold seats, and no seat as free', async () => {
  const network = createTestNetwork({ seed: 1 });
  const [ada, bob] = await network.openTabs(2, { app: 'seats' });
  await buy(bob.cluster, 'seat/1', 'Bob');
  await ada.close();
  const view = bob.cluster.live({ prefix: 'seat/' });
  await network.sleep(5000);
  expect(['seat/1', 'seat/2'].map((seat) => ownerText(seat, view.getSnapshot()))).toEqual(['Bob', 'unknown']);
});
