import type { Roles, Scenario } from './scenario.ts';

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
