import { describe, expect, it } from 'vitest';
import { afterTimeout, type Timeout } from '../../../../src/shared/base/deadline.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import type { Operation, OperationResult } from '../../../../src/core/raft/message.ts';
import {
  decodeEnvelope,
  decodeReply,
  encodeEnvelope,
  encodeReply,
  type Envelope,
  type Reply,
} from '../../../../src/core/session/envelope.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { Lease, LEASE_TTL_MS, type LeaseTerm } from '../../../../src/node/session/lease.ts';
import type { SessionResult } from '../../../../src/shared/base/results.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const ok = (reply: Reply): OperationResult => ({
  outcome: 'ok',
  index: 9,
  term: 2,
  value: encodeReply(reply),
});
const opened = ok({ kind: 'opened', session: 4 });
const done = ok({ kind: 'done', value: Uint8Array.of(1) });
const timedOut = { outcome: 'unknown', code: 'timed-out', reason: '' } as const;

/** A lease whose cluster is the test. */
class Rig {
  readonly clock = Object.assign(new ManualClock(), {
    deviceNow: (): number => this.startDate + this.clock.now() - this.start,
  });
  startDate = 1e6;
  readonly start: number = this.clock.now();
  readonly requests: { at: number; operation: Operation; timeoutMs: Timeout }[] = [];
  readonly answers: ((result: OperationResult) => void)[] = [];
  readonly ended: number[] = [];
  isUsed = true;
  readonly lease = new Lease(
    this.clock,
    (operation, timeoutMs, onResult) => {
      this.requests.push({ at: this.clock.now() - this.start, operation, timeoutMs });
      let isAnswered = false;
      const respond = (result: OperationResult): void => {
        if (!isAnswered) onResult(result);
        isAnswered = true;
      };
      this.answers.push(respond);
      afterTimeout(this.clock, timeoutMs, () => respond(timedOut));
    },
    {
      isUsed: () => this.isUsed,
      onEnd: (id) => this.ended.push(id),
      roundTripMs: () => 0,
      provenRoundTripMs: () => 0,
    },
  );

  open(timeoutMs = 1000): SessionResult[] {
    const results: SessionResult[] = [];
    this.lease.open(timeoutMs, (result) => results.push(result));
    return results;
  }

  answer(result: OperationResult): void {
    this.answers.at(-1)?.(result);
  }
}

describe('the session that owns a tab’s keys and locks', () => {
  it.each([1001, -1001])(
    'reports no lease period if the system clock shifts by %i ms before the response',
    (byMs) => {
      const rig = new Rig();
      const terms: LeaseTerm[] = [];
      rig.lease.onTerm = (term) => terms.push(term);
      rig.open();
      rig.startDate += byMs;
      rig.answer(opened);
      expect(terms).toEqual([]);
      rig.clock.advance(LEASE_TTL_MS / 4);
      rig.answer(done);
      expect(terms).toHaveLength(1);
    },
  );

  it.each([
    [1000, 2500],
    [4000, 4100],
  ])('is not renewed while quiescent for %i ms, and is next renewed at %i ms', (restMs, renewedAt) => {
    const rig = new Rig();
    rig.open();
    rig.answer(opened);
    rig.lease.quiesce();
    rig.clock.advance(restMs);
    rig.lease.wake();
    rig.clock.advance(2500);
    expect(rig.requests.map(({ at }) => at)).toEqual([0, renewedAt]);
  });

  it('is renewed for as long as it owns something', () => {
    const rig = new Rig();
    const results = rig.open();
    rig.answer(opened);
    expect(results).toEqual([{ outcome: 'ok', session: 4 }]);
    for (let renewals = 0; renewals < 20; renewals += 1) {
      rig.clock.advance(LEASE_TTL_MS / 4);
      expect(rig.answers).toHaveLength(renewals + 2);
      rig.answer(done);
    }
    rig.isUsed = false;
    rig.clock.advance(LEASE_TTL_MS / 4);
    expect(rig.ended).toEqual([4]);
  });

  it('expires locally before the cluster expires it, timed from the last renewal request', () => {
    const rig = new Rig();
    rig.open();
    rig.answer(opened);
    rig.clock.advance(LEASE_TTL_MS / 4);
    // The response takes long. The cluster may have counted from the question on.
    rig.clock.advance(2000);
    rig.answer(done);
    rig.clock.advance(LEASE_TTL_MS - 2000 - 600);
    expect(rig.ended).toEqual([]);
    rig.clock.advance(200);
    expect(rig.ended).toEqual([4]);
    expect(rig.lease.id).toBeNull();
  });

  it('is requested again while any caller’s timeout has not expired', () => {
    const rig = new Rig();
    const short = rig.open(1000);
    const long = rig.open(20_000);
    rig.clock.advance(2500);
    expect(short).toMatchObject([{ outcome: 'failed', code: 'no-leader' }]);
    rig.answer(opened);
    expect(long).toEqual([{ outcome: 'ok', session: 4 }]);
    expect(short).toHaveLength(1);
  });
});

