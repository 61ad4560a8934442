import { describe, expect, it } from 'vitest';
import type { TraceDetail, TraceEvent } from '../../../../../src/instruments/trace/events/event.ts';
import { storyOf, storyOfResult } from '../../../../../src/instruments/trace/story/story.ts';
import type { TraceStory } from '../../../../../src/instruments/trace/story/telling.ts';
import { storyOfTries } from '../../../../../src/instruments/trace/story/tried-story.ts';
import { id, nameOf } from '../../../../support/core-cluster.ts';

type Told = readonly [time: number, name: string, detail: TraceDetail];

const LEAD: Told = [100, 'B', { kind: 'leader', leader: id('B'), term: 5 }];
const UNKNOWN: Told = [
  3000,
  'B',
  {
    kind: 'result',
    first: 1,
    operations: 1,
    f: 'txn',
    keys: ['k'],
    leastMs: 2000,
    mostMs: 2000,
    outcome: 'unknown',
    reason: 'late',
  },
];
const APPEND: TraceDetail = { kind: 'append', first: 12, prevTerm: 5, terms: [5], digests: [1] };
const WRITTEN: Told = [1001, 'B', APPEND];

function tell(...told: Told[]): TraceStory {
  return tellFrom('B', ...told);
}

/** The events in the order of time. */
function eventsOf(told: readonly Told[]): TraceEvent[] {
  return [...told]
    .sort(([a], [b]) => a - b)
    .map(([time, name, detail], at): TraceEvent => {
      return { seq: at + 1, node: id(name), name, time, clock: {}, ...detail };
    });
}

function tellFrom(leader: string | null, ...told: Told[]): TraceStory {
  const asked = {
    node: id('B'),
    key: 'k',
    from: 1000,
    to: 3000,
    leader: leader === null ? null : id(leader),
    term: 5,
  };
  return storyOf(eventsOf(told), asked, { nameOf, clock: (time) => `${time} ms` });
}

describe('the explanation of an unknown outcome', () => {
  it('names the fault and the nodes with the entry, and says that it may still be committed or lost', () => {
    const own = ['isolate:B:in', 'isolate:B:out'];
    const cut: Told = [900, 'B', { kind: 'faults', rules: own, own }];
    const { sentences, event, entry } = tell(LEAD, cut, WRITTEN, UNKNOWN);
    expect(sentences).toEqual([
      'B was the leader in term 5.',
      'The fault “isolate B” affected its messages.',
      'Only B stored it, as entry 12.',
      'It may still be committed or lost.',
    ]);
    expect(event).toEqual({ node: id('B'), seq: 4 });
    expect(entry).toEqual({ index: 12, term: 5 });
    const healed: Told = [4000, 'B', { kind: 'faults', rules: [], own: [] }];
    expect(tell(LEAD, cut, WRITTEN, UNKNOWN, healed).sentences[1]).toContain('until 4000 ms');
  });

  it('reports whether the write was eventually committed or lost', () => {
    const stored: Told = [4000, 'C', APPEND];
    const committed: Told = [4100, 'B', { kind: 'commit', from: 11, to: 12, term: 5 }];
    expect(tell(LEAD, WRITTEN, UNKNOWN, stored, committed).sentences.slice(1)).toEqual([
      'B stored it as entry 12, and so did C.',
      'It was eventually committed at 4100 ms.',
    ]);
    const other: Told = [4000, 'C', { ...APPEND, terms: [6] }];
    const theirs: Told = [4100, 'C', { kind: 'commit', from: 11, to: 12, term: 6 }];
    expect(tell(LEAD, WRITTEN, UNKNOWN, other, theirs).sentences.slice(1)).toEqual([
      'Only B stored it, as entry 12.',
      'Another entry has since replaced it, so it is lost.',
    ]);
  });

  it('does not guess which of several entries belongs to the write', () => {
    const other: Told = [1200, 'B', { ...APPEND, first: 13, digests: [2] }];
    const again: Told = [2001, 'B', { ...APPEND, first: 13 }];
    expect(tell(LEAD, WRITTEN, again, UNKNOWN).entry).toEqual({ index: 12, term: 5 });
    const { sentences, entry } = tell(LEAD, WRITTEN, other, UNKNOWN);
    expect(sentences.at(-1)).toBe(
      'Other writes were in flight, so the trace does not show which entry it became.',
    );
    expect(entry).toBeNull();
  });

  it('does not mistake a term’s first entry or a membership change for the write', () => {
    const noop: Told = [2500, 'B', { ...APPEND, first: 13, terms: [6], digests: [0] }];
    const both: Told = [1001, 'B', { ...APPEND, first: 11, terms: [5, 5], digests: [7, 1] }];
    const members: Told = [
      1001,
      'B',
      { kind: 'configuration', index: 11, voters: ['B'], learners: [], outgoing: null },
    ];
    expect(tell(LEAD, members, both, noop, UNKNOWN).entry).toEqual({ index: 12, term: 5 });
    expect(tell(LEAD, noop, UNKNOWN).sentences.at(-1)).toBe('It is not in B’s log.');
  });

  it('ignores entries stored before the node received the write or after it gave up', () => {
    const other = (time: number): Told => [time, 'B', { ...APPEND, first: 11, digests: [time] }];
    const events = eventsOf([LEAD, other(700), WRITTEN, UNKNOWN, other(3200)]);
    const asked = { node: id('B'), key: 'k', from: 500, to: 3500, leader: id('B'), term: 5 };
    expect(storyOf(events, asked, { nameOf, clock: String }).entry).toEqual({ index: 12, term: 5 });
  });

  it('mentions a test’s fault once, even if it affected both members', () => {
    const ids = ['test:flaky:drop:all'];
    const faults = (name: string): Told => [900, name, { kind: 'faults', rules: ids, own: ids }];
    expect(tellFrom('A', LEAD, faults('A'), faults('B'), UNKNOWN).sentences).toEqual([
      'B forwarded it to A, the leader in term 5.',
      'The fault injected by a test affected its messages.',
      'It is not in A’s log.',
    ]);
  });

  it('traces the write to the leader, and reports nodes that were paused, absent or without a majority', () => {
    const paused: Told = [900, 'A', { kind: 'paused' }];
    const resumed: Told = [5000, 'A', { kind: 'resumed' }];
    expect(tellFrom('A', LEAD, paused, UNKNOWN, resumed).sentences).toEqual([
      'B forwarded it to A, the leader in term 5.',
      'A was paused until 5000 ms.',
      'It is not in A’s log.',
    ]);
    const start = { term: 7, commitIndex: 0, snapshotIndex: 0, lastIndex: 1, lastTerm: 7 };
    const back: Told = [9000, 'A', { kind: 'start', ...start }];
    const alive: Told = [950, 'A', { kind: 'resumed' }];
    expect(tellFrom('A', LEAD, alive, UNKNOWN, back).sentences).toContain('A was down until 9000 ms.');
    const lost: Told = [2500, 'B', { kind: 'quorum-lost', term: 5 }];
    expect(tell(LEAD, WRITTEN, lost, UNKNOWN).sentences).toContain(
      'B could not reach a majority and stepped down.',
    );
  });

  it('can be derived from the result event if the leader is known', () => {
    const events = eventsOf([LEAD, WRITTEN, UNKNOWN]);
    const telling = { nameOf, clock: String };
    const [, , result] = events;
    if (result === undefined) throw new Error('three events');
    expect(storyOfResult(events, result, telling)?.sentences[0]).toBe('B was the leader in term 5.');
    expect(storyOfResult(events.slice(1), result, telling)).toBeNull();
  });

  it('makes no claims that the trace does not support', () => {
    expect(tellFrom(null, LEAD, UNKNOWN).sentences).toEqual(['B had no leader to forward it to.']);
    expect(tell()).toEqual({
      sentences: ['The nodes have no trace events from that time.'],
      event: null,
      entry: null,
    });
  });
});

