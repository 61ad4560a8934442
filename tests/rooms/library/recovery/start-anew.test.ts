import { expect, test } from 'vitest';
import { choiceOf, startAnew } from '../../../../src/rooms/library/recovery/start-anew.ts';
import { BASE, NEXT, TWIN } from '../successors/support.ts';
import { CREATED, fakeTab, sideOf, type Arrange } from './support.ts';

type Choice = ReturnType<typeof choiceOf>;
const SUCCESSOR = { secret: NEXT, base: BASE };

const FACTS = {
  'no quorum': ({ run }) => run.setStatus({ hasQuorum: false }),
  'an outdated replica': ({ run }) => (run.isOutdated = true),
  'a conflicting peer': ({ run }) => (run.replica.sourcePage = 'page'),
  'a destination': ({ run }) => (run.destination = SUCCESSOR),
  'a successor': ({ lineage }) => lineage.setSuccessor(SUCCESSOR),
  'another creator': ({ run }) => run.survivors.election.agree.mockResolvedValue(SUCCESSOR),
  'a twin': ({ lineage }) => lineage.setTwin(TWIN),
  'a report': ({ lineage }) => lineage.reportFork('started-anew'),
  'a dismissal': ({ lineage }) => lineage.endFork(),
  'a prevailing side': ({ forks }) => (forks.otherSide = sideOf('started-anew', SUCCESSOR, true)),
  'an open copy': ({ forks }) => (forks.otherSide = sideOf('copied-browser')),
  'an open backup': ({ forks }) => (forks.otherSide = sideOf('restored-backup')),
  'a closed copy': ({ run }) => run.setStatus({ forkedSiblings: ['closed'] }),
  'an earlier refusal': ({ lineage }) => lineage.setFailed(NEXT, 'behind'),
  'newer writes': ({ run }) => run.node.discardOwn.mockResolvedValueOnce('ahead'),
  'diverged writes': ({ run }) => run.node.discardOwn.mockResolvedValueOnce('diverged'),
  'no answer': ({ nextRuns }) => nextRuns.push((run) => run.setStatus({ hasQuorum: false })),
  'a full disk': ({ run }) => {
    run.node.discardOwn.mockResolvedValueOnce('no-space').mockResolvedValueOnce('no-space');
    run.node.dropOtherSide.mockResolvedValue(['no-space']);
  },
} satisfies Record<string, Arrange>;
type Facts = (keyof typeof FACTS)[];
const RETRY: Facts = ['no quorum', 'a destination', 'an earlier refusal'];

async function call(choice: Choice, facts: Facts) {
  const tab = fakeTab();
  for (const fact of facts) FACTS[fact](tab);
  await tab.clock.finish(startAnew(tab.deps, choice));
  return tab;
}

test('the choice is "join" unless the options name another', () => {
  const event = { preventDefault: () => undefined, successor: 'force' } as const;
  for (const options of [undefined, {}, event]) expect(choiceOf(options)).toBe('join');
  expect(choiceOf({ successor: 'force' })).toBe('force');
});

test.each([{ successors: 'join' }, { successor: 'drop' }])('the options %j are rejected', (options) => {
  expect(() => choiceOf(options as never)).toThrow('successor');
});

test.each<[Choice, Facts]>([
  ['join', ['no quorum']],
  ['join', ['no quorum', 'a twin', 'a report']],
  ['join', [...RETRY, 'newer writes']],
  ['join', [...RETRY, 'no answer']],
  ['ignore', ['no quorum']],
  ['ignore', ['no quorum', 'a report', 'a successor']],
  ['ignore', ['no quorum', 'a report', 'an open copy', 'a conflicting peer']],
  ['ignore', ['no quorum', 'a dismissal', 'a successor']],
])('"%s" creates a cluster, given %j', async (choice, facts) => {
  expect((await call(choice, facts)).supervisor.keys.secret).toBe(CREATED);
});

test.each<[Choice, Facts]>([
  ['join', ['no quorum', 'a destination']],
  ['join', ['no quorum', 'another creator']],
  ['join', ['a destination', 'a prevailing side', 'a twin', 'a report']],
  ['join', RETRY],
  ['force', RETRY],
])('"%s" joins the successor, given %j', async (choice, facts) => {
  const { supervisor, run } = await call(choice, facts);
  expect(supervisor.keys.secret).toBe(NEXT);
  expect(run.node.discardOwn.mock.lastCall?.[0].ownWrites).toBe(choice === 'force' ? 'drop' : 'keep');
});

test.each<[Choice, Facts]>([
  ['join', ['a destination', 'a twin', 'a report']],
  ['force', ['a destination', 'a prevailing side', 'a twin']],
])('"%s" joins the recorded fork, given %j', async (choice, facts) => {
  expect((await call(choice, facts)).supervisor.keys.secret).toBe(TWIN);
});

test.each<[Choice, Facts]>([
  ['ignore', ['an outdated replica']],
  ['force', ['a conflicting peer']],
  ['force', ['no quorum', 'an open copy']],
])('"%s" replaces the replica, given %j', async (choice, facts) => {
  expect((await call(choice, facts)).steps.at(-1)).toBe('renew');
});

test.each<[Facts]>([
  [['a report']],
  [['a closed copy']],
  [['a report', 'an open backup']],
  [['a report', 'no quorum']],
])('"ignore" dismisses the fork, and drops closed copies only with a quorum, given %j', async (facts) => {
  const { forks, run } = await call('ignore', facts);
  expect(forks.end).toHaveBeenCalledOnce();
  expect(run.node.dropOtherSide).toHaveBeenCalledTimes(facts.includes('no quorum') ? 0 : 1);
});

test.each<[Choice, string, Facts]>([
  ['join', 'invalid', ['a twin']],
  ['join', 'newer-copy', ['a conflicting peer']],
  ['join', 'newer-copy', ['no quorum', 'a destination', 'newer writes']],
  ['join', 'newer-copy', ['a destination', 'a prevailing side', 'an earlier refusal', 'newer writes']],
  ['join', 'newer-copy', [...RETRY, 'diverged writes']],
  ['join', 'too-large', [...RETRY, 'a full disk']],
  ['ignore', 'too-large', ['a closed copy', 'a full disk']],
  ['ignore', 'invalid', ['no quorum', 'a dismissal']],
])('"%s" fails with %s, given %j', async (choice, code, facts) => {
  await expect(call(choice, facts)).rejects.toMatchObject({ code });
});
