import { describe, expect, it, vi } from 'vitest';
import type { VotingPolicy } from '../../../../../src/core/session/voting.ts';
import type { TabAnnouncement } from '../../../../../src/rooms/library/contract/room-contract.ts';
import { ABSENT_KEY } from '../../../../../src/rooms/library/contract/room-keys.ts';
import { Departures } from '../../../../../src/rooms/library/worker/voters/departures.ts';
import { memberLock } from '../../../../../src/node/platform/claim.ts';
import { configuration, id } from '../../../../support/core-cluster.ts';
import { ids, STAYS, VotingNode, watch } from '../../../../support/voting-node.ts';

class Rig extends VotingNode {
  /** The members in A's browser. Only A runs. */
  stored = 'A';
  readonly values = new Map<string, string>();
  readonly hurry = vi.fn();
  readonly onChange = vi.fn();
  readonly list = vi.fn(() => Promise.resolve().then(() => ids(this.stored)));
  readonly machine: { voting: VotingPolicy | null } = { voting: null };
  readonly departures = new Departures({
    platform: {
      clock: this.clock,
      queryLocks: () => Promise.resolve({ held: [memberLock('cluster', id('A'))] }),
    },
    clusterId: 'cluster',
    copies: { list: this.list },
    core: {
      raft: this.raft,
      machine: this.machine,
      values: { get: (key: string) => this.values.get(key) ?? null, revision: 0, isOwner: () => true },
      driver: { request: this.request, hurry: this.hurry, idleIndex: 7, isBetweenTurns: true },
    },
    pinger: this.pinger,
    admission: this.admission,
    onChange: this.onChange,
  } as never);

  get ballot(): string[] {
    return this.departures.status().ballot.map((voters) => voters.map(({ name }) => name).join(''));
  }

  hear(names: string, changes: Partial<TabAnnouncement> = {}): void {
    for (const member of ids(names))
      this.departures.onHint({ type: 'presence', member, page: 'page', presence: { ...STAYS, ...changes } });
  }

  goodbye(name: string, isLocal = false, lease: number | null = null): void {
    this.departures.onHint({ type: 'goodbye', member: id(name), page: 'page', lease, isLocal });
  }

  /** Whether the event makes the node list its browser's members before the next poll. */
  async listsAfter(event: (rig: Rig) => void): Promise<boolean> {
    await this.pass(400, 25);
    this.list.mockClear();
    event(this);
    await this.pass(25);
    return this.list.mock.calls.length > 0;
  }
}

describe('an early election', () => {
  it('starts once when a voter appears while there is no leader', () => {
    const rig = new Rig('ABC', '', null);
    rig.hear('B');
    rig.hear('B');
    expect(rig.hurry.mock.calls).toEqual([[null]]);
  });

  it.each([
    ['this tab', 'A', null],
    ['a learner', 'D', null],
    ['a voter while there is a leader', 'B', 'C'],
  ])('does not start for the announcement of %s', (_, name, leader) => {
    const rig = new Rig('ABC', 'D', leader);
    rig.hear(name);
    expect(rig.hurry).not.toHaveBeenCalled();
  });

  it('starts for the leader’s goodbye, and for no other', () => {
    const rig = new Rig('ABC', '', 'B');
    rig.goodbye('C');
    rig.goodbye('B');
    expect(rig.hurry.mock.calls).toEqual([ids('B')]);
  });

  it('does not start for a late goodbye of a leader that is linked again', () => {
    const rig = new Rig('ABC', '', 'B');
    rig.departures.onLinks(ids('B'));
    rig.goodbye('B');
    expect(rig.hurry).not.toHaveBeenCalled();
  });
});

describe('a closed tab’s lease', () => {
  it.each([
    ['is released by a voter', 'AB', 'C', false, 9, 1],
    ['is released by a learner in its browser', 'B', 'AC', true, 9, 1],
    ['is not released by other learners', 'B', 'AC', false, 9, 0],
    ['is not released if the goodbye names none', 'AB', 'C', true, null, 0],
  ])('%s', (_, voters, learners, isLocal, lease, count) => {
    const rig = new Rig(voters, learners, 'B');
    rig.goodbye('C', isLocal, lease);
    expect(rig.requests).toHaveLength(count);
  });

  it('is released by a repeatable command once there is a leader', () => {
    const rig = new Rig('ABC', '', null);
    rig.goodbye('C', false, 9);
    rig.setLeader('B');
    rig.departures.onTurn();
    expect(rig.operations).toMatchObject([{ kind: 'command', repeatable: true }]);
  });
});

