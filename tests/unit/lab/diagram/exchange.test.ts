import { describe, expect, test } from 'vitest';
import { fateOf } from '../../../../src/lab/diagram/findings/exchange.ts';
import { decision } from '../../../../src/lab/texts/narration.ts';
import { WorldView } from '../../../../src/lab/simulated/world-view.ts';
import type { Act, Setup } from '../../../../src/sim/steered/script.ts';
import { SteeredRun } from '../../../../src/sim/steered/steered-run.ts';
import { nameOf } from '../../../../src/sim/world/world.ts';

const PLAIN: Setup = {
  kind: 'plain',
  name: '',
  seed: 1,
  nodes: 3,
  learners: 0,
  diskMs: 10,
  appendBytes: 4096,
  mutant: null,
};
const FREE: Setup = { kind: 'free', seed: 1, nodes: 3, load: 'none', mutant: null };
const write = (at: string): Act => ['write', at, [{ op: 'SET', key: 'x', val: '1' }], 1000];
const cut = (name: string): Act => [
  'set-rules',
  [
    { id: 'out', kind: 'drop', from: name },
    { id: 'in', kind: 'drop', to: name },
  ],
];
const HEAL: Act = ['clear-rules', ['out', 'in']];

/** A number waits so many milliseconds. */
async function played(script: (Act | number)[], setup: Setup = PLAIN) {
  const run = new SteeredRun(setup);
  const view = new WorldView(run);
  for (const step of [50, ...script]) {
    if (typeof step !== 'number') await run.perform(step);
    for (let ms = 0; typeof step === 'number' && ms < step; ms += 50) {
      await run.advance({ ms: run.position[1] + 50 });
      view.catchUp();
    }
  }
  const { live } = view.picture();
  /** What the panel says about each message of this type on this link. */
  const said = (type: string, from: string, to: string, knowsStates = true): string[] =>
    live.events.flatMap((event) => {
      if (event.kind !== 'send' || event.message !== type || event.name !== from || nameOf(event.to) !== to)
        return [];
      const { exchange, hasArrived } = fateOf(
        { from: event.node, to: event.to, type: event.message, sent: event.seq, end: 'arrives', progress: 0 },
        live.events,
        knowsStates ? view.moments : null,
        (id) => nameOf(id as typeof event.node),
      );
      if (!exchange?.decision) return hasArrived ? 'no answer' : 'not arrived';
      const { request } = exchange;
      return decision(exchange.decision, request, nameOf(request.from), nameOf(request.node));
    });
  return { said, live };
}

describe('the message panel', () => {
  test('explains a granted and a denied vote, for both the request and the response', async () => {
    const { said } = await played([['campaign', 'A'], 50, ['campaign', 'C'], 500]);
    const granted = [
      'Granted: B has not voted for anyone else in term 2, and A’s log is at least as up to date as its own.',
    ];
    const denied = ['Denied: B already voted for A in term 2.'];
    expect([said('voteRequest', 'A', 'B'), said('voteResponse', 'B', 'A')]).toEqual([granted, granted]);
    expect([said('voteRequest', 'C', 'B'), said('voteResponse', 'B', 'C')]).toEqual([denied, denied]);
    expect(said('voteRequest', 'A', 'B', false)).toEqual(['Granted by B.']);
  });

  test('distinguishes simultaneous requests whose responses are waiting for a disk write', async () => {
    const { said } = await played([['campaign', 'A'], ['campaign', 'C'], ['campaign', 'C'], 500]);
    const answers = [
      'Denied: B already voted for A in term 2.',
      'Granted: B has not voted for anyone else in term 3, and C’s log is at least as up to date as its own.',
    ];
    expect([said('voteRequest', 'C', 'B'), said('voteResponse', 'B', 'C')]).toEqual([answers, answers]);
  });

  test('gives no false reason for a vote that breaks the rules', async () => {
    const { said } = await played([['campaign', 'A'], 50, ['campaign', 'C'], 500], {
      ...PLAIN,
      mutant: 'forgets-vote',
    });
    expect(said('voteRequest', 'C', 'B')).toEqual(['Granted by B.']);
  });

  test('explains a stale term and an outdated log', async () => {
    const elect: Act = ['campaign', 'C'];
    const { said } = await played([
      cut('C'),
      ['campaign', 'A'],
      600,
      ['campaign', 'B'],
      600,
      ['crash', 'B'],
      elect,
      50,
    ]);
    expect(said('voteRequest', 'C', 'A')).toEqual(['not arrived']);
    const later = await played([
      cut('C'),
      ['campaign', 'A'],
      600,
      ['campaign', 'B'],
      600,
      ['crash', 'B'],
      HEAL,
      elect,
      300,
      elect,
      300,
    ]);
    expect(later.said('voteRequest', 'C', 'A')).toEqual([
      'Rejected: A is already in term 3, so C’s term is stale.',
      'Denied: A’s log is more up to date. It ends with entry 3 from term 3, while C’s ends with entry 1 from term 1.',
    ]);
  });

  test('explains rejected and accepted entries, even while several are waiting for a disk write', async () => {
    const { said } = await played(
      [
        cut('C'),
        ['campaign', 'A'],
        1500,
        HEAL,
        ['crash', 'A'],
        ['campaign', 'B'],
        2000,
        write('B'),
        50,
        write('B'),
        900,
      ],
      { ...PLAIN, diskMs: 200 },
    );
    const requests = new Set(said('appendRequest', 'B', 'C'));
    expect([...requests].slice(0, 2)).toEqual([
      'Rejected: C has no entry 2 from term 2, so B will retry from an earlier index.',
      'Accepted: C has entry 1 from term 1, so its log now matches up to entry 3.',
    ]);
    expect(requests).toContain('Accepted: C has entry 3 from term 3, so its log now matches up to entry 4.');
    expect(requests).toContain('Accepted: C has entry 4 from term 3, so its log now matches up to entry 5.');
    expect(said('appendResponse', 'C', 'B').filter((one) => !requests.has(one))).toEqual([]);
  });

  test('explains heartbeats, including those from a deposed leader', async () => {
    const { said } = await played([
      ['campaign', 'A'],
      1000,
      cut('A'),
      ['campaign', 'B'],
      600,
      ['clear-rules', ['out']],
      1000,
    ]);
    expect([...new Set(said('heartbeat', 'A', 'C'))].slice(0, 3)).toEqual([
      'Accepted: C has seen no term higher than 2. It follows A and resets its election timer.',
      'not arrived',
      'Rejected: C is already in term 3, so A’s term is stale.',
    ]);
  });

  test('explains pre-votes', async () => {
    const elected = await played([['time-out', 'A'], 3000, ['time-out', 'B'], 300], FREE);
    expect(elected.said('preVoteRequest', 'A', 'C')).toEqual([
      'Granted: C has not heard from a leader, and A’s log is at least as up to date as its own.',
    ]);
    expect(elected.said('preVoteRequest', 'B', 'C')).toEqual([
      'Denied: C is the leader, or has recently heard from one.',
    ]);
  });
});

