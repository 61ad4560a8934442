import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { describe, expect, it } from 'vitest';
import { phaseOf } from '../../../../src/tab/supervisor/phase.ts';
import { clusterStatus, type ClusterStatus } from '../../../../src/rooms/library/status/status.ts';
import type { StatusSources } from '../../../../src/rooms/library/status/status-sources.ts';
import type { MemberView, NodeStatus } from '../../../../src/node/contract/contract.ts';

const LOST = { state: 'lost', detail: 'wss://example.org does not answer', refusal: null } as const;
const UNREACHABLE = 'The signaling server cannot be used: wss://example.org does not answer.';

/** `A B c! D!`: A and B are voters, c is a learner, and this tab has not heard from c and D lately. */
function members(text: string): MemberView[] {
  return text.split(' ').map((word) => {
    const name = word.charAt(0);
    const kind = name === name.toUpperCase() ? 'voter' : 'learner';
    return { id: `member ${name}`, name, kind, reachable: !word.endsWith('!') };
  });
}

function node(status: Partial<NodeStatus>): NodeStatus {
  return {
    memberId: 'member A',
    name: 'A',
    role: 'follower',
    term: 2,
    leader: 'B',
    hasQuorum: true,
    commitIndex: 9,
    appliedIndex: 9,
    lastIndex: 9,
    snapshotIndex: 0,
    members: members('A B C'),
    links: [],
    paused: false,
    removed: false,
    stoppedReason: null,
    canRestart: false,
    counters: {},
    removedWhileAway: false,
    joinRefusal: null,
    isFull: false,
    parent: null,
    level: CLUSTER_VERSION,
    ...status,
  };
}

const JOINING = node({ role: 'joining', name: null, leader: null, hasQuorum: false, members: [] });
const leaderless = (text: string): NodeStatus =>
  node({ leader: null, hasQuorum: false, members: members(text) });

/** Without a signaling server, unless told otherwise. */
function sources(status: NodeStatus | null, others: Partial<StatusSources> = {}): StatusSources {
  return {
    isSettled: true,
    status,
    stoppedReason: null,
    isRestarting: false,
    signaling: { state: 'none' },
    hasTooOldTab: false,
    isLinked: false,
    findsNoCopy: false,
    knowsSuccessor: false,
    listed: [],
    standIns: [],
    failedConnections: 0,
    broken: new Map(),
    newestLog: null,
    hearsOfLeader: false,
    isElectionOverdue: false,
    isSuccessorOlder: false,
    reported: null,
    otherSide: null,
    move: null,
    isOutageLong: false,
    isKeeper: false,
    servesGuests: false,
    unreadable: [],
    permission: null,
    lacksTime: false,
    outdated: null,
    refusedEdit: null,
    hasNewerGuest: false,
    waitMessage: null,
    ...others,
  };
}

const left = (who: string, back: string): string =>
  `${who} left. Ask ${who.startsWith('Tabs') ? 'their users' : 'its user'} to return to the app. Nothing can be changed until ${back} back.`;

type Told = Pick<ClusterStatus, 'phase' | 'message' | 'hasQuorum'>;

function told(status: NodeStatus | null, others: Partial<StatusSources> = {}): Told {
  const { phase, message, hasQuorum } = clusterStatus(sources(status, others));
  return { phase, message, hasQuorum };
}

