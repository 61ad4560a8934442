import { describe, expect, it } from 'vitest';
import { stateAfter } from '../../../../src/lab/playback/state-after.ts';
import { detailOf } from '../../../../src/lab/node/detail.ts';
import type { LiveNode } from '../../../../src/lab/model/view.ts';
import type { SimNode } from '../../../../src/sim/nodes/node.ts';
import { drawFaults, drawMix } from '../../../../src/sim/common/schedule.ts';
import { dateOf, SimTraces } from '../../../../src/sim/common/traces.ts';
import { World } from '../../../../src/sim/world/world.ts';
import type { TraceEvent } from '../../../../src/instruments/trace/events/event.ts';
import { parseTrace } from '../../../../src/instruments/trace/events/lines.ts';
import { liveNode } from '../../../ui/fake-controller.ts';

const nameOf = (id: string): string => id.slice(-2);
const STEP_MS = 25;
const LAST_MS = 20_000;
/** A node that is killed loses the end of its trace, and one whose disk is gone is another member. */
const KILLING = new Set(['crash', 'flicker', 'disk-error', 'wipe', 'remove', 'replace']);

/** What the picture shows of a node, read from the node itself. */
function truthOf({ id, raft }: SimNode): LiveNode {
  const { term, leader } = raft;
  const role = raft.role === 'preCandidate' ? 'candidate' : raft.role;
  const detail = detailOf(raft, 0, nameOf);
  return { memberId: id, role, term, leader: leader === null ? null : nameOf(leader), detail, at: 0, seq: 0 };
}

const shown = ({ role, term, leader, detail: { votedFor, log, campaign } }: LiveNode): unknown => ({
  role,
  term,
  leader,
  votedFor,
  isPreVote: campaign?.isPreVote,
  last: log.last,
  commitIndex: log.commitIndex,
  appliedIndex: log.appliedIndex,
  terms: log.terms,
});

interface Truth {
  readonly time: number;
  readonly state: LiveNode;
}

async function simulate(seed: number): Promise<{ truths: Truth[]; events: TraceEvent[] }> {
  const traces = new SimTraces(nameOf);
  // All that a log has is in it: a snapshot would leave out terms.
  const mix = { ...drawMix(seed, 3, 'raft'), spares: 0, snapshotEntries: 1_000_000, maxStateBytes: 2 ** 30 };
  const faults = drawFaults(seed, 'raft').filter(({ kind }) => !KILLING.has(kind) && kind !== 'snapshot');
  const world = new World({ seed, mix, faults, mutant: null, traces, narrate: null });
  const truths: Truth[] = [];
  for (let at = STEP_MS; at <= LAST_MS; at += STEP_MS) {
    await world.runUntil(at);
    for (const node of world.members()) truths.push({ time: dateOf(node.process), state: truthOf(node) });
  }
  expect(world.invariants.violation).toBeNull();
  const files = traces.files().filter(({ name }) => name.endsWith('.trace.jsonl'));
  return { truths, events: files.flatMap(({ text }) => parseTrace(text).events) };
}

describe('a node’s state reconstructed from events', () => {
  it.each([3, 5, 8, 13, 21, 34])('matches the node’s actual state (seed %i)', async (seed) => {
    const { truths, events } = await simulate(seed);
    let elections = 0;
    for (const id of new Set(truths.map(({ state }) => state.memberId))) {
      const own = events.filter(({ node }) => node === id);
      const [first, ...rest] = truths.filter(({ state }) => state.memberId === id);
      if (first === undefined) throw new Error('the node was never looked at');
      let { state } = first;
      let next = own.findIndex(({ time }) => time > first.time);
      for (const { time, state: truth } of rest) {
        for (let event = own[next]; event !== undefined && event.time <= time; event = own[next]) {
          if (event.kind === 'role' && event.role === 'leader') elections += 1;
          state = stateAfter(state, event, nameOf) ?? state;
          next += 1;
        }
        expect(shown(state), `${nameOf(id)} at ${time}`).toEqual(shown(truth));
      }
    }
    expect(elections).toBeGreaterThan(0);
  });

  it.each([
    ['preVoteResponse', false, 9],
    ['preVoteResponse', true, undefined],
    ['voteResponse', false, 9],
    ['preVoteRequest', false, undefined],
  ])('after a %s with a newer term (granted: %s) has the term %s', (message, granted, term) => {
    const event = {
      kind: 'receive',
      from: 'member-A',
      message,
      facts: { term: 9, granted },
    } as unknown as TraceEvent;
    expect(stateAfter(liveNode('B'), event, nameOf)?.term).toBe(term);
  });

  it('loses a term and a vote that were not persisted before a crash', () => {
    const before = liveNode('B', { term: 8 });
    const kept = { kind: 'start', commitIndex: 0, snapshotIndex: 0, lastIndex: 0 };
    const states = [7, 8].map((term) => stateAfter(before, { ...kept, term } as TraceEvent, nameOf));
    expect(states.map((state) => [state?.term, state?.detail.votedFor])).toEqual([
      [7, null],
      [8, 'A'],
    ]);
  });

  it('keeps the log and the learner role across a restart', () => {
    const header = { seq: 9, node: liveNode('B').memberId, name: 'B', time: 0, clock: {} } as const;
    const kept = { term: 7, commitIndex: 2, snapshotIndex: 1, lastIndex: 3, lastTerm: 7 };
    const start = { ...header, kind: 'start', ...kept } as TraceEvent;
    const before = liveNode('B', { role: 'learner' });
    expect(stateAfter(before, start, nameOf)).toMatchObject({
      role: 'learner',
      leader: null,
      term: 7,
      detail: { votedFor: 'A', log: { last: 3, commitIndex: 2, appliedIndex: 1, durableIndex: 3 } },
    });
  });
});
