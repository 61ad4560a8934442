import { expect, it, vi } from 'vitest';
import { Comeback } from '../../../../src/node/driver/comeback.ts';
import { configuration, CoreCluster, id, logOf } from '../../../support/core-cluster.ts';

/** A is one of five voters in term 3, and has stepped down in the term given. */
function steppedDown(term: number | null) {
  const cluster = new CoreCluster();
  const hardState = { term: 3, votedFor: id('A'), commitIndex: 0 };
  cluster.add('A', { hardState, entries: logOf(configuration('ABCDE', 'F')) });
  const campaign = vi.fn();
  const comeback = new Comeback(cluster.raft('A'), { campaign });
  if (term !== null) comeback.onQuorumLost(term);
  const respond = (names: string, inTerm = 3) => {
    for (const name of names)
      comeback.onMessage({
        type: 'heartbeatResponse',
        from: id(name),
        to: id('A'),
        term: inTerm,
        readRound: 0,
      });
    return campaign.mock.calls.length;
  };
  return { respond, comeback };
}

it('a leader that has stepped down campaigns once, when a majority of the voters has responded in its term', () => {
  const { respond } = steppedDown(3);
  expect([respond('BBF'), respond('C'), respond('DE')]).toEqual([0, 1, 1]);
});

it('responses from another term and other message types are not counted', () => {
  const { respond, comeback } = steppedDown(3);
  for (const name of 'BCDE')
    comeback.onMessage({ type: 'voteResponse', from: id(name), to: id('A'), term: 3, granted: true });
  expect(respond('BCDE', 2)).toBe(0);
});

it.each([null, 2])('a member that has not led in its current term never campaigns (led in %s)', (term) => {
  const { respond } = steppedDown(term);
  expect([respond('BCDE'), respond('BCDE', 2)]).toEqual([0, 0]);
});
