import { expect, it } from 'vitest';
import { extensionIn, transportOf } from '../../../../src/lab/diagram/findings/footnotes.ts';
import { figuresOf, placesOf } from '../../../../src/lab/diagram/layout/places.ts';
import { drawnLinks } from '../../../../src/lab/diagram/layout/links.ts';
import type { ClientCall, PageView } from '../../../../src/lab/model/view.ts';
import { momentOf } from '../../../../src/lab/playback/moments.ts';
import { clusterOf, withLog, withReport, withStates, type Reports } from '../../../ui/cluster-of.ts';

/** A leads term 3, and has committed 7 of its 8 entries. D has the same log. */
const CLUSTER = withReport(withReport(clusterOf(4), 0, { at: 100 }), 3, { at: 100 });
const WRITE: ClientCall = {
  at: 'B',
  algorithm: 'raft',
  kind: 'write',
  key: 'x',
  value: '1',
  askedAt: 0,
  answer: null,
};

function drawn(reports: Reports) {
  const moment = momentOf({ ...reports, rules: [] }, 0);
  const figures = figuresOf(moment, placesOf(moment.members, 0, { width: 56, height: 26 }));
  return { figures, links: drawnLinks(moment, figures) };
}

function remarkOn(reports: Reports, newestCall?: ClientCall, isStranded = false): string | null {
  const found = extensionIn({ ...drawn(reports), newestCall, isStranded });
  return found && `${found.kind} ${found.name}`;
}

it('a commit offer is noted when a follower commits a current-term entry before its leader', () => {
  const ahead = withLog(CLUSTER, 3, { commitIndex: 8 });
  expect(remarkOn(CLUSTER)).toBeNull();
  expect(remarkOn(ahead, WRITE)).toBe('commitOffer D');
  expect(remarkOn(withReport(ahead, 0, { term: 4 })), 'a new leader').toBeNull();
  expect(remarkOn(withReport(ahead, 0, { at: 99 })), 'an old report').toBeNull();
});

it('a parallel disk write is noted when a follower has persisted more than its leader', () => {
  const progress = (['B', 'D'] as const).map((name, at) => ({
    name,
    state: 'replicate' as const,
    matchIndex: 7 + at,
    nextIndex: 9,
  }));
  const matched = withReport(CLUSTER, 0, {}, { progress });
  expect(remarkOn(matched)).toBeNull();
  expect(remarkOn(withLog(matched, 0, { durableIndex: 7 }))).toBe('parallelWrite A');
});

it('a pre-vote and a leader without a majority are annotated, but an election is not', () => {
  const campaigning = (isPreVote: boolean) =>
    withReport(CLUSTER, 2, {}, { campaign: { isPreVote, granted: ['C'] } });
  expect(remarkOn(campaigning(true))).toBe('preVote C');
  expect(remarkOn(campaigning(false))).toBeNull();
  expect(remarkOn(CLUSTER, undefined, true)).toBe('checkQuorum A');
});

it('a persisted commit index is noted when a restarted member has one without a leader', () => {
  const restarted = withReport(CLUSTER, 1, {}, { restored: { entries: 7, registers: 0 } });
  const leaderless = withStates(restarted, { A: 'stopped' });
  expect(remarkOn(restarted)).toBeNull();
  expect(remarkOn(withLog(leaderless, 1, { commitIndex: 1 }))).toBe('storedCommit B');
  expect(remarkOn(withLog(leaderless, 1, { commitIndex: 0 }))).toBeNull();
});

it('forwarding is noted when a follower has a pending Raft write and there is a leader', () => {
  expect(remarkOn(CLUSTER, WRITE)).toBe('forwarding B');
  expect(remarkOn(withStates(CLUSTER, { A: 'stopped' }), WRITE)).toBeNull();
  for (const change of [
    { at: 'A' },
    { algorithm: 'abd' },
    { kind: 'local-read' },
    { answer: { outcome: 'ok', at: 1 } },
  ] as const)
    expect(remarkOn(CLUSTER, { ...WRITE, ...change })).toBeNull();
});

const [A = '', B = ''] = CLUSTER.status.members.map(({ id }) => id);

it.each<[string, Partial<PageView['nodes'][number]>[], unknown]>([
  ['unreported', [], null],
  ['direct', [{}, { direct: [A] }], { kind: 'webrtc' }],
  ['through TURN', [{ paths: { [B]: 'turn' } }], { kind: 'webrtc' }],
  ['local', [{ paths: { [B]: 'local' } }, {}, { direct: null }], { kind: 'local', ends: ['A', 'B'] }],
  ['relayed', [{ direct: [B] }, {}, { paths: { [B]: 'server' } }], { kind: 'server', ends: ['B', 'C'] }],
  [
    'to a browser without WebRTC',
    [{ paths: { [B]: 'server' } }, { direct: null }],
    { kind: 'unsupported', name: 'B' },
  ],
])('the diagram identifies the transport of a link that is %s', (_, reported, expected) => {
  const nodes = CLUSTER.nodes.map((node, at) => ({ ...node, ...reported[at] }));
  expect(transportOf(drawn({ ...CLUSTER, nodes }).links, nodes)).toEqual(expected);
});
