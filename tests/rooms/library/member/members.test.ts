import { describe, expect, it } from 'vitest';
import type { OperationResult } from '../../../../src/core/raft/message.ts';
import { inTabs, type OpenTab } from '../../../support/sim-tabs.ts';

const idOf = ({ tab }: OpenTab) => tab.worker?.replica?.raft.id;
const kindsIn = ({ cluster }: OpenTab) =>
  cluster.status.members.map(({ name, kind }) => `${name} ${kind}`).sort();

function remove({ tab }: OpenTab, id: ReturnType<typeof idOf>): Promise<OperationResult> {
  const driver = tab.worker?.replica?.driver;
  if (driver === undefined || id === undefined) throw new Error('both nodes run');
  return new Promise((done) =>
    driver.request({ kind: 'change', changes: [{ kind: 'remove', id }] }, 5000, done),
  );
}

describe('a learner', () => {
  it.each([
    ['the leader', 0],
    ['a follower', 1],
  ] as const)('is promoted when %s crashes, and the crashed member returns as a learner', (_, at) =>
    inTabs(async (tabs) => {
      const lost = (await tabs.openThree())[at];
      const fourth = await tabs.open();
      await tabs.until(() => fourth.cluster.status.role === 'learner');
      const id = idOf(lost);
      const { name } = lost.cluster.status;
      await lost.cluster.put('before', '1');
      lost.tab.crash();
      const expected = ['A', 'B', 'C', 'D'].map((each) => `${each} ${each === name ? 'learner' : 'voter'}`);
      await tabs.until(() => kindsIn(fourth).join() === expected.join());
      await fourth.cluster.put('after', '2');

      const back = await tabs.open(lost.tab);
      await tabs.until(() => back.cluster.status.role === 'learner');
      expect(idOf(back)).toBe(id);
      await back.cluster.put('back', '3');
      for (const { cluster } of [back, fourth])
        expect((await cluster.entries()).map(({ value }) => value)).toEqual(['2', '3', '1']);
      expect(kindsIn(fourth)).toEqual(expected);
    })(),
  );

  it(
    'that was removed while disconnected or closed rejoins as a new member',
    inTabs(async (tabs) => {
      const [leader] = await tabs.openThree();
      let fourth = await tabs.open();
      const { tab } = fourth;
      const hasJoinedAgain = async (former: ReturnType<typeof idOf>): Promise<void> => {
        await tabs.until(() => fourth.cluster.status.role === 'learner' && idOf(fourth) !== former);
        expect(leader.cluster.status.members.map(({ id }) => id)).not.toContain(former);
        await tabs.until(() => tab.browser.storage.members.length === 1);
        expect(tab.browser.storage.members).toEqual([idOf(fourth)]);
      };
      await tabs.until(() => fourth.cluster.status.role === 'learner');
      tab.browser.isOffline = true;
      await tabs.until(() => fourth.cluster.status.leader === null);
      expect(await remove(leader, idOf(fourth))).toMatchObject({ outcome: 'ok' });
      tab.browser.isOffline = false;
      await hasJoinedAgain(idOf(fourth));

      const second = idOf(fourth);
      tab.crash();
      expect(await remove(leader, idOf(fourth))).toMatchObject({ outcome: 'ok' });
      fourth = await tabs.open(tab);
      await hasJoinedAgain(second);
      await tabs.until(() => leader.cluster.status.members.length === 4);
    }),
  );
});

it.each([
  ['the leader', 0],
  ['a follower', 1],
] as const)('%s continues as a new member if another tab claims its member during a restart', (_, at) =>
  inTabs(async (tabs) => {
    const first = (await tabs.openThree())[at];
    const { tab, cluster } = first;
    const member = idOf(first);
    const people = cluster.presence('people');
    await people.set('first');
    const phases = new Set<string>();
    cluster.addEventListener('change', ({ status }) => phases.add(status.phase));

    // The second restart waits a second, in which the other tab opens.
    tab.worker?.crash();
    await tabs.until(() => tab.notices.some((text) => text.includes('is running again')));
    await cluster.ready();
    tab.worker?.crash();
    await tabs.until(() => cluster.status.phase === 'starting');
    const waiting = cluster.put('seat', 'Ada', { timeoutMs: 30_000 });
    const second = await tabs.open(tabs.openTab(tab.browser));
    expect(idOf(second)).toBe(member);
    await second.cluster.presence('people').set('second');

    await waiting;
    await tabs.sleep(5000);
    expect([cluster.status.phase, phases.has('stopped'), idOf(first) === member]).toEqual([
      'ready',
      false,
      false,
    ]);
    expect(
      people
        .getSnapshot()
        .entries.map(({ value }) => value)
        .sort(),
    ).toEqual(['first', 'second']);
  })(),
);

it(
  'a repeatedly failing node is no longer restarted, reports this, and has its data after a reload',
  inTabs(async (tabs) => {
    const { tab, cluster } = await tabs.open();
    await cluster.put('before', 'closing');
    for (let restarts = 1; restarts <= 5; restarts += 1) {
      tab.browser.storage.close();
      await tabs.until(
        () => tab.notices.filter((text) => text.includes('is running again')).length === restarts,
      );
    }
    tab.browser.storage.close();
    await tabs.until(() => cluster.status.phase === 'stopped');
    expect(cluster.status.message).toBe(
      'The browser has closed this tab’s storage. This tab’s node was restarted 5 times, and stopped each time. Reload the page.',
    );
    tab.crash();
    expect(await (await tabs.open(tab)).cluster.get('before')).toMatchObject({ value: 'closing' });
  }),
);
