import { MAX_CAMPAIGNS, scenario, type Roles, type Scenario } from './scenario.ts';
import { toBase64Url } from '../../../shared/base/base64url.ts';
import { TRACE_INVARIANTS } from '../../../instruments/check/traces/trace-invariants.ts';
import { PropertyViolated, type TestRun } from '../test-run.ts';

/** §5.2: a second candidate, whose log is up to date, requests votes in a term that already has a winner. */
export async function competingCandidates(stage: Scenario, { leader, rival, others }: Roles): Promise<void> {
  const { run, log } = stage;
  const winner = run.pick(others);
  const voters = [leader, ...others.filter((voter) => voter !== winner)];
  await stage.fault('drop', 'all', { to: rival });
  // Drop the winner's first entry. Otherwise the voters would reject the rival just for its older log (§5.4.1).
  await stage.fault('drop', ['appendRequest']);
  const term = await stage.elect(winner, voters);
  // The winner may have needed several elections, so nominate the rival until it reaches the same term.
  let rivalTerm = 0;
  while (rivalTerm < term) rivalTerm = (await stage.nominate(rival)).term;
  await run.until(`the vote request of ${rival} to arrive`, () =>
    [winner, ...voters].every((voter) => {
      const requests = log.messages(voter, 'receive', 'voteRequest', term);
      return requests.length === (voter === winner ? 1 : 2);
    }),
  );
  stage.need(log.isLeader(winner), `${winner} stepped down`);
  run.step(`${rival} requested votes in term ${term} too, from ${winner} and its voters`);
}

/** §5.4.1: a candidate lacks a committed entry. First its log is shorter, then it is longer but ends in an older term. */
export async function staleCandidate(stage: Scenario, { leader, rival }: Roles): Promise<void> {
  const { log } = stage;
  const healRival = await stage.fault('drop', ['appendRequest'], { to: rival });
  await campaignWithout(stage, rival, await stage.write(leader), 'a shorter log');
  await healRival();

  await stage.elect(leader);
  await stage.writeAlone(leader, 4);
  await stage.fault('drop', ['appendRequest'], { to: leader });
  await stage.elect(rival);
  await campaignWithout(stage, leader, await stage.write(rival), 'a longer log of an older term');
  stage.need(log.lastIndex(leader) > log.lastIndex(rival), `the log of ${leader} was not the longest`);
  await stage.elect(rival);
}

async function campaignWithout(
  stage: Scenario,
  candidate: string,
  index: number,
  itsLog: string,
): Promise<void> {
  await stage.untilCommitted(stage.votersBut(candidate), index);
  stage.run.step(`${candidate} lacks the committed entry ${index}, and campaigns with ${itsLog}`);
  const term = await stage.runElection(candidate);
  stage.run.step(`${candidate} ${term === null ? 'lost' : 'won'} the election`);
}

/** Enough large entries that they do not all fit in a new leader's first append request, even when compressed. */
const LARGE_ENTRIES = 4;
const LARGE_ENTRY_BYTES = 45_000;

/** §5.3: a new leader's entry conflicts with the first of three uncommitted entries. All three must be deleted. */
export async function conflictingTails(stage: Scenario, { leader, rival }: Roles): Promise<void> {
  const { run, log } = stage;
  await stage.writeAlone(leader, 3);
  await stage.elect(rival);
  const conflict = log.lastIndex(rival);
  await stage.untilCommitted(run.voters, conflict);
  run.step(`${rival} replaced entry ${conflict} at ${leader}`);
  const index = await stage.write(rival);
  await stage.untilCommitted(run.voters, index);
  run.step(`all voters committed a new entry ${index}`);
}

/**
 * §5.4.2, Figure 8 (a) to (d): an entry from an earlier term reaches a majority, but is still overwritten. The leader
 * plays S1, and the rival S5.
 */
