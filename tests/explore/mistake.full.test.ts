import { describe, expect, it, onTestFinished } from 'vitest';
import { condense, MAX_FAULTLESS_STEPS } from '../../tools/explore/report/condense.ts';
import { idOf, requestIdOf, type Event } from '../../tools/explore/search/model.ts';
import { SHIPPED_RULES } from '../../tools/explore/shipped/raft.ts';
import { REGISTER_RULES, type RegisterRules } from '../../src/core/abd/rules.ts';
import { RULES, type Rules } from '../../src/core/raft/rules.ts';
import { membersAfter, type RecordedMistake } from '../../src/lab/counterexample/recording.ts';
import { findWorldMutant } from '../../src/sim/mutants/world-mutants.ts';
import { MISTAKE, server, TWO_STEPS } from '../unit/lab/counterexample/support.ts';
import { command, linkedIn } from './support.ts';

const TWO_CAMPAIGNS = '--protocol room --operations campaign,campaign --slow 2';

/** Has the effect of an edit of the source file. */
function edit<All extends object>(rules: All, change: Partial<All>): void {
  const original = { ...rules };
  Object.assign(rules, change);
  onTestFinished(() => void Object.assign(rules, original));
}

/** The marked call, with the text of its step. The terminal and the link must mark the same step. */
async function mistakeIn({ output }: { output: string }): Promise<RecordedMistake & { text: string }> {
  const { mistake, steps, start } = await linkedIn(output);
  if (!mistake) return expect.fail(output);
  const text = steps[mistake.step - 1]?.text;
  expect(output.match(/(?<=^ +)\d+\. .*(?=\n +\^ the mistake$)/gm)).toEqual(
    text === undefined ? null : [`${mistake.step}. ${text}`],
  );
  return { ...mistake, text: text ?? start };
}

const withRules = (flags: string, rules: Partial<Rules>) => command(flags, { rules: () => rules });

it('the report on an edit of rules.ts names the step, the call and both results', () => {
  edit(RULES, { hasVoteToGive: () => true });
  const { output } = command(TWO_CAMPAIGNS);
  const [, step] =
    /(\d+)\. A receives C's vote request of term 3\. It votes for C\.\n +\^/.exec(output) ?? [];
  expect(output).toContain(
    `Mistake in step ${String(step)}: A calls hasVoteToGive(votedFor = 'B', candidate = 'C').\n` +
      'The edited rule returns true, but the shipped rule returns false.\n\nViolation of "election safety"',
  );
});

const ABD: Record<keyof RegisterRules, [rule: Partial<RegisterRules>, flags: string]> = {
  quorum: [{ quorum: () => 1 }, '--operations write'],
  writesBack: [{ writesBack: () => false }, '--operations write,read --slow 2'],
  awaits: [{ awaits: () => 0 }, '--members 1 --operations write'],
  nextTag: [
    { nextTag: (_, writer, operation) => ({ counter: 1, writer, operation }) },
    '--members 2 --operations write,write,read --slow 0',
  ],
  supersedes: [{ supersedes: () => true }, '--members 2 --operations write,write'],
  serves: [{ serves: () => true }, '--members 1+1 --operations write,change --slow 2'],
  sealedOnTransfer: [
    { sealedOnTransfer: (sealed) => sealed },
    '--members 1+1 --operations write,change --slow 2',
  ],
  transferQuorum: [{ transferQuorum: () => 1 }, '--operations write,change --slow 2'],
  nameOfResponse: [
    { nameOfResponse: (from, responses) => `${from} ${responses}` },
    '--operations write,duplicate --slow all',
  ],
  carriedOver: [
    { carriedOver: () => null },
    '--members 1+1 --walks 2000 --steps 60 --among write,read,change',
  ],
  isUncertain: [{ isUncertain: () => false }, '--members 1 --operations write,read,timeout'],
};

it.each(Object.entries(ABD))('a counterexample marks a call of ABD’s %s', async (rule, [change, flags]) => {
  edit(REGISTER_RULES, change);
  const mistake = await mistakeIn(command(`--protocol abd ${flags}`));
  expect(mistake.rule).toBe(rule);
  expect(mistake.edited).not.toBe(mistake.shipped);
});

describe('a harmless difference is not marked', () => {
  it.each<[string, Partial<Rules>]>([
    ['changes nothing', { countsVote: (replyTerm, term) => (replyTerm === term ? 1 : 0) as never }],
    ['changes only a message', { commitIndexForFollower: () => 0 }],
    ['changes only a member’s state', { recordVote: (votes, vote) => [vote, ...votes] }],
  ])('if it %s', async (_, harmless) => {
    const mistake = await mistakeIn(withRules(TWO_CAMPAIGNS, { ...harmless, hasVoteToGive: () => true }));
    expect(mistake).toMatchObject({ rule: 'hasVoteToGive', edited: 'true', shipped: 'false' });
  });

  it('if it comes just before the mistake, in the same step', async () => {
    const run = withRules('--protocol lab --members 3 --operations campaign,campaign --slow 2', {
      recordVote: (votes, vote) => [vote, ...votes],
      // The votes are counted, whatever they say.
      isElected: (configuration, votes) => votes.length >= 2 || SHIPPED_RULES.isElected(configuration, votes),
    });
    expect(await mistakeIn(run)).toMatchObject({ rule: 'isElected', edited: 'true', shipped: 'false' });
  });

  it('if it is an earlier call of the same rule', async () => {
    // The candidate's vote request also leaves early, but only the acknowledgement loses an entry.
    const durableBefore: Rules['durableBefore'] = () => 'nothing';
    const mistake = await mistakeIn(
      withRules('--protocol lab --operations write --slow 2', { durableBefore }),
    );
    expect(mistake.arguments[0]?.value).toContain("type: 'appendResponse'");
    expect(mistake).toMatchObject({ edited: "'nothing'", shipped: "'log'" });
  });

  it('if the violation has a cause outside the rules', async () => {
    const { output } = command('--protocol room --members 2 --operations campaign,snapshot --slow 2', {
      prepare: findWorldMutant('snapshot-of-own-term')?.prepare ?? expect.fail(),
      rules: () => ({ recordVote: (votes, vote) => [vote, ...votes] }),
    });
    expect(output).toContain('The step of the mistake is unknown');
    expect(output).not.toContain('^ the mistake');
    expect((await linkedIn(output)).mistake).toBeNull();
  });
});

