import type { Roles, Scenario } from './scenario.ts';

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
