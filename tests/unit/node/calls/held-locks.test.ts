import { describe, expect, it, vi } from 'vitest';
import {
  leftMsOf,
  timeoutUntil,
  TransferProgress,
  type Timeout,
} from '../../../../src/shared/base/deadline.ts';
import { decodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { LockTable } from '../../../../src/core/kv/locks.ts';
import { encodeResult, type MachineResult } from '../../../../src/core/kv/transaction.ts';
import { CallQueue } from '../../../../src/node/calls/call-queue.ts';
import { HeldLocks, LOCK_RULES, type RequestOptions } from '../../../../src/node/calls/held-locks.ts';
import type { OrderedCalls, WriteCall } from '../../../../src/node/calls/ordered-calls.ts';
import { NOT_HANDED_OVER, type CommandResult, type OnResult } from '../../../../src/node/session/session.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const OWN = 4;
const OTHER = 5;
const PLAIN: RequestOptions = { mode: 'exclusive', ifAvailable: false, steal: false };
const failure = (code: string) => ({ outcome: 'unknown', code, reason: 'the reason' }) as CommandResult;
const rejectedFor = (measure: 'session' | 'room') =>
  ({ applied: false, key: 'job', measure, actual: 0 }) as const;

interface Sent {
  readonly sequence: number;
  readonly instruction: ReturnType<typeof decodeTransaction>[number] | undefined;
  readonly timeoutMs: number;
  readonly onResult: OnResult;
}

/** The locks of a node whose session and log are the test. */
class Rig {
  readonly clock = new ManualClock();
  readonly values = { locks: new LockTable(), revision: 10 };
  readonly sent: Sent[] = [];
  readonly writes: WriteCall[] = [];
  readonly queue = new CallQueue(this.clock, 100, NOT_HANDED_OVER);
  readonly lease = { id: OWN, ttlMs: 10_000 };
  hasLeader = true;
  isOverloaded = false;
  isLeaseExpired = false;
  readonly #session = {
    lastSequence: 0,
    command: (bytes: Uint8Array, timeout: Timeout, onResult: OnResult): void => {
      const timeoutMs = leftMsOf(timeout, this.clock.now());
      if (this.isOverloaded) {
        this.clock.soon(() => onResult(failure('overloaded')));
        return;
      }
      const sequence = (this.#session.lastSequence += 1);
      this.sent.push({ sequence, instruction: decodeTransaction(bytes)[0], timeoutMs, onResult });
    },
  };
  readonly locks = new HeldLocks({
    clock: this.clock,
    values: this.values,
    session: this.#session,
    calls: { queue: this.queue, write: (write: WriteCall) => this.#write(write) } as unknown as OrderedCalls,
    lease: this.lease,
    progress: new TransferProgress(this.clock),
    rules: LOCK_RULES,
    isLeaseExpired: () => this.isLeaseExpired,
  });

  #write(write: WriteCall) {
    const start = (): boolean => {
      if (this.hasLeader) write.send();
      return this.hasLeader;
    };
    const call = { ...write, start, timeout: timeoutUntil(write.deadline, this.clock.now()) };
    this.writes.push(write);
    this.queue.add(call);
    return call;
  }

  /** `log` gets each message, and `released`. */
  request(wish: Partial<RequestOptions> = {}, name = 'job') {
    const log: string[] = [];
    const release = this.locks.request(name, { ...PLAIN, ...wish }, 3000, (message) => {
      if ('failure' in message)
        log.push(`${message.type} ${message.failure.code}: ${message.failure.reason}`);
      else log.push('token' in message ? `granted ${message.token}` : message.type);
    });
    return { log, release: () => release(() => log.push('released')) };
  }

  /** Applies a command of this node. `bySnapshot`: the node learns of it only afterwards. */
  apply(at: number, bySnapshot = false): void {
    const { instruction, sequence = 0 } = this.sent[at] ?? {};
    const revision = (this.values.revision += 1);
    if (!bySnapshot) this.locks.beforeCommand(sequence, revision);
    let ids: number[] = [];
    if (instruction?.op === 'LOCK')
      ids = this.values.locks.request(instruction.key, { ...instruction, owner: OWN }, revision);
    if (instruction?.op === 'UNLOCK')
      ids = this.values.locks.release(instruction.key, instruction.id, revision);
    if (bySnapshot) this.locks.onLock(null, []);
    else this.locks.onLock(instruction?.key ?? null, ids);
    this.clock.settle();
  }

  answer(at: number, index: number, result: MachineResult = { applied: true }, revision?: number): void {
    this.sent[at]?.onResult({
      outcome: 'ok',
      index,
      term: 1,
      value: encodeResult(result),
      ...(revision && { revision }),
    });
  }

  other(wish: Partial<RequestOptions> = {}): void {
    const revision = (this.values.revision += 1);
    this.locks.onLock('job', this.values.locks.request('job', { ...PLAIN, ...wish, owner: OTHER }, revision));
    this.clock.settle();
  }

  get unlocked(): number[] {
    return this.sent.flatMap(({ instruction }) => (instruction?.op === 'UNLOCK' ? [instruction.id] : []));
  }
}

describe('a lock request in the node', () => {
  it('has no deadline unless it uses ifAvailable, and each attempt times out with the lease', () => {
    const rig = new Rig();
    expect(rig.locks.isUsed).toBe(false);
    rig.request();
    rig.request({ ifAvailable: true });
    expect(rig.writes).toMatchObject(
      [Infinity, { at: rig.clock.now() + 3000 }].map((deadline) => ({ deadline, needsOwner: true })),
    );
    expect([rig.sent.map(({ timeoutMs }) => timeoutMs), rig.locks.isUsed]).toEqual([[10_000, 3000], true]);
  });

  it('is granted once, when the node applies its entry, even if the response arrives first', () => {
    for (const isResponseFirst of [true, false]) {
      const rig = new Rig();
      const { log } = rig.request();
      if (isResponseFirst) rig.answer(0, 11);
      expect(log).toEqual([]);
      rig.apply(0);
      if (!isResponseFirst) rig.answer(0, 11);
      rig.other();
      expect([log, rig.unlocked]).toEqual([['granted 11'], []]);
    }
  });

  it.each(['shared', 'exclusive'] as const)('costs the same beside any number of %s requests', (mode) => {
    const readsWith = (requests: number): number[] => {
      const rig = new Rig();
      const first = rig.request({ mode });
      rig.apply(0);
      for (let at = 1; at < requests; at += 1) {
        rig.request({ mode });
        rig.apply(at);
      }
      const reads = [vi.spyOn(rig.values.locks, 'queueOf'), vi.spyOn(rig.values.locks, 'find')];
      rig.request({ mode });
      rig.apply(requests);
      first.release();
      rig.apply(requests + 1);
      return reads.map(({ mock }) => mock.calls.length);
    };
    expect(readsWith(20)).toEqual([0, readsWith(2)[1]]);
  });

  it('is found in a snapshot by the revision of its first attempt', () => {
    const rig = new Rig();
    const { log } = rig.request();
    rig.apply(0, true);
    rig.answer(0, 15, { applied: true }, 11);
    expect([log, rig.unlocked]).toEqual([['granted 11'], []]);
  });

  it('keeps its queue position if its response is lost after its entry was applied', () => {
    const rig = new Rig();
    rig.other();
    const { log } = rig.request();
    rig.apply(0);
    rig.sent[0]?.onResult(failure('timed-out'));
    expect([log, rig.unlocked]).toEqual([['queued'], []]);
  });

  it('with ifAvailable is reported as unavailable only after a successful response', () => {
    const rig = new Rig();
    rig.other();
    const { log } = rig.request({ ifAvailable: true });
    rig.apply(0);
    expect(log).toEqual([]);
    rig.answer(0, 12);
    expect([log, rig.locks.isUsed]).toEqual([['unavailable'], false]);
  });

  it.each<[CommandResult | MachineResult, string]>([
    [failure('timed-out'), 'interrupted timed-out: the reason'],
    [failure('session-expired'), 'interrupted session-expired: the reason'],
    [failure('too-large'), 'failed too-large: the reason'],
    [{ applied: false, malformed: 'no such mode' }, 'failed invalid: no such mode'],
    [rejectedFor('session'), 'interrupted session-expired: This tab has lost the lock'],
    [rejectedFor('room'), 'failed overloaded: Too many tabs'],
  ])('ends with the response %j', (result, expected) => {
    const rig = new Rig();
    const { log } = rig.request();
    if ('outcome' in result) rig.sent[0]?.onResult(result);
    else rig.answer(0, 11, result);
    expect([log, rig.locks.isUsed]).toEqual([[expect.stringContaining(expected)], false]);
  });

  it('fails when it cannot be sent in time, or when the session rejects it immediately', () => {
    const rig = new Rig();
    const sent = rig.request();
    rig.isOverloaded = true;
    const rejected = rig.request();
    rig.apply(0);
    rig.hasLeader = false;
    const late = rig.request({ ifAvailable: true });
    rig.clock.advance(3000);
    const firstWords = [sent, rejected, late].map(({ log }) => log.map((line) => line.split(':')[0]));
    expect(firstWords).toEqual([['granted 11'], ['failed overloaded'], ['failed no-leader']]);
  });

  it.each([
    [false, {}, 'Somebody else'],
    [false, { ifAvailable: true }, 'Somebody else'],
    [true, {}, 'disconnected for too long'],
  ])('is lost when its entry no longer exists (lease expired: %s, %j)', (isLeaseExpired, wish, reason) => {
    const rig = new Rig();
    const { log } = rig.request(wish);
    const elsewhere = rig.request({}, 'other');
    rig.apply(0);
    rig.apply(1);
    rig.isLeaseExpired = isLeaseExpired;
    rig.other({ steal: true });
    expect(log).toEqual(['granted 11', expect.stringMatching(`^lost session-expired: .*${reason}`)]);
    expect(elsewhere.log).toEqual(['granted 12']);
  });

  it('is lost or interrupted when the lease ends, and receives no later events', () => {
    const rig = new Rig();
    const all = [rig.request(), rig.request(), rig.request()];
    rig.apply(0);
    rig.apply(1);
    rig.locks.onLeaseEnd(OWN);
    rig.sent[2]?.onResult(failure('timed-out'));
    const types = all.map(({ log }) => log.map((line) => line.split(' ')[0]).join());
    expect(types).toEqual(['granted,lost', 'queued,interrupted', 'interrupted']);
  });

  it.each([false, true])(
    'whose lease has ended is released, unless it was already granted (by snapshot: %s)',
    (bySnapshot) => {
      const rig = new Rig();
      rig.request();
      rig.request();
      rig.apply(0);
      rig.locks.onLeaseEnd(OWN);
      rig.lease.id = OWN + 100;
      rig.apply(1, bySnapshot);
      expect(rig.unlocked).toEqual([12]);
    },
  );

  it('that was waiting when its lease ended is released at the lock’s next change', () => {
    const rig = new Rig();
    rig.other();
    rig.request();
    rig.apply(0);
    rig.locks.onLeaseEnd(OWN);
    rig.other();
    expect(rig.unlocked).toEqual([12]);
  });

  it('that waits is granted by a snapshot in which the holder has left', () => {
    const rig = new Rig();
    rig.other();
    const { log } = rig.request();
    rig.apply(0);
    rig.values.locks.release('job', 11, (rig.values.revision += 1));
    rig.locks.onLock(null, []);
    expect(log).toEqual(['queued', 'granted 13']);
  });
});

describe('a lock release', () => {
  it('is repeated every second until the request has left the queue', () => {
    const rig = new Rig();
    const { log, release } = rig.request();
    rig.apply(0);
    rig.other();
    release();
    rig.other();
    expect([rig.sent[1]?.timeoutMs, rig.unlocked, rig.locks.isUsed]).toEqual([5000, [11], false]);
    rig.sent[1]?.onResult(failure('timed-out'));
    rig.clock.advance(999);
    expect([log, rig.unlocked]).toEqual([['granted 11', 'released'], [11]]);
    rig.clock.advance(1);
    expect(rig.unlocked).toEqual([11, 11]);
    rig.apply(2);
    rig.answer(2, 14);
    rig.clock.advance(5000);
    expect([rig.unlocked, rig.clock.pendingTimers]).toEqual([[11, 11], 0]);
  });

  it('waits for an in-flight request’s entry, but not for a request that has ended', () => {
    const rig = new Rig();
    const accepted = rig.request();
    const rejected = rig.request({}, 'other');
    accepted.release();
    rejected.release();
    rig.clock.advance(4000);
    expect([accepted.log, rig.unlocked]).toEqual([[], []]);
    rig.answer(0, 11);
    expect(rig.unlocked).toEqual([11]);
    rig.sent[1]?.onResult(failure('too-large'));
    expect([rejected.log.at(-1), rig.unlocked]).toEqual(['released', [11]]);
  });

  it('drops a request that is still unsent after its timeout', () => {
    const rig = new Rig();
    rig.hasLeader = false;
    const first = rig.request();
    const second = rig.request();
    second.release();
    rig.clock.advance(2999);
    expect(second.log).toEqual([]);
    rig.clock.advance(1);
    rig.hasLeader = true;
    rig.queue.resume();
    expect([first.log, second.log, rig.sent.length]).toEqual([[], ['released'], 1]);
  });

  it.each([false, true])(
    'is sent for an entry that is applied after its request timed out (by snapshot: %s)',
    (bySnapshot) => {
      const rig = new Rig();
      rig.other();
      rig.request();
      rig.request({}, 'other');
      rig.sent[0]?.onResult(failure('timed-out'));
      rig.apply(0, bySnapshot);
      expect(rig.unlocked).toEqual([12]);
    },
  );

  it('for a late entry waits until the responses identify which entries are still needed', () => {
    const rig = new Rig();
    rig.request();
    rig.request();
    rig.sent[0]?.onResult(failure('timed-out'));
    rig.apply(0, true);
    rig.apply(1, true);
    expect(rig.unlocked).toEqual([]);
    rig.answer(1, 12);
    expect(rig.unlocked).toEqual([11]);
  });
});