it('a rule that only calls the edited one is not blamed', async () => {
  const electorates: Rules['electorates'] = (configuration) =>
    SHIPPED_RULES.electorates(configuration).slice(0, 1);
  expect(await mistakeIn(withRules('--protocol room --operations change', { electorates }))).toMatchObject({
    rule: 'electorates',
    arguments: [{ name: 'configuration', value: "{ voters: [ 'A' ], oldVoters: [ 'A', 'B', 'C' ] }" }],
  });
});

it('a function among the arguments is shown as its result for each member', async () => {
  const mistake = await mistakeIn(
    withRules('--protocol lab --operations write', {
      quorumIndex: ({ members }, matchIndexOf) => Math.max(...members.map(({ id }) => matchIndexOf(id))),
    }),
  );
  expect(mistake.arguments[1]?.value).toMatch(/^\{ A: \d, B: \d, C: \d \}$/);
});

it('a queue that a rule chooses is shown by its name', async () => {
  const run = command('--protocol room --members 3+2 --walks 1 --seed 194 --mutant read-joins-round');
  expect(await mistakeIn(run)).toMatchObject({ edited: 'roundReads', shipped: 'waitingReads' });
});

it('a mistake that a successful start leaves behind is marked before the first step', async () => {
  // The first leader commits the command of a write that a client requests later, and that fails.
  const run = withRules('--protocol lab --members 1+1 --operations write,remove', {
    firstEntry: () => ({ kind: 'command', command: Uint8Array.of(requestIdOf('write', 0)), timeMs: 0 }),
  });
  expect(await mistakeIn(run)).toMatchObject({ rule: 'firstEntry', step: 0 });
});

it('a call that only the check of durability makes is reported as such', async () => {
  const run = withRules('--protocol lab --operations write', { isUpToDate: () => true });
  expect(await mistakeIn(run)).toMatchObject({ rule: 'isUpToDate', member: null });
  expect(run.output).toMatch(
    /if all nodes crashed now, the next election would call isUpToDate\(candidate = \{ lastIndex: \d, lastTerm: \d \}/,
  );
});

it.each(['isElected', 'isQuorumOfTwo'])('a rule that throws is marked with its error: %s', (rule) => {
  const fail = (): never => {
    throw new Error('oops');
  };
  // A leader calls `isQuorumOfTwo` once for each follower, so the step also fails if only the first call is corrected.
  expect(withRules('--protocol room --operations write', { [rule]: fail }).output).toMatch(
    new RegExp(
      `calls ${rule}\\(.*\nThe edited rule throws 'oops', but the shipped rule returns (true|false)\\.`,
    ),
  );
});

describe('a stuck cluster', () => {
  it('is marked at the refusal that keeps it from starting', async () => {
    const mistake = await mistakeIn(
      withRules('--protocol room --operations write', { isElected: () => false }),
    );
    expect(mistake).toMatchObject({ rule: 'isElected', member: 'A', edited: 'false', shipped: 'true' });
    expect(mistake.text).toContain('vote response "yes"');
  });

  it('is not marked at a harmless difference before that refusal', async () => {
    const run = withRules('--protocol room --operations write', {
      recordVote: (votes, vote) => [vote, ...votes],
      isElected: () => false,
    });
    expect(await mistakeIn(run)).toMatchObject({ rule: 'isElected' });
  });

  it('is marked at a step after the faults, although others are omitted', async () => {
    const flags = '--protocol room --operations campaign --mutant pre-vote-deadlock --replay eadbee.528ee1';
    expect(await mistakeIn(command(flags))).toMatchObject({
      rule: 'tellsOlderLeader',
      text: "C receives A's heartbeat of term 2.",
    });
  });

  it('keeps its mistake even if that comes after the limit of steps', () => {
    const steps = Array.from({ length: 200 }, (_, at) => ({
      text: `Step ${at + 1}.`,
      member: server(at < 100 ? 'A' : 'B', { term: at }),
    }));
    const events = steps.map((): Event => ({ kind: 'disk', at: idOf('A') }));
    const whole = { ...TWO_STEPS, steps, mistake: { ...MISTAKE, step: 150 } };
    const short = condense(whole, events, 2);
    expect(short.mistake?.step).toBe(3 + MAX_FAULTLESS_STEPS);
    expect(short.steps[2 + MAX_FAULTLESS_STEPS]?.text).toBe('Later, Step 150.');
    expect(membersAfter(short, Infinity)).toEqual(membersAfter(whole, Infinity));
  });
});