describe('a simulated node reports', () => {
  const detailOf = async (name: string, ...given: Parameters<typeof played>) =>
    (await played(...given)).live.nodes[name.charCodeAt(0) - 65]?.detail;

  test('its vote count, and whether it is for a pre-vote', async () => {
    const five = { ...FREE, nodes: 5 };
    const only: Act = ['set-rules', [{ id: 'only', kind: 'drop', from: ['C', 'D', 'E'] }]];
    expect((await detailOf('A', [only, ['time-out', 'A'], 300], five))?.campaign).toEqual({
      isPreVote: true,
      granted: ['A', 'B'],
    });
    expect((await detailOf('A', [only, ['campaign', 'A'], 300], five))?.campaign).toEqual({
      isPreVote: false,
      granted: ['A', 'B'],
    });
  });

  test('only its persisted state after a crash', async () => {
    const script: (Act | number)[] = [['campaign', 'A'], 2000, write('A'), 50];
    const slow = { ...PLAIN, diskMs: 200 };
    expect((await detailOf('A', script, slow))?.log).toMatchObject({ last: 3, durableIndex: 2 });
    expect(await detailOf('A', [...script, ['crash', 'A']], slow)).toMatchObject({
      votedFor: 'A',
      log: { last: 2 },
      progress: [],
    });
  });

  test('its last known commit index after a crash', async () => {
    const detail = await detailOf('A', [['campaign', 'A'], 1000, write('A'), 250, ['crash', 'A']]);
    expect(detail?.log).toMatchObject({ last: 3, commitIndex: 3 });
  });

  test('the phases of its newest ABD operation, and its registers', async () => {
    const script: (Act | number)[] = [6000, cut('C'), ['write-register', 'B', 'x', '1', 5000]];
    const registersAfter = async (...more: (Act | number)[]) =>
      (await detailOf('B', [...script, ...more], FREE))?.registers;
    const tagged = { value: '1', counter: 1, writer: 'B' };
    const operation = { kind: 'write', key: 'x', queried: ['B'], storing: null, stored: [], outcome: null };
    expect(await registersAfter(50)).toEqual({ held: [], hasMore: false, operation });
    const storing = { ...operation, queried: ['B', 'A'], storing: tagged, stored: ['B'] };
    expect(await registersAfter(300)).toEqual({
      held: [{ key: 'x', ...tagged }],
      hasMore: false,
      operation: storing,
    });
    expect((await registersAfter(600))?.operation).toEqual({ ...storing, stored: ['B', 'A'], outcome: 'ok' });
    const others = Array.from({ length: 6 }, (_, key): Act => [
      'write-register',
      'A',
      String(key),
      '1',
      5000,
    ]);
    const { held = [], hasMore } = (await registersAfter(600, ...others, 600)) ?? {};
    expect([held.map(({ key }) => key).join(''), hasMore]).toEqual(['012345', true]);
  });
});
