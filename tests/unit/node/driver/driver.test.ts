import { describe, expect, it, vi } from 'vitest';
import type { Input } from '../../../../src/core/raft/interface.ts';
import type { Configuration, LogEntry } from '../../../../src/core/raft/log-entry.ts';
import type { OperationResult, RaftMessage } from '../../../../src/core/raft/message.ts';
import { createRaft } from '../../../../src/core/raft/state.ts';
import { Driver, type DriverEvent } from '../../../../src/node/driver/driver.ts';
import { StorageError } from '../../../../src/node/storage/storage.ts';
import { command, configuration, id, logOf, options } from '../../../support/core-cluster.ts';
import { HeldStorage, settled } from '../../../support/held-storage.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

interface Rig {
  readonly driver: Driver;
  readonly clock: ManualClock;
  readonly storage: HeldStorage;
  readonly sent: RaftMessage[];
  readonly events: DriverEvent[];
  readonly stops: string[];
}

function rig(
  entries: LogEntry[] = logOf(configuration('ABC')),
  onEvent: (event: DriverEvent, driver: Driver) => void = () => undefined,
  onStep: (inputs: readonly Input[]) => void = () => undefined,
): Rig {
  const clock = new ManualClock();
  const storage = new HeldStorage();
  const sent: RaftMessage[] = [];
  const events: DriverEvent[] = [];
  const stops: string[] = [];
  const raft = createRaft(options('A'), {
    hardState: { term: 1, votedFor: null, commitIndex: 0 },
    snapshot: null,
    entries,
  });
  const driver: Driver = new Driver(
    raft,
    { tickMs: 10, firstRequest: 1, maxPausedMessages: 3 },
    {
      clock,
      storage,
      machine: {
        apply: (bytes) => bytes,
        bytes: 0,
        growthBy: (bytes) => bytes.length,
        upgrade: () => undefined,
        snapshot: () => new Uint8Array(1),
        restore: () => undefined,
        restoring: () => ({ add: () => undefined, finish: () => undefined }),
        capture: () => [new Uint8Array(1)].values() as Generator<Uint8Array<ArrayBuffer>, void>,
      },
      send: (message) => sent.push(message),
      onEvent: (event) => {
        events.push(event);
        onEvent(event, driver);
      },
      onStep,
      onTurn: () => undefined,
      onStop: (reason) => stops.push(reason),
    },
  );
  return { driver, clock, storage, sent, events, stops };
}

const append = (term: number, prevIndex = 1): RaftMessage => ({
  type: 'appendRequest',
  from: id('B'),
  to: id('A'),
  term,
  prevIndex,
  prevTerm: 1,
  commitIndex: 0,
  entries: [{ index: prevIndex + 1, term, payload: { kind: 'noop' } }],
});

function ask(driver: Driver, timeoutMs: number): OperationResult[] {
  const results: OperationResult[] = [];
  driver.request(command(1), timeoutMs, (result) => results.push(result));
  return results;
}

describe('a membership change whose joint configuration the leader has committed', () => {
  const FROM_B = { from: id('B'), to: id('A'), term: 1 } as const;
  const FINAL = configuration('AB');
  const JOINT = { ...FINAL, outgoing: configuration('ABC').members };

  function changing(first: Configuration = JOINT) {
    const { driver, clock } = rig();
    const receive = (message: RaftMessage): void => {
      driver.receive(message);
      clock.advance(0);
    };
    const replicate = (index: number, next: Configuration, commitIndex: number): void => {
      const entries = [{ index, term: 1, payload: { kind: 'configuration', configuration: next } }] as const;
      receive({ ...FROM_B, type: 'appendRequest', prevIndex: index - 1, prevTerm: 1, commitIndex, entries });
    };
    const outcomes: string[] = [];
    receive({ ...FROM_B, type: 'heartbeat', commitIndex: 1, readRound: 0 });
    driver.changeMembers([{ kind: 'remove', id: id('C') }], 50, ({ outcome }) => outcomes.push(outcome));
    clock.advance(0);
    const result = { outcome: 'ok', index: 2, term: 1, value: new Uint8Array() } as const;
    receive({ ...FROM_B, type: 'forwardResponse', request: 1, attempt: 1, result });
    replicate(2, first, 2);
    return { driver, clock, receive, replicate, outcomes };
  }

  it('succeeds once the final configuration is committed', () => {
    const { receive, replicate, outcomes } = changing();
    replicate(3, FINAL, 2);
    expect(outcomes).toEqual([]);
    receive({ ...FROM_B, type: 'heartbeat', commitIndex: 3, readRound: 0 });
    expect(outcomes).toEqual(['ok']);
  });

  it('succeeds once this node learns that it was removed', () => {
    const { receive, outcomes } = changing();
    receive({ ...FROM_B, type: 'removedNotice', configurationIndex: 3 });
    expect(outcomes).toEqual(['ok']);
  });

  it('needs no second entry if the first one is not joint', () => {
    expect(changing(FINAL).outcomes).toEqual(['ok']);
  });

  it('is unknown at its deadline', () => {
    const { clock, outcomes } = changing();
    clock.advance(49);
    expect(outcomes).toEqual([]);
    clock.advance(11);
    expect(outcomes).toEqual(['unknown']);
  });

  it('is unknown if the node stops', () => {
    const { driver, outcomes } = changing();
    driver.stop('The test has ended.');
    expect(outcomes).toEqual(['unknown']);
  });
});

