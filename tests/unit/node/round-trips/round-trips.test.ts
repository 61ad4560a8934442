import { expect, it } from 'vitest';
import type { MemberId } from '../../../../src/core/common/ids.ts';
import { createRaft } from '../../../../src/core/raft/state.ts';
import { raftOptions } from '../../../../src/node/replica/options.ts';
import { slowestRoundTripMs, writeRoundTripMs } from '../../../../src/node/round-trips/round-trips.ts';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { id } from '../../../support/core-cluster.ts';

const ROUND_TRIPS_MS = new Map([
  [id('B'), 1000],
  [id('C'), 3000],
]);
const msTo = (member: MemberId) => ROUND_TRIPS_MS.get(member) ?? 0;
const pinger = { typicalMs: msTo, provenMs: msTo, cautiousMs: msTo, isReachable: () => true };

const votersOf = (names: string) =>
  Array.from(names, (name) => ({ id: id(name), name, kind: 'voter' as const }));

it.each([
  ['A', null, [0, 0]],
  ['ABC', null, [3000, 1000]],
  ['A', 'ABC', [3000, 1000]],
  ['ABC', 'A', [3000, 1000]],
])('timeouts allow for the voters %s and the outgoing voters %s', (names, outgoing, expected) => {
  const configuration = {
    members: votersOf(names),
    outgoing: outgoing === null ? null : votersOf(outgoing),
    namesAssigned: 3,
  };
  const raft = createRaft(raftOptions(id('A'), APP_DEFAULTS, 1), {
    hardState: { term: 1, votedFor: null, commitIndex: 0 },
    snapshot: null,
    entries: [{ index: 1, term: 1, payload: { kind: 'configuration', configuration } }],
  });
  expect([slowestRoundTripMs(raft, pinger), writeRoundTripMs(raft, pinger)]).toEqual(expected);
});
