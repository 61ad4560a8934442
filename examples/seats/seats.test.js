import { createTestNetwork, explore } from 'tabraft/testing';
import { expect, test } from 'vitest';
import { buy, errorText } from './seats.js';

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