describe('idle ticks', () => {
  const heartbeat: RaftMessage = {
    type: 'heartbeat',
    from: id('B'),
    to: id('A'),
    term: 1,
    commitIndex: 0,
    readRound: 0,
  };

  /** A follower that has just heard its leader, and the inputs of each turn from then on. */
  function following(): Pick<Rig, 'driver' | 'clock' | 'events'> & { turns: string[][] } {
    const turns: string[][] = [];
    const { driver, clock, events } = rig(undefined, undefined, (inputs) =>
      turns.push(inputs.map(({ type }) => type)),
    );
    driver.receive(heartbeat);
    clock.advance(0);
    turns.length = 0;
    return { driver, clock, events, turns };
  }

  it('do not trigger a turn, and reach the core before the next input', () => {
    const { driver, clock, turns } = following();
    const { ticks } = driver.raft;
    clock.advance(85);
    expect(turns).toEqual([]);
    expect(driver.deferredTicks).toBe(8);
    driver.receive(heartbeat);
    clock.advance(0);
    expect(turns).toEqual([[...Array.from({ length: 8 }, () => 'tick'), 'message']]);
    expect([driver.raft.ticks, driver.raft.election.leaderHeardAtTick]).toEqual([ticks + 8, ticks + 8]);
  });

  it('do not delay an election', () => {
    const { driver, clock, events } = following();
    const { timeoutTicks } = driver.raft.election;
    clock.advance(10 * timeoutTicks - 1);
    expect(events.filter(({ kind }) => kind === 'role')).toEqual([]);
    clock.advance(1);
    expect(events.filter(({ kind }) => kind === 'role')).toMatchObject([{ role: 'preCandidate' }]);
  });

  it('do not trigger an election after a short stall while the leader’s messages are queued', () => {
    for (let phase = 0; phase < 100; phase += 1) {
      const { driver, clock, events } = rig();
      for (let passed = 0; passed < 400 + phase; passed += 20) {
        driver.receive(heartbeat);
        clock.advance(Math.min(20, 400 + phase - passed));
      }
      for (const stall of [80, 110, 130]) {
        // The timer comes first.
        clock.sleep(stall);
        driver.receive(heartbeat);
        clock.advance(20);
      }
      expect(events.filter(({ kind }) => kind === 'role')).toEqual([]);
    }
  });

  it('are each delivered on time while a client is waiting', () => {
    const { driver, clock, turns } = following();
    ask(driver, 25);
    clock.advance(0);
    turns.length = 0;
    clock.advance(30);
    expect(turns).toEqual([['tick'], ['tick'], ['tick', 'expire']]);
  });
});

describe('durable before visible', () => {
  it('an acknowledgement is sent only after the write', async () => {
    const { driver, clock, storage, sent } = rig();
    driver.receive(append(2));
    clock.advance(0);
    await settled();
    expect(storage.batches).toHaveLength(1);
    expect(storage.batches[0]).toMatchObject({ hardState: { term: 2 }, entries: [{ index: 2 }] });
    expect(sent).toEqual([]);
    await storage.complete();
    expect(sent).toMatchObject([{ type: 'appendResponse', result: { kind: 'accepted', matchIndex: 2 } }]);
  });

  it('inputs that arrive during a write are batched into the next write', async () => {
    const { driver, clock, storage, sent } = rig();
    driver.receive(append(2));
    clock.advance(0);
    await settled();
    for (const prevIndex of [2, 3, 4]) {
      driver.receive({ ...append(2, prevIndex), prevTerm: 2 } as RaftMessage);
      clock.advance(0);
    }
    await settled();
    expect(storage.batches).toHaveLength(1);
    await storage.complete();
    expect(storage.batches).toHaveLength(2);
    expect(storage.batches[1]?.entries.map(({ index }) => index)).toEqual([3, 4, 5]);
    expect(sent).toHaveLength(1);
    await storage.complete();
    expect(sent).toHaveLength(4);
  });
});

