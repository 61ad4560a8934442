import { describe, expect, test } from 'vitest';
import type { ChallengeName, ChallengeCondition } from '../../../../../src/lab/model/simulation.ts';
import { CHALLENGES, Grader } from '../../../../../src/lab/simulated/challenges.ts';
import { movesAt } from '../../../../../src/lab/play/steer.ts';
import { SimulatedController } from '../../../../../src/lab/simulated/controller.ts';
import { linkOf, scriptIn } from '../../../../../src/sim/steered/link.ts';
import type { Act, Script, Setup } from '../../../../../src/sim/steered/script.ts';
import { SteeredTimeline } from '../../../../../src/sim/steered/timeline.ts';
import { SOLUTIONS, WAIT_MS } from '../../../../support/challenge-solutions.ts';
import { runOf, linkOfNow, opened, runUntil } from '../support.ts';

function challengeNamed(name: ChallengeName) {
  const challenge = CHALLENGES.find((one) => one.name === name);
  if (challenge === undefined) throw new Error(`There is no challenge ${name}.`);
  return challenge;
}

/** Acts that the panel does not offer, but the other places or a link do. */
const OTHER_ACTS: Readonly<Record<string, (at: string) => Act>> = {
  localRead: (at) => ['local-read', at, ['x']],
  writeOne: (at) => ['write', at, [{ op: 'SET', key: 'x', val: '1' }], 2000],
  failingSwap: (at) => [
    'write',
    at,
    [
      { op: 'ASSERT', key: 'x', val: 'never' },
      { op: 'SET', key: 'x', val: '9' },
    ],
    2000,
  ],
};

async function played(setup: Setup, steps: string): Promise<SimulatedController> {
  const controller = new SimulatedController('');
  await controller.perform({ do: 'start', setup });
  for (const step of `wait, ${steps}`.split(', ')) {
    const [move = '', at = ''] = step.split(' ');
    if (move === 'wait') await controller.perform({ do: 'seek', ms: controller.player.ms + WAIT_MS });
    else if (move === 'commit') await controller.perform({ do: 'next', until: 'commit' });
    else {
      const act = OTHER_ACTS[move]?.(at) ?? new Map<string, Act>(movesAt(controller.view, at)).get(move);
      if (act === undefined) throw new Error(`The panel does not offer "${step}".`);
      controller.steer({ do: 'act', act });
      // The player works in order, so the act is done after this.
      await controller.player.catchUp();
    }
  }
  return controller;
}

const gradeOf = ({ view }: SimulatedController) => view.simulated?.grade;
const missingIn = (grade: ReturnType<typeof gradeOf>) =>
  grade?.conditions.filter(({ isMet }) => !isMet).map(({ id }) => id);

describe.for(CHALLENGES)('the challenge $name', ({ name, setup }) => {
  test('is solved only once its solution is complete, whether played or opened from a link', async () => {
    const controller = await played(setup, SOLUTIONS[name]);
    expect(missingIn(gradeOf(controller))).toEqual([]);
    expect(gradeOf(controller)?.isSolved).toBe(true);
    expect(gradeOf(await opened(await linkOfNow(controller)))).toEqual(gradeOf(controller));
    await controller.perform({ do: 'seek', ms: 2 * WAIT_MS - 1 });
    expect(gradeOf(controller)?.isSolved).toBe(false);
  });

  test.for([1 / 4, 10])('pauses as solved when its solution is replayed at speed %d', async (speed) => {
    const controller = await played(setup, SOLUTIONS[name]);
    const { player } = controller;
    await controller.perform({ do: 'seek', ms: 0 });
    player.speed = speed;
    await controller.perform({ do: 'play' });
    await runUntil(controller, () => player.isPaused);
    expect(gradeOf(controller)?.isSolved).toBe(true);
  });
});

test.for<[ChallengeName, string, string, ChallengeCondition[]]>([
  ['two-at-once', 'the first leader steps down', 'elect A, wait, elect B, wait', ['twoLeaders']],
  ['two-at-once', 'the first leader has crashed', 'elect A, wait, crash A, elect B, wait', ['twoLeaders']],
  [
    'shorter-log',
    'the logs are equal',
    'elect A, wait, cutOff A, elect B, wait, write A, write A, wait',
    ['shorterLogWins'],
  ],
  [
    'shorter-log',
    'the short log loses',
    'elect A, wait, cutOff C, write A, wait, crash A, heal C, elect C, wait',
    ['shorterLogWins'],
  ],
  [
    'shorter-log',
    'a crash loses the longer log',
    'elect A, wait, cutOff A, write A, crash A, elect B, wait',
    ['shorterLogWins'],
  ],
  [
    'unknown-write',
    'the write is ok',
    'elect A, wait, write A, wait, read A, wait',
    ['unknownWrite', 'unknownIsRead'],
  ],
  [
    'unknown-write',
    'the write is lost',
    'elect A, wait, cutOff A, write A, wait, elect B, wait, read B, wait',
    ['unknownIsRead'],
  ],
  [
    'unknown-write',
    'another write has the same value',
    'elect A, wait, writeOne A, wait, cutOff A, writeOne A, wait, elect B, wait, read B, wait',
    ['unknownIsRead'],
  ],
  [
    'stale-read',
    'the read is local',
    'elect A, wait, cutOff A, elect B, wait, write B, wait, localRead A, wait',
    ['staleRead', 'notLinearizable'],
  ],
  [
    'stale-read',
    'the read overlaps the write',
    'elect A, wait, cutOff A, elect B, wait, write B, read A, wait',
    ['staleRead', 'notLinearizable'],
  ],
  [
    'stale-read',
    'a swap fails, and is not read',
    'elect A, wait, failingSwap A, wait, read A, wait',
    ['acknowledged', 'staleRead', 'notLinearizable'],
  ],
  [
    'lost-write',
    'the disks had time',
    SOLUTIONS['lost-write'].replace('commit', 'wait'),
    ['leaderLacksWrite', 'staleRead', 'notLinearizable'],
  ],
  [
    'lost-write',
    'nobody reads',
    SOLUTIONS['lost-write'].replace('read B', 'localRead B'),
    ['staleRead', 'notLinearizable'],
  ],
  [
    'lost-write',
    'the write is not answered',
    SOLUTIONS['lost-write'].replace('commit, ', ''),
    ['acknowledged', 'leaderLacksWrite', 'staleRead', 'notLinearizable'],
  ],
])('%s is not solved if %s', async ([name, , steps, missing]) => {
  const grade = gradeOf(await played(challengeNamed(name).setup, steps));
  expect([grade?.isSolved, missingIn(grade)]).toEqual([false, missing]);
});

