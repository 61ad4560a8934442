import { expect, test } from 'vitest';
import { firstRolesOf, timelineModel } from '../../../../src/lab/inspect/timeline/model.ts';
import { clusterAt } from '../../../../src/lab/playback/cluster-at.ts';
import type { ShownMember } from '../../../../src/lab/playback/members.ts';
import { Playback } from '../../../../src/lab/playback/playback.ts';
import type { Act } from '../../../../src/sim/steered/script.ts';
import { Played, write } from '../node/played.ts';

const STEP_MS = 50;
const ACTS: readonly Act[] = [
  write('x', '1'),
  ['crash', 'A'],
  ['campaign', 'C'],
  write('x', '2', 'C'),
  ['restart', 'A'],
  ['pause', 'B'],
  ['resume', 'B'],
];

function factsOf(members: readonly ShownMember[]): string[] {
  return members.map(
    ({ name, state, role, live }) => `${name} ${state} ${role} ${live?.term} ${live?.detail.log.last}`,
  );
}

function pausedIn({ run }: Played): Playback {
  return new Playback(undefined, { now: () => run.now(), isPaused: () => true, flights: () => [] });
}

test('a rewound moment equals what was shown live, and has the roles of the timeline’s lanes', async () => {
  const played = await Played.start();
  const shownLive = new Map<number, string[]>();
  for (const act of ACTS) {
    await played.play(1, act);
    for (let step = 0; step < 10; step += 1) {
      await played.play(STEP_MS);
      shownLive.set(played.run.now(), factsOf(clusterAt(played.view.picture()).members));
    }
  }
  expect(new Set([...shownLive.values()].map(String)).size).toBeGreaterThan(ACTS.length);

  const view = played.view.picture();
  const { events } = view.live;
  const { moments } = played.view;
  const firstRoles = firstRolesOf(events, moments);
  const { lanes } = timelineModel(
    events,
    firstRoles,
    played.run.now() + 1,
    new Map(),
    new Set(),
    [],
    moments.crashes,
  );
  expect(moments.crashes).toHaveLength(1);
  const playback = pausedIn(played);
  for (const [at, facts] of shownLive) {
    playback.seek(at);
    const { members } = clusterAt(view, moments, playback);
    expect(factsOf(members)).toEqual(facts);
    expect(members.filter(({ role, live }) => role === 'leader' && live?.detail.timer !== null)).toEqual([]);
    for (const [place, { roles, events: own }] of lanes.entries()) {
      // A crash records no event, so a lane claims no role between a node's last event and its crash.
      const role = members[place]?.role;
      const isSilent = role !== 'stopped' && own.find(({ time }) => time > at)?.kind === 'start';
      expect(roles.findLast(({ from }) => from <= at)?.role).toBe(isSilent ? 'unknown' : role);
    }
  }
});

test('a call’s answer and a violation’s marks appear only from their time on', async () => {
  const played = await Played.start();
  await played.play(1000, write('x', '1'));
  const { live, ...rest } = played.view.picture();
  const at = played.run.now() - 100;
  const asked = { at: 'A', algorithm: 'raft', kind: 'write', key: 'x', value: '1', askedAt: at - 1 } as const;
  const call = { ...asked, answer: { outcome: 'ok', at } } as const;
  const marks = { invariant: 'linearizability', detail: '', members: ['B'], index: null, term: null, at };
  const playback = pausedIn(played);
  const shownAt = (time: number): unknown[] => {
    playback.seek(time);
    const { calls, members } = clusterAt(
      { ...rest, live: { ...live, marks, calls: [call] } },
      played.view.moments,
      playback,
    );
    return [
      calls.map(({ answer }) => answer?.outcome),
      members.filter(({ isMarked }) => isMarked).map(({ name }) => name),
    ];
  };
  expect([shownAt(at - 1), shownAt(at)]).toEqual([
    [[undefined], []],
    [['ok'], ['B']],
  ]);
});
