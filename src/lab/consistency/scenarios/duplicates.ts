import { TRACE_INVARIANTS } from '../../../instruments/check/traces/trace-invariants.ts';
import { PropertyViolated, type TestRun } from '../common/test-run.ts';
import { MAX_CAMPAIGNS, scenario, type Roles, type Scenario } from './scenario.ts';

/**
 * The number of voters needed to test duplicated votes. With only three, a candidate and one supporter are already a
 * majority, so counting that vote twice would change nothing.
 */
const VOTERS_FOR_A_MINORITY = 4;

/** Checks that Raft tolerates delayed and duplicated messages (§2). */
export async function duplicatedReplies(run: TestRun): Promise<void> {
  if (run.voters.length < VOTERS_FOR_A_MINORITY) await run.addVoter();
  await scenario(async (stage, roles) => {
    await lateHeartbeat(stage, roles);
    await duplicatedWrite(stage, roles);
    if (run.voters.length >= VOTERS_FOR_A_MINORITY) await duplicatedVotes(stage, roles);
    else
      run.step(
        `skipped the duplicated votes, which matter only with ${VOTERS_FOR_A_MINORITY} or more voters`,
      );
  })(run);
}

/** Figure 2: a heartbeat with an old commit index arrives after a newer commit. */
async function lateHeartbeat(stage: Scenario, { leader, rival }: Roles): Promise<void> {
  const { run, log } = stage;
  const release = await stage.fault('hold', ['heartbeat'], { to: rival });
  const held = await run.until('a heartbeat to be held', () =>
    log.of(leader, 'proxy').find(({ act }) => act === 'held'),
  );
  const heal = await stage.fault('drop', ['heartbeat'], { to: rival });
  const index = await stage.write(leader);
  // Heartbeats are being dropped, so write again to send the new commit index in an append request.
  await stage.write(leader);
  await stage.untilCommitted([rival], index);
  await release();
  await run.until('the heartbeat to arrive', () =>
    log.of(rival, 'receive').some(({ from, sent }) => from === held.node && sent === held.sent),
  );
  await heal();
  run.step(`${rival} committed entry ${index}, and then received an older heartbeat`);
}

/** §8: a follower forwards a write, and each message arrives twice. */
async function duplicatedWrite(stage: Scenario, { leader, rival }: Roles): Promise<void> {
  const { run, log } = stage;
  const before = log.lastSeq(leader);
  const heal = await stage.fault('duplicate', 'all');
  await stage.write(rival);
  await run.until('the duplicate of the write', () => {
    const received = log.of(leader, 'receive', before);
    return received.filter(({ message }) => message === 'forwardRequest').length >= 2;
  });
  await heal();
  await stage.untilCommitted(run.voters, log.lastIndex(leader));
  run.step(`${rival} wrote while each request and reply arrived twice`);
}

/** §5.2: a candidate is one vote short of a majority, and receives each vote twice. */
async function duplicatedVotes(stage: Scenario, { rival, others }: Roles): Promise<void> {
  const { run } = stage;
  const supporters = others.slice(0, Math.floor(run.voters.length / 2) - 1);
  const heal = await stage.fault('drop', ['voteResponse'], { from: stage.votersBut(...supporters) });
  await stage.fault('duplicate', ['voteResponse']);
  for (let attempt = 1; !(await campaignInMinority(stage, rival, supporters)); attempt += 1)
    stage.need(attempt < MAX_CAMPAIGNS, `${attempt} elections of ${rival} timed out`);
  run.step(`${rival} received the vote of ${supporters.join(', ')} twice, and was not elected`);
  await heal();
  // Elect any voter but the last, which may be the tab that this test added and is about to close.
  await stage.elect(run.pick(run.voters.slice(0, -1)));
}

/** Runs an election that the candidate must not win. Returns false if it times out before all duplicates arrive. */
async function campaignInMinority(
  stage: Scenario,
  candidate: string,
  supporters: readonly string[],
): Promise<boolean> {
  const { run, log } = stage;
  const { term, seq } = await stage.nominate(candidate);
  await stage.untilVoted(stage.votersBut(candidate), term);
  const votes = await run.until('the duplicated votes', () => {
    const responses = log.messages(candidate, 'receive', 'voteResponse', term);
    const granted = responses.filter(({ facts }) => facts['granted'] === true);
    return granted.length >= 2 * supporters.length && granted;
  });
  stage.need(
    new Set(votes.map(({ from }) => from)).size === supporters.length,
    `${candidate} reached a majority`,
  );
  const [change] = log.of(candidate, 'role', seq);
  if (change?.role !== 'leader') return votes.every((vote) => vote.seq < (change?.seq ?? Infinity));
  const { name, section } = TRACE_INVARIANTS.electionSafety;
  const detail = `${candidate} is the leader in term ${term} with the votes of ${supporters.length + 1} of ${run.voters.length} voters`;
  throw new PropertyViolated({ property: name, section, detail });
}