describe('a browser’s members', () => {
  it.each<[string, (rig: Rig) => void]>([
    ['the announcement of another of its tabs', (rig) => rig.hear('B', { stored: ids('AB') })],
    ['the goodbye of another of its tabs', (rig) => rig.goodbye('B', true)],
    ['a change of the links', (rig) => rig.departures.onLinks([])],
  ])('are listed again after %s', async (_, event) => {
    expect(await new Rig('ABC').listsAfter(event)).toBe(true);
  });

  it.each<[string, (rig: Rig) => void]>([
    ['this tab’s announcement', (rig) => rig.hear('A', { stored: ids('A') })],
    ['another browser’s announcement', (rig) => rig.hear('B', { stored: ids('B') })],
    ['another browser’s goodbye', (rig) => rig.goodbye('B')],
    ['a new configuration if all are running', (rig) => rig.departures.onTurn()],
  ])('are not listed again after %s', async (_, event) => {
    expect(await new Rig('ABC').listsAfter(event)).toBe(false);
  });

  it('are listed again after a new configuration if one is closed', async () => {
    const rig = new Rig('ABC', '', null);
    rig.stored = 'AB';
    expect(await rig.listsAfter(() => rig.departures.onTurn())).toBe(true);
  });

  it('are listed again after an election if one is closed', async () => {
    const rig = new Rig('ABC', '', null);
    rig.stored = 'AB';
    rig.departures.onTurn();
    const elect = (): void => {
      rig.setLeader('C');
      rig.departures.onTurn();
    };
    expect(await rig.listsAfter(elect)).toBe(true);
  });
});

describe('the voting status', () => {
  it('describes a settled cluster', async () => {
    const rig = new Rig('A', 'B');
    await rig.pass(0);
    expect(rig.departures.status()).toStrictEqual({
      policy: { quorum: 'fixed', voters: 3 },
      electorates: [ids('A')],
      isSettled: true,
      lastTerm: 1,
      idleIndex: 7,
      ballot: [[{ id: id('A'), name: 'A' }]],
      electionTimeoutMs: 500,
      roundTripMs: 0,
      origin: null,
      siblings: { stored: ids('A'), closed: [] },
      left: [],
      ending: [],
    });
  });

  it('has the room’s stored policy', () => {
    const rig = new Rig('A');
    rig.machine.voting = { quorum: 'dynamic', voters: 5 };
    expect(rig.departures.status().policy).toEqual({ quorum: 'dynamic', voters: 5 });
  });

  it('names the keepers', () => {
    const rig = new Rig('A');
    rig.hear('A', { isKeeper: true });
    expect(rig.departures.status()).toMatchObject({ keepers: ids('A'), ballot: [[{ isKeeper: true }]] });
  });

  it('distinguishes closed tabs from closing ones', () => {
    const rig = new Rig('ABC', 'D');
    rig.hear('BCD', { wish: 'yield' });
    rig.goodbye('B');
    rig.departures.onHint({ type: 'disconnected', member: id('C'), page: 'page' });
    expect(rig.departures.status()).toMatchObject({ left: ids('B'), ending: ids('D') });
  });

  it('remembers a closed member for more than a minute', () => {
    const rig = new Rig('ABC');
    rig.goodbye('B');
    rig.clock.advance(61_000);
    rig.departures.onLinks([]);
    expect(rig.departures.status().left).toEqual(ids('B'));
  });

  it('names the former voters until the end of a change is committed', () => {
    const rig = new Rig('A', 'BC');
    const unsettled = { isSettled: false, formerVoters: ids('A') };
    rig.reconfigure('ABC', '', configuration('A'));
    rig.commit();
    expect(rig.departures.status()).toMatchObject(unsettled);
    rig.reconfigure('ABC');
    expect(rig.departures.status()).toMatchObject(unsettled);
  });

  it.each([
    ['a voter has only the newest voters', 'A', '', 1, ['BCD']],
    ['a learner also has the committed voters', 'B', 'A', 1, ['BCD', 'B']],
    ['a learner that knows of no commit has only the newest voters', 'B', 'A', 0, ['BCD']],
  ])('of %s on its ballot', (_, voters, learners, commitIndex, expected) => {
    const rig = new Rig(voters, learners, null);
    rig.raft.commitIndex = commitIndex;
    rig.reconfigure('BCD', 'A');
    expect(rig.ballot).toEqual(expected);
  });

  it.each([
    ['the first snapshot of a successor room', 40, 'A', { lastTerm: 3, lastIndex: 40 }],
    ['no snapshot with later entries', 41, 'A', null],
    ['no snapshot with later members', 40, 'AB', null],
  ])('takes the room’s origin from %s', (_, index, voters, origin) => {
    const rig = new Rig('A');
    const covered = { index, term: 3, configurationIndex: 40, configuration: configuration(voters) };
    rig.raft.snapshot = { metadata: { ...covered, timeMs: 0, bytes: 0, checksum: 0 }, data: null };
    expect(rig.departures.status().origin).toEqual(origin);
  });

  it.each([
    ['keeps its round-trip time for a leader without a measurement', 'C', 750],
    ['lowers its round-trip time for a faster leader', 'B', 250],
    ['lowers its round-trip time when this node leads', 'A', 0],
    ['lowers its round-trip time without a leader', null, 0],
  ])('%s', (_, leader, expectedMs) => {
    const rig = new Rig('ABC', '', 'B');
    rig.roundTripsMs.set('B', 999);
    expect(rig.departures.status().roundTripMs).toBe(750);
    rig.roundTripsMs.set('B', 250);
    rig.setLeader(leader);
    expect(rig.departures.status().roundTripMs).toBe(expectedMs);
  });

  it('gets a new version, and is reported, for each hint and each list of members', async () => {
    const rig = new Rig('ABC');
    rig.hear('B');
    await rig.pass(0);
    expect(rig.departures.version).toBe(2);
    expect(rig.onChange).toHaveBeenCalledTimes(2);
  });

  it('gets one new version when a configuration is committed', () => {
    const rig = new Rig('ABC');
    rig.departures.onTurn();
    rig.reconfigure('ABC', 'D');
    rig.departures.onTurn();
    expect(rig.departures.version).toBe(1);
    rig.commit();
    rig.departures.onTurn();
    rig.departures.onTurn();
    expect(rig.departures.version).toBe(2);
  });
});