describe('time', () => {
  it('a tab’s sleep counts as one tick, regardless of its duration', () => {
    const { driver, clock, events } = rig();
    clock.advance(10);
    const { ticks } = driver.raft;
    clock.sleep(60_000);
    expect(driver.raft.ticks).toBe(ticks + 1);
    expect(events).toContainEqual({ kind: 'gap', gapMs: expect.any(Number) as number });
  });

  it('an operation that finds no leader is reported as failed, exactly once', () => {
    const { driver, clock } = rig();
    const results = ask(driver, 100);
    clock.advance(50);
    expect(results).toEqual([]);
    clock.advance(200);
    expect(results).toMatchObject([{ outcome: 'failed', code: 'no-leader' }]);
  });

  it('an operation that was handed to a leader is unknown after its deadline', async () => {
    const { driver, clock, storage } = rig();
    driver.receive(append(2));
    clock.advance(0);
    await storage.complete();
    const results = ask(driver, 50);
    clock.advance(100);
    expect(results).toMatchObject([{ outcome: 'unknown', code: 'timed-out' }]);
  });
});

describe('pause and stop', () => {
  it('a stopping node reports why its storage could not be closed', async () => {
    const { driver, storage, events } = rig();
    vi.spyOn(storage, 'close').mockRejectedValue(new Error('The file is busy.'));
    driver.stop('Stopped.');
    await settled();
    expect(events.at(-1)).toEqual({ kind: 'close-failed', reason: 'The file is busy.' });
  });

  it('a paused node buffers a limited number of messages, and does not respond', () => {
    const { driver, clock, events } = rig();
    driver.pause();
    for (let count = 0; count < 5; count += 1) driver.receive(append(2));
    clock.advance(1000);
    expect(driver.raft).toMatchObject({ term: 1, ticks: 0 });
    expect(events.filter((event) => event.kind === 'overflow')).not.toHaveLength(0);
    expect(ask(driver, 100)).toMatchObject([{ outcome: 'failed', code: 'not-running' }]);
    driver.resume();
    clock.advance(0);
    expect(driver.raft.term).toBe(2);
  });

  it('a failed write stops the node with the reason, and its operations end as unknown', async () => {
    const { driver, clock, storage, sent, stops } = rig();
    driver.receive(append(2));
    clock.advance(0);
    const results = ask(driver, 1000);
    clock.advance(0);
    const reason = 'There is no space left.';
    await storage.fail(new StorageError('quota', reason));
    expect(stops).toEqual([reason]);
    expect(driver.stoppedReason).toBe(reason);
    expect(results).toMatchObject([{ outcome: 'unknown', code: 'not-running' }]);
    const sentBefore = sent.length;
    driver.receive(append(3));
    clock.advance(1000);
    expect(sent).toHaveLength(sentBefore);
    expect(ask(driver, 100)).toMatchObject([{ outcome: 'failed', code: 'not-running' }]);
  });

  it.each([
    ['lost', true, null],
    ['io', false, 'storage-failed'],
    ['not-loaded', false, null],
    ['corrupt', false, 'corrupt'],
    ['quota', true, 'no-space'],
    ['newer-version', false, 'newer-storage'],
  ] as const)('a node whose storage failed with `%s` can restart: %s', async (kind, canRestart, code) => {
    const { driver, clock, storage } = rig();
    driver.receive(append(2));
    clock.advance(0);
    expect(driver.canRestart).toBe(false);
    await storage.fail(new StorageError(kind, 'The write failed.'));
    expect(driver.canRestart).toBe(canRestart);
    expect(driver.stopCode).toBe(code);
  });

  it('an entry from a later cluster version stops the node with an error code', () => {
    const { driver, clock } = rig();
    const entries = [{ index: 2, term: 1, payload: { kind: 'level', level: 99 } }];
    driver.receive({ ...append(2), entries } as RaftMessage);
    clock.advance(0);
    expect([driver.stopCode, driver.canRestart]).toEqual(['newer-version', false]);
  });

  it('a broken invariant stops the node instead of the page', () => {
    const { driver, clock, stops } = rig();
    driver.receive({ type: 'nonsense' } as unknown as RaftMessage);
    clock.advance(0);
    expect(stops).toHaveLength(1);
    expect(stops[0]).toContain('Broken invariant');
    driver.fail(new StorageError('lost', 'The storage was closed.'));
    expect(driver.canRestart).toBe(false);
  });

  it('a node that is stopped in the middle of a turn sends nothing more', () => {
    const { driver, clock, sent, stops } = rig(logOf(configuration('ABC')), (event, self) => {
      if (event.kind === 'role') self.stop('The storage was taken away.');
    });
    driver.campaign();
    clock.advance(0);
    expect([stops, sent]).toEqual([['The storage was taken away.'], []]);
    expect(driver.raft.role).not.toBe('follower');
  });

  it('a node that is stopped before its first turn never runs one', () => {
    const { driver, clock, storage, sent } = rig(logOf(configuration('A')));
    driver.stop('It was not needed.');
    clock.advance(1000);
    expect([driver.raft.ticks, storage.batches, sent]).toEqual([0, [], []]);
  });

  it('a stop is reported once, and closing waits for the storage', async () => {
    const { driver, storage, stops } = rig();
    const close = vi.spyOn(storage, 'close');
    driver.stop('First.');
    driver.stop('Second.');
    await driver.close('Third.');
    expect([stops, driver.stoppedReason]).toEqual([['First.'], 'First.']);
    expect(close).toHaveBeenCalled();
  });

  it('a write that completes after the stop is not reported', async () => {
    const { driver, clock, storage, sent } = rig();
    driver.receive(append(2));
    clock.advance(0);
    driver.stop('Enough.');
    await storage.complete();
    clock.advance(1000);
    expect(sent).toEqual([]);
    expect(driver.raft.disk.durableIndex).toBe(1);
  });

  it('if a write completes during a pause, its message is sent only after the node resumes', async () => {
    const { driver, clock, storage, sent } = rig();
    driver.receive(append(2));
    clock.advance(0);
    await settled();
    driver.pause();
    await storage.complete();
    clock.advance(1000);
    expect(sent).toEqual([]);
    driver.resume();
    expect(sent).toMatchObject([{ type: 'appendResponse', result: { kind: 'accepted', matchIndex: 2 } }]);
  });

  it('a pause is not reported as a timer gap, and a pending operation times out only after resuming', async () => {
    const { driver, clock, storage, events } = rig();
    driver.receive(append(2));
    clock.advance(0);
    await storage.complete();
    const results = ask(driver, 50);
    clock.advance(10);
    driver.pause();
    driver.pause();
    clock.advance(60_000);
    expect(results).toEqual([]);
    driver.resume();
    driver.resume();
    clock.advance(10);
    expect(results).toMatchObject([{ outcome: 'unknown', code: 'timed-out' }]);
    expect(events.map(({ kind }) => kind).filter((kind) => kind !== 'leader')).toEqual(['paused', 'resumed']);
  });
});