export async function figure8(stage: Scenario, roles: Roles): Promise<void> {
  const { run, log } = stage;
  const { leader, rival, others } = roles;
  const key = run.key('large');
  const healLeader = await stage.writeAlone(leader, LARGE_ENTRIES, (client) => {
    const val = toBase64Url(crypto.getRandomValues(new Uint8Array(LARGE_ENTRY_BYTES)));
    return client.transact([{ op: 'SET', key, val }]);
  });

  const healRival = await stage.fault('drop', ['appendRequest'], { from: rival });
  await stage.elect(rival);
  const index = log.lastIndex(rival);
  run.step(`only ${rival} has a different entry ${index}`);

  await stage.fault('drop', ['appendRequest'], { to: rival });
  await healLeader();
  await replicateOldEntries(stage, roles);
  run.step(
    `${leader} replicated its old entry ${index} to ${others.join(', ')}, but no entry of its new term`,
  );

  await stage.elect(rival);
  await healRival();
  await stage.untilCommitted(run.voters, log.lastIndex(rival));
  run.step(`${rival} overwrote entry ${index}, which a majority had stored`);
}

/** Elects the first leader again, and lets its responses through one round at a time, until one append has succeeded. */
async function replicateOldEntries(stage: Scenario, { leader, others }: Roles): Promise<void> {
  const { run, log } = stage;
  const lastOldIndex = log.lastIndex(leader);
  const releaseRejections = await stage.fault('hold', ['appendResponse']);
  const term = await stage.elect(leader);
  const haveResponded = (accepted: boolean): boolean =>
    others.every((voter) =>
      log.messages(voter, 'send', 'appendResponse', term).some(({ facts }) => facts['accepted'] === accepted),
    );
  await run.until(`the followers to reject the first append of ${leader}`, () => haveResponded(false));
  const releaseAcknowledgements = await stage.fault('hold', ['appendResponse']);
  await releaseRejections();
  await run.until('the followers to store the old entries', () => haveResponded(true));
  await stage.fault('drop', ['appendRequest'], { from: leader });
  await releaseAcknowledgements();
  await run.until(`${leader} to receive the acknowledgements`, () => {
    const responses = log.messages(leader, 'receive', 'appendResponse', term);
    return others.every((voter) =>
      responses.some(({ from, facts }) => from === log.idOf(voter) && facts['accepted'] === true),
    );
  });
  stage.need(log.isLeader(leader), `${leader} stepped down`);
  stage.need(
    others.every((voter) => log.lastIndex(voter) <= lastOldIndex),
    'an entry of the new term arrived with the old ones',
  );
}

/** §8: a leader gets a read after its successor has overwritten the key. */
export async function deposedLeader(stage: Scenario, { leader, rival, others }: Roles): Promise<void> {
  const { run } = stage;
  await run.takeDown(leader, 'pause');
  await stage.fault('drop', 'all', { to: leader });
  await stage.elect(rival, [...others]);
  await stage.write(rival);
  run.step(`${rival} overwrote the key, while ${leader} still considers itself the leader`);
  await run.bringBack(leader);
  await stage.readAtLeader(leader);
}

/** §8: a new leader gets a read before it knows that its predecessor's last write is committed. */
export async function newLeader(stage: Scenario, { leader, rival }: Roles): Promise<void> {
  const { run, log } = stage;
  const before = log.lastIndex(leader);
  const release = await stage.fault('hold', ['appendResponse']);
  const hideCommit = async (): Promise<void> => {
    await run.until('all voters to append the write', () =>
      run.voters.every((voter) => log.lastIndex(voter) > before),
    );
    await run.takeDown(leader, 'pause');
    await stage.fault('drop', ['appendRequest', 'heartbeat', 'commitOffer'], { from: leader });
    await release();
    await run.bringBack(leader);
  };
  const [index] = await Promise.all([stage.write(leader), hideCommit()]);
  run.step(`only ${leader} knows that entry ${index} is committed`);
  await stage.fault('drop', ['appendRequest'], { from: rival });
  await stage.elect(rival);
  await stage.readAtLeader(rival);
  stage.need(log.commitIndex(rival) < index, `${rival} learned of the commit`);
}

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