describe('the status of a cluster', () => {
  it('is `starting` until the node reports', () => {
    const expected = { phase: 'starting', message: 'This tab is opening its storage.', hasQuorum: false };
    expect(told(null)).toEqual(expected);
    expect(told(null, { signaling: LOST })).toEqual(expected);
  });

  it('advises starting anew ahead of another room only if no third one is open', () => {
    const adviceWith = (hasSeveralSides: boolean) =>
      clusterStatus(
        sources(leaderless('A B! C!'), { isOutageLong: true, move: 'start-anew', hasSeveralSides }),
      ).advice;
    expect([adviceWith(false), adviceWith(true)]).toEqual(['start-anew', 'wait']);
  });

  it('explains the local network permission instead of reporting a network failure', () => {
    const messages = (['prompt', 'denied', null] as const).map(
      (permission) => told(JOINING, { permission, failedConnections: 1 }).message,
    );
    expect(messages).toEqual([
      expect.stringMatching(/If the browser asks for access to the local network/),
      expect.stringMatching(/^The browser is blocking access to the local network/),
      'Another tab is open, but this tab cannot connect to it. The network may block connections between devices.',
    ]);
  });

  it.each([
    ['A B! C', false, true, 'election'],
    ['A B! C', true, false, 'stalled'],
    ['A B! C', true, true, 'leader-unreachable'],
    ['A B! C D! E!', true, true, 'leader-unreachable'],
    ['A B! C D! E!', false, true, 'others-left'],
  ])(
    'with members %s (election overdue: %s, a peer has a leader: %s) reports the cause %s',
    (text, isElectionOverdue, hearsOfLeader, cause) => {
      expect(
        clusterStatus(sources(leaderless(text), { isElectionOverdue, hearsOfLeader })).outage?.cause,
      ).toBe(cause);
    },
  );

  it('warns when the browser has little space left, or none', () => {
    expect(told(node({ room: 'ample' })).message).toBeNull();
    expect(told(node({ room: 'low' })).message).toMatch(/most of the space .* Delete data/);
    expect(told(node({ room: 'short' }), { signaling: LOST }).message).toContain('nothing can be added');
  });

  it('does not report missing tabs right after this tab starts', () => {
    expect(told(JOINING, { isSettled: false })).toMatchObject({ phase: 'joining', message: null });
    expect(told(leaderless('A B! C!'), { isSettled: false })).toMatchObject({
      phase: 'no-quorum',
      message: null,
    });
    const stopped = { isSettled: false, stoppedReason: 'The disk is full.' };
    expect(told(JOINING, stopped).message).toBe('The disk is full.');
  });

  it('is `joining` while the tab looks for others, and says why it may find none', () => {
    const message = 'This tab is looking for other tabs in its cluster. At least one must be open.';
    expect(told(JOINING, { signaling: { state: 'connected' } })).toEqual({
      phase: 'joining',
      message,
      hasQuorum: false,
    });
    for (const isOutageLong of [false, true])
      expect(told(JOINING, { isOutageLong }).message).toBe(
        `${message} This page has no signaling server, so it cannot find tabs in other browsers.`,
      );
    expect(told(JOINING, { signaling: LOST }).message).toBe(`${message} ${UNREACHABLE}`);
  });

  it('is `joining` until connected peers add the tab, which needs no server', () => {
    const message = 'This tab is waiting for the others to add it. A majority of them must be open.';
    expect(told(JOINING, { isLinked: true })).toEqual({ phase: 'joining', message, hasQuorum: false });
    expect(told(JOINING, { isLinked: true, signaling: LOST }).message).toBe(message);
  });

  it.each([
    ['A B! C!', left('Tabs B and C have', '1 of them is')],
    ['A B! C! D! E!', left('Tabs B, C, D and E have', '2 of them are')],
    // Learners have no vote.
    ['A B! c d', left('Tab B has', 'it is')],
    ['B! C! a', left('Tabs B and C have', 'they are')],
    ['A B C!', 'The tabs are electing a leader. Until there is one, nothing can be changed.'],
  ])('is `no-quorum` without a leader, and explains what is needed to recover: %s', (text, message) => {
    expect(told(leaderless(text))).toEqual({ phase: 'no-quorum', message, hasQuorum: false });
  });

  it.each([
    // Only B counts in both halves.
    [['ABC', 'ABD'], 'B', 1],
    [['ABC', 'ADE'], 'BCDE', 3],
    [['ABC', 'B'], 'B', 1],
    [['A', 'BCD'], 'BCD', 2],
    [['ABCDE', 'ABCDF'], 'BCD', 2],
    [['BCD', 'CDE'], 'CD', 2],
  ])('in the joint configuration %j lists %s as missing and %i as needed', (sets, missing, needed) => {
    const ballot = sets.map((names) => members(Array.from(names).join(' ')));
    const newestLog = { member: 'member A', lastTerm: 2, lastIndex: 9, ballot };
    expect(clusterStatus(sources(leaderless('A B! C! D! E! F!'), { newestLog })).outage).toEqual({
      cause: 'others-left',
      missing: Array.from(missing),
      needed,
    });
  });

  it('ignores a stand-in that keeps failing, and suggests a reload only if it may help', () => {
    const causeOf = (failure: 'reload' | 'corrupt') =>
      clusterStatus(
        sources(leaderless('A B! C!'), { standIns: ['member B'], broken: new Map([['member B', failure]]) }),
      ).outage?.cause;
    expect([causeOf('reload'), causeOf('corrupt')]).toEqual(['needs-reload', 'others-left']);
  });

  it('reports a network problem only if this tab reaches no other browser and a voter may be open', () => {
    const causeOf = (text: string, others: Partial<StatusSources>) =>
      clusterStatus(sources(leaderless(text), others)).outage?.cause;
    const connected = { signaling: { state: 'connected' } } as const;
    expect(causeOf('A B! C!', { signaling: LOST })).toBe('cut-off');
    expect(causeOf('A B! C!', { ...connected, listed: ['member B'] })).toBe('cut-off');
    expect(causeOf('A B! C!', { ...connected, listed: [null] })).toBe('cut-off');
    expect(causeOf('A B! C!', connected)).toBe('others-left');
    expect(causeOf('A B! C! d', { signaling: LOST })).toBe('others-left');
    expect(causeOf('A B! C!', { signaling: LOST, standIns: ['member B'] })).toBe('election');
    expect(told(leaderless('A B! C!'), { signaling: LOST }).message).toBe(
      `This tab cannot reach the other tabs, so nothing can be changed. Check the network connection. ${UNREACHABLE}`,
    );
  });

  it.each(['A', 'A B C!'])('is `ready`, with no message, when a leader is known: %s', (text) => {
    const status = node({ members: members(text) });
    const ready = { phase: 'ready', message: null, hasQuorum: true };
    expect(told(status)).toEqual(ready);
    expect(told(status, { signaling: { state: 'connecting', detail: null } })).toEqual(ready);
    expect(told(status, { signaling: { state: 'connected' } })).toEqual(ready);
    const message = `Tabs on other devices cannot join now. ${UNREACHABLE}`;
    expect(told(status, { signaling: LOST })).toEqual({ ...ready, message });
    const full = { ...LOST, detail: 'a room has at most 32 peers', refusal: 'full' } as const;
    expect(told(status, { signaling: full }).message).toContain(
      'This cluster is full: a room has at most 32',
    );
  });

  it('is `stopped` with the reason, even if the node has never reported', () => {
    const stoppedReason = 'Another tab runs this member.';
    const expected = { phase: 'stopped', message: stoppedReason, hasQuorum: false };
    expect(told(node({}), { stoppedReason })).toEqual(expected);
    expect(told(null, { stoppedReason, signaling: LOST })).toEqual(expected);
    expect(clusterStatus(sources(node({}), { stoppedReason })).role).toBe('stopped');
    for (const stopAdvice of ['reload', 'follow-message'] as const)
      expect(clusterStatus(sources(node({}), { stoppedReason, stopAdvice })).advice).toBe(stopAdvice);
  });

  it('is `starting`, with the reason, while a stopped node restarts automatically', () => {
    const stoppedReason = 'The storage was closed. The node starts again by itself.';
    const expected = { phase: 'starting', message: stoppedReason, hasQuorum: false };
    expect(told(node({}), { stoppedReason, isRestarting: true })).toEqual(expected);
  });

  it('is `removed` when the cluster continues without this tab, and explains how to rejoin', () => {
    const message = 'This tab is rejoining the cluster as a new member.';
    const stoppedReason = 'This member was removed. Wipe its storage to come back.';
    const status = node({ role: 'stopped', hasQuorum: false, removed: true, stoppedReason });
    expect(told(status, { stoppedReason })).toEqual({ phase: 'removed', message, hasQuorum: false });
  });

  it('includes this tab’s name, the leader, the members and the signaling state', () => {
    const all = members('A B c');
    expect(clusterStatus(sources(node({ members: all }), { signaling: LOST }))).toMatchObject({
      name: 'A',
      leader: 'B',
      role: 'follower',
      members: all,
      signaling: 'lost',
    });
    expect(clusterStatus(sources(null))).toMatchObject({
      name: null,
      leader: null,
      role: 'joining',
      members: [],
      signaling: 'none',
    });
  });
});