describe('an operation’s result', () => {
  const answered = (request: number): RaftMessage => ({
    type: 'forwardResponse',
    from: id('B'),
    to: id('A'),
    term: 2,
    request,
    attempt: 1,
    result: { outcome: 'ok', index: 3, term: 2, value: new Uint8Array() },
  });

  /** A follower of B, whose operations are forwarded. */
  async function follower(): Promise<Rig> {
    const made = rig();
    made.driver.receive(append(2));
    made.clock.advance(0);
    await made.storage.complete();
    return made;
  }

  it('is delivered once, even if the leader’s response is duplicated', async () => {
    const { driver, clock, sent } = await follower();
    const first = ask(driver, 1000);
    const second = ask(driver, 1000);
    clock.advance(0);
    const requests = sent.flatMap((message) => (message.type === 'forwardRequest' ? [message.request] : []));
    expect(requests).toEqual([1, 2]);
    for (const request of [2, 2, 99]) driver.receive(answered(request));
    clock.advance(0);
    expect([first, second]).toMatchObject([[], [{ outcome: 'ok', index: 3, term: 2 }]]);
    clock.advance(5000);
    expect([first, second]).toMatchObject([[{ outcome: 'unknown', code: 'timed-out' }], [{ outcome: 'ok' }]]);
  });

  it('stays unknown if the leader’s response arrives after the deadline or after the node has stopped', async () => {
    const { driver, clock } = await follower();
    const results = ask(driver, 50);
    clock.advance(200);
    driver.receive(answered(1));
    clock.advance(0);
    driver.stop('Enough.');
    expect(results).toMatchObject([{ outcome: 'unknown', code: 'timed-out' }]);
  });
});