describe('a lease', () => {
  const envelopes = ({ requests }: Rig) =>
    requests.map(({ operation }) => operation.kind === 'command' && decodeEnvelope(operation.command));

  it('times its expiry and next renewal from the request, and retries a failed renewal after 500 ms', () => {
    const rig = new Rig();
    const terms: LeaseTerm[] = [];
    rig.lease.onTerm = (term) => terms.push(term);
    rig.open();
    for (const [afterMs, result] of [
      [100, opened],
      [2600, timedOut],
      [700, done],
    ] as const) {
      rig.clock.advance(afterMs);
      rig.answer(result);
    }
    rig.clock.advance(2500);
    expect(rig.requests.map(({ at, timeoutMs }) => [at, timeoutMs])).toEqual([
      [0, 2500],
      [2500, 7000],
      [3200, 6300],
      [5700, 7000],
    ]);
    expect(terms).toEqual([
      { leftMs: 9400, endsAt: 1_009_500 },
      { leftMs: 9300, endsAt: 1_012_700 },
    ]);
    for (const { operation } of rig.requests) expect(operation).toMatchObject({ repeatable: true });
    expect(envelopes(rig)).toMatchObject([
      { kind: 'open', ttlMs: 10_000 },
      ...[1, 2, 3].map((sequence) => ({ session: 4, sequence, lowestPending: sequence })),
    ]);
  });

  it('ends exactly at its expiry time, even between two retries', () => {
    const rig = new Rig();
    rig.open();
    rig.answer(opened);
    rig.clock.advance(9300);
    rig.answer(timedOut);
    rig.clock.advance(199);
    expect(rig.ended).toEqual([]);
    rig.clock.advance(1);
    expect([rig.ended, rig.lease.id, rig.requests.length]).toEqual([[4], null, 2]);
  });

  it('opens one session for all callers, and answers each of them once', () => {
    const rig = new Rig();
    const callers = [rig.open(), rig.open()];
    rig.answer(opened);
    expect(rig.clock.pendingTimers).toBe(2); // the request's deadline and the renewal
    callers.push(rig.open());
    rig.clock.advance(2000);
    expect(callers).toEqual(Array(3).fill([{ outcome: 'ok', session: 4 }]));
    expect(rig.requests).toHaveLength(1);
  });

  it('is kept while unused for the longest caller timeout plus ten seconds', () => {
    const rig = new Rig();
    rig.isUsed = false;
    rig.open(5000);
    rig.answer(opened);
    rig.open(1);
    for (let renewals = 0; renewals < 6; renewals += 1) {
      rig.clock.advance(2500);
      rig.answer(done);
    }
    expect(rig.ended).toEqual([]);
    rig.clock.advance(2500);
    expect(rig.ended).toEqual([4]);
  });

  it.each<[OperationResult, string, string]>([
    [{ outcome: 'unknown', code: 'not-running', reason: 'it has stopped' }, 'not-running', 'it has stopped'],
    [ok({ kind: 'malformed', reason: 'too many sessions' }), 'overloaded', 'too many sessions'],
    [done, 'overloaded', 'no session was opened'],
  ])('fails immediately on a non-retryable result: %j', (result, code, reason) => {
    const rig = new Rig();
    const results = rig.open();
    rig.answer(result);
    expect(results).toEqual([{ outcome: 'failed', code, reason: expect.stringContaining(reason) as string }]);
    expect([rig.requests.length, rig.lease.id]).toEqual([1, null]);
  });

  it('opens another session if the first response arrives after a freeze', () => {
    const rig = new Rig();
    const results = rig.open(60_000);
    rig.clock.skip(9500);
    rig.answer(opened);
    expect([results, rig.ended, rig.requests.length]).toEqual([[], [4], 2]);
  });

  it.each(['the log', 'a reply'])(
    'ends when %s shows that the session has expired, and the next one starts fresh',
    (by) => {
      const rig = new Rig();
      rig.lease.onExpired();
      rig.open();
      rig.answer(opened);
      rig.clock.advance(2500);
      if (by === 'the log') rig.lease.onExpired();
      else rig.answer(ok({ kind: 'expired' }));
      expect([rig.ended, rig.lease.id]).toEqual([[4], null]);
      const late = rig.answers.at(-1);
      const results = rig.open();
      rig.answer(ok({ kind: 'opened', session: 5 }));
      late?.(done);
      rig.clock.advance(2500);
      expect(results).toEqual([{ outcome: 'ok', session: 5 }]);
      expect(envelopes(rig).slice(3)).toMatchObject([{ session: 5 }]);
    },
  );

  it('is not renewed after close', () => {
    const rig = new Rig();
    rig.open();
    rig.answer(opened);
    rig.lease.close();
    rig.clock.advance(20_000);
    expect([rig.requests.length, rig.lease.id, rig.ended]).toEqual([1, null, []]);
  });
});

it('a session that owns keys or locks is not evicted for a new session', () => {
  const machine = new SessionMachine(new KeyValueMachine());
  machine.upgrade(CLUSTER_VERSION, 1);
  let index = 1;
  const apply = (envelope: Envelope): Reply => {
    index += 1;
    return decodeReply(machine.apply(encodeEnvelope(envelope), index, 0));
  };
  const owner = 2;
  expect(apply({ kind: 'open', ttlMs: 1000 })).toEqual({ kind: 'opened', session: owner });
  const command = encodeTransaction([{ op: 'OWN', key: 'online', val: 'yes', owner }]);
  apply({ kind: 'plain', command });
  for (let count = 0; count < 5000; count += 1) apply({ kind: 'open', ttlMs: 1000 });
  expect(machine.sessionCount).toBe(4096);
  expect(apply({ kind: 'session', session: owner, sequence: 1, lowestPending: 1, command }).kind).toBe(
    'done',
  );
});