describe('the phase that the lab shows', () => {
  it.each([
    ['starting', null, false, 'Opening this tab’s storage'],
    ['joining', JOINING, false, 'Looking for another tab of this cluster; at least one must be open'],
    ['joining', JOINING, true, 'Waiting for the leader to add this tab'],
    ['no-quorum', leaderless('A B! C! d!'), true, '2 of the voters cannot be reached'],
    ['no-quorum', leaderless('A B C'), true, 'No leader is known'],
    ['alone', node({ members: members('A') }), false, null],
    ['ready', node({}), true, null],
  ])('is `%s`, with the details for the user', (phase, status, isLinked, detail) => {
    expect(phaseOf(status, null, isLinked)).toEqual({ phase, detail });
  });

  it('is `removed` rather than `stopped` when the cluster continues without this tab', () => {
    const reason = 'This member was removed.';
    expect(phaseOf(node({ removed: true }), reason, true)).toEqual({ phase: 'removed', detail: reason });
    expect(phaseOf(node({}), reason, true)).toEqual({ phase: 'stopped', detail: reason });
  });
});

it('a joining tab reports its download progress while a leader is reachable', () => {
  const arriving = { bytes: 99_500_000, percent: 30 };
  const messageOf = (more: Partial<NodeStatus>): string | null =>
    clusterStatus(sources({ ...JOINING, ...more }, { isLinked: true })).message;
  expect(messageOf({ arriving })).toBe('This tab is getting the cluster’s data: 30 % of 100 MB.');
  // An observer was rejected as a member.
  expect(messageOf({ arriving, joinRefusal: 'The cluster is full.' })).toContain('30 %');
  expect(messageOf({ arriving: 'entries' })).toBe('This tab is getting the cluster’s data.');
  expect(messageOf({})).toMatch(/^This tab is waiting for the others to add it/);
});