describe('the explanation of a retried write', () => {
  const TRIES = [
    { node: id('B'), from: 1000, to: 3000 },
    { node: id('A'), from: 3100, to: 4000 },
  ];
  const tellTries = (...told: Told[]): TraceStory =>
    storyOfTries(
      eventsOf(told),
      { key: 'k', digest: 7, tries: TRIES },
      { nameOf, clock: (at) => `${at} ms` },
    );
  const leads = (at: number, name: string, term: number): Told => [
    at,
    name,
    { kind: 'role', role: 'leader', term },
  ];
  const stores = (at: number, name: string, first: number, term: number, digests = [7]): Told => [
    at,
    name,
    { kind: 'append', first, prevTerm: 5, terms: digests.map(() => term), digests },
  ];

  it('identifies the write’s entry among others written at the same time', () => {
    const story = tellTries(
      leads(100, 'B', 5),
      stores(1001, 'B', 12, 5, [6, 7, 8]),
      stores(1200, 'C', 13, 5),
      UNKNOWN,
      [1300, 'B', { kind: 'commit', from: 11, to: 14, term: 5 }],
    );
    expect(story.sentences).toEqual([
      'The client tried 2 times, at B and A.',
      'B was the leader in term 5.',
      'B stored it as entry 13, and so did C.',
      'It was eventually committed at 1300 ms.',
    ]);
    expect(story.entry).toEqual({ index: 13, term: 5 });
    expect(story.event).toEqual({ node: id('B'), seq: 5 });
  });

  it('uses the committed entry if two leaders each appended the write', () => {
    const lost = [leads(100, 'B', 5), stores(1001, 'B', 12, 5)];
    const late = [leads(3000, 'A', 6), stores(3200, 'A', 14, 6)];
    const commit: Told = [3300, 'A', { kind: 'commit', from: 11, to: 14, term: 6 }];
    expect(tellTries(...lost, ...late).entry).toEqual({ index: 12, term: 5 });
    const { sentences, entry, event } = tellTries(...lost, ...late, commit);
    expect(sentences.slice(1)).toEqual([
      'A was the leader in term 6.',
      'Only A stored it, as entry 14.',
      'It was eventually committed at 3300 ms.',
    ]);
    expect(entry).toEqual({ index: 14, term: 6 });
    // No node has told that it had no response.
    expect(event).toEqual({ node: id('A'), seq: 4 });
  });

  it('reports that no node stored the write, and why', () => {
    const own = ['isolate:B:in'];
    const cut: Told = [900, 'B', { kind: 'faults', rules: own, own }];
    expect(tellTries(cut, stores(1100, 'C', 12, 5, [8]), UNKNOWN)).toEqual({
      sentences: [
        'The client tried 2 times, at B and A.',
        'The fault “isolate B” affected its messages.',
        'No tab has recorded it in its log.',
      ],
      event: { node: id('B'), seq: 3 },
      entry: null,
    });
    expect(tellTries(cut).sentences.at(-1)).toBe('The nodes have no trace events from that time.');
  });
});