describe('votes', () => {
  it('move as soon as an announcement allows it', () => {
    const rig = new Rig('A', 'BC');
    rig.hear('ABC');
    expect(rig.operations).toMatchObject([{ kind: 'change' }]);
  });

  it('that must move keep the room busy until the next routine check moves them', () => {
    const rig = new Rig('ABC', 'D');
    rig.hear('ABCD');
    expect(rig.departures.isBusy).toBe(false);
    rig.setSilence('B', 2000);
    expect(rig.departures.isBusy).toBe(true);
    rig.clock.advance(100);
    rig.departures.onTurn();
    expect(rig.operations).toMatchObject([{ kind: 'change' }]);
  });
});

it('a flaky network keeps the room busy', () => {
  const rig = new Rig('ABC');
  rig.hear('ABC');
  for (const silentMs of [2000, 0]) {
    rig.setSilence('B', silentMs);
    rig.hear('A');
  }
  expect(rig.departures.isBusy).toBe(true);
});

describe('a handover', () => {
  it.each([
    ['yield', null],
    ['leave', 'failed'],
  ] as const)('with the intent to %s keeps the room busy until it times out', async (intent, result) => {
    const rig = new Rig('ABC', 'D', null);
    rig.hear('ABCD');
    const handOver = watch(rig.departures.handOver(intent, 100, 5000));
    await rig.pass(90);
    expect(rig.departures.isBusy).toBe(true);
    await rig.pass(10);
    expect(handOver.result).toBe(result);
    expect(rig.departures.isBusy).toBe(false);
  });

  it('knows which members share its browser', async () => {
    const rig = new Rig('A', 'B');
    rig.stored = 'AB';
    rig.unreachable = 'B';
    await rig.pass(0);
    const handOver = watch(rig.departures.handOver('leave', 100));
    await rig.pass(0);
    expect(handOver.result).toBe('alone');
  });

  it('waits for a transfer that was interrupted before it began', async () => {
    const rig = new Rig('A', 'B');
    rig.machine.voting = { quorum: 'dynamic', voters: 3 };
    rig.unreachable = 'B';
    rig.append();
    expect(rig.departures.onProgress(id('B'), 0)).toBe(false);
    void rig.departures.handOver('yield', 100);
    await rig.pass(50);
    expect(rig.departures.onProgress(id('B'), 0)).toBe(true);
  });
});

it.each(['the list is applied', 'its new member is committed'])(
  'an absent browser whose announcement came early is taken off the list once %s',
  (last) => {
    const rig = new Rig('B', 'A', 'B');
    const list = (): unknown => rig.values.set(ABSENT_KEY, `cluster ${id('X')}`);
    const admit = (): void => {
      rig.reconfigure('B', 'AC');
      rig.commit();
    };
    rig.hear('C', { stored: ids('CX') });
    const counts = (last === 'the list is applied' ? [admit, list] : [list, admit]).map((step) => {
      step();
      rig.departures.onTurn();
      return rig.requests.length;
    });
    expect(counts).toEqual([0, 1]);
  },
);