/** Grades a run in any cluster, which the page refuses to do. */
async function gradedAs(name: ChallengeName, { player }: SimulatedController) {
  const { setup, steps, at } = player.timeline.script;
  const timeline = new SteeredTimeline(setup, steps);
  const grader = new Grader(challengeNamed(name), timeline.run);
  await timeline.advance({ events: at[0], ms: at[1] });
  return grader.grade();
}

test.for(['stale-read', 'lost-write'] as const)(
  'the solution to %s causes no violation with the safety rule enabled',
  async (name) => {
    const controller = await played({ ...challengeNamed(name).setup, mutant: null }, SOLUTIONS[name]);
    const missing = missingIn(await gradedAs(name, controller));
    expect(missing).toEqual(expect.arrayContaining(['staleRead', 'notLinearizable']));
    expect(missing).not.toContain('acknowledged');
    expect(controller.player.run.violation).toBeNull();
  },
);

test('a goal that is reached with a violation or a stale read does not count', async () => {
  const { setup } = challengeNamed('two-at-once');
  for (const [mutant, missing] of [
    ['vote-before-durable', ['noViolation']],
    ['read-without-quorum', ['noViolation', 'linearizable']],
  ] as const) {
    const controller = await played({ ...setup, mutant }, SOLUTIONS['stale-read']);
    expect(missingIn(await gradedAs('two-at-once', controller))).toEqual(missing);
  }
});

test('a link with a modified setup is not graded, and one with modified steps is rejected', async () => {
  const { setup } = challengeNamed('two-at-once');
  for (const change of [
    { nodes: 5 },
    { mutant: 'forgets-vote' },
    { seed: 2 },
    { diskMs: 11 },
    { name: 'other' },
  ]) {
    const link = await linkOfNow(await played({ ...setup, ...change } as Setup, SOLUTIONS['two-at-once']));
    expect((await opened(link)).view.simulated).toMatchObject({ setup: change, grade: null });
  }
  const script = scriptIn(await linkOfNow(await played(setup, SOLUTIONS['two-at-once']))) as Script;
  const forged = await opened(linkOf({ ...script, steps: script.steps.slice(0, -1) }));
  expect(forged.view.simulated).toMatchObject({ grade: null, notice: { level: 'error' } });
});

test('a read can count as stale if it starts at the instant a write is acknowledged', async () => {
  const steps = 'elect A, wait, cutOff A, elect B, wait, write B, commit, read A, wait';
  const controller = await played(challengeNamed('stale-read').setup, steps);
  const [write, read] = runOf(controller).calls.all;
  expect(read?.askedMs).toBe(write?.answer?.ms);
  expect(missingIn(gradeOf(controller))).toEqual([]);
});

test('a stale read still counts after its value is written again', async () => {
  const controller = await played(
    challengeNamed('stale-read').setup,
    `${SOLUTIONS['stale-read']}, writeOne B, wait`,
  );
  expect(controller.view.simulated?.grade?.isSolved).toBe(true);
});

test('a challenge does not pause at its expected violation, and shows only which rule is disabled', async () => {
  const controller = await played(challengeNamed('lost-write').setup, 'elect A');
  await controller.perform({ do: 'play' });
  await runUntil(controller, () => controller.player.run.violation !== null);
  expect([
    controller.view.simulated?.isPaused,
    controller.view.simulated?.notice,
    controller.view.live.marks,
  ]).toEqual([
    false,
    { level: 'info', text: 'Disabled rule: A follower persists an entry before acknowledging it.' },
    undefined,
  ]);
});

test('a link that writes a string with a lone surrogate is rejected', () => {
  const scriptWith = (val: string): Script => ({
    setup: challengeNamed('stale-read').setup,
    steps: [
      [
        [0, 0],
        ['write', 'A', [{ op: 'SET', key: 'x', val }], 2000],
      ],
    ],
    at: [0, 0],
    hash: '',
  });
  expect(['\ud800', '😀'].map((val) => typeof scriptIn(linkOf(scriptWith(val))))).toEqual([
    'string',
    'object',
  ]);
});
