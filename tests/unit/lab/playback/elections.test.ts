import { expect, it } from 'vitest';
import { electionIn } from '../../../../src/lab/playback/elections.ts';
import type { TraceEvent } from '../../../../src/instruments/trace/events/event.ts';
import { id } from '../../../support/core-cluster.ts';

const became = (time: number, name: string, role: string): TraceEvent =>
  ({ seq: time, node: id(name), name, time, clock: {}, kind: 'role', role, term: 2 }) as TraceEvent;

it('an election lasts from the first candidacy until the winner has notified the others', () => {
  const events = [
    became(1000, 'A', 'leader'),
    became(4000, 'B', 'preCandidate'),
    became(4002, 'C', 'preCandidate'),
    became(4005, 'B', 'candidate'),
    became(4010, 'B', 'leader'),
    became(4012, 'C', 'follower'),
  ];
  const from = 3990;
  const to = 4070;
  expect(electionIn(events, { from: 0, to: 9000 })).toEqual({ from, to });
  expect(electionIn(events, { from: 3000, to: 4011 })).toEqual({ from, to });
  // Nobody has won by then, and the one before is not in this part.
  expect(electionIn(events, { from: 2000, to: 4009 })).toBeNull();
  expect(electionIn(events, { from: 0, to: 4009 })).toEqual({ from: 990, to: 1060 });
  expect(electionIn([], { from: 0, to: 9000 })).toBeNull();
});
