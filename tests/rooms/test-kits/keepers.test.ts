import { expect, onTestFinished, test } from 'vitest';
import { createTestNetwork } from '../../../src/rooms/test-kits/index.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };

test.each([
  [1, ['D']],
  [2, ['D']],
  [3, ['D', 'E', 'F']],
])('tabs are ready once their %i keepers are voters', async (count, voters) => {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const people = await network.openTabs(3, OPTIONS);
  const { cluster } = people[0];
  await network.openTabs(count, { ...OPTIONS, invitation: cluster.invitation, keeper: true });
  await network.ready();
  expect(cluster.status.members.flatMap(({ name, kind }) => (kind === 'voter' ? name : []))).toEqual(voters);
  await network.ready(people);
  for (const person of people.slice(1)) await person.crash();
  await cluster.put('dish', 'soup');
  await network.verify();
});
