import { toBase64Url } from '../../../shared/base/base64url.ts';
import type { Roles, Scenario } from './scenario.ts';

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
