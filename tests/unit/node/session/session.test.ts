import { describe, expect, it } from 'vitest';
import type { Timeout } from '../../../../src/shared/base/deadline.ts';
import type { Operation, OperationResult } from '../../../../src/core/raft/message.ts';
import {
  decodeEnvelope,
  encodeReply,
  type Envelope,
  type Reply,
} from '../../../../src/core/session/envelope.ts';
import { NodeSession, SESSION_LIMITS, type Request } from '../../../../src/node/session/session.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

interface Asked {
  readonly envelope: Envelope;
  readonly timeoutMs: Timeout;
  readonly answer: (result: OperationResult) => void;
}

/** A session whose driver is the test. */
function rig(): {
  session: NodeSession;
  clock: ManualClock;
  asked: Asked[];
  put: (timeoutMs?: number) => OperationResult[];
} {
  const clock = new ManualClock();
  const asked: Asked[] = [];
  const request: Request = (operation: Operation, timeoutMs, answer) => {
    if (operation.kind !== 'command' || !operation.repeatable)
      throw new Error('expected a repeatable command');
    asked.push({ envelope: decodeEnvelope(operation.command), timeoutMs, answer });
  };
  const session = new NodeSession({
    limits: SESSION_LIMITS,
    clock,
    request,
    maxPending: 100,
    takesBatches: () => false,
  });
  const put = (timeoutMs = 1000): OperationResult[] => {
    const results: OperationResult[] = [];
    session.command(Uint8Array.of(7), timeoutMs, (result) => results.push(result));
    return results;
  };
  return { session, clock, asked, put };
}

const ok = (reply: Reply): OperationResult => ({
  outcome: 'ok',
  index: 9,
  term: 2,
  value: encodeReply(reply),
});
const done = ok({ kind: 'done', value: Uint8Array.of(1) });
const kinds = (asked: readonly Asked[]): string[] => asked.map(({ envelope }) => envelope.kind);

describe('a node’s session', () => {
  it('opens once, and numbers the commands that waited for it', () => {
    const { asked, put } = rig();
    const first = put();
    const second = put();
    expect(kinds(asked)).toEqual(['open']);
    asked[0]?.answer(ok({ kind: 'opened', session: 4 }));
    expect(asked.slice(1).map(({ envelope }) => envelope)).toMatchObject([
      { kind: 'session', session: 4, sequence: 1, lowestPending: 1 },
      { kind: 'ordered', session: 4, sequence: 2, lowestPending: 1, after: 1 },
    ]);
    asked[2]?.answer(done);
    asked[1]?.answer(done);
    expect([first, second]).toMatchObject([
      [{ outcome: 'ok', value: Uint8Array.of(1) }],
      [{ outcome: 'ok' }],
    ]);
    put();
    expect(asked.at(-1)?.envelope).toMatchObject({ sequence: 3, lowestPending: 3 });
  });

  it('can open in advance', () => {
    const { session, asked, put } = rig();
    session.prepare(5000);
    session.prepare(5000);
    put();
    expect(kinds(asked)).toEqual(['open']);
  });

  it('fails a command with no-leader at its deadline if the session has not opened by then', () => {
    const { session, clock, asked, put } = rig();
    session.prepare(60_000);
    const results = put(1000);
    clock.advance(999);
    expect(results).toEqual([]);
    clock.advance(1);
    expect(results).toMatchObject([{ outcome: 'failed', code: 'no-leader' }]);
    asked[0]?.answer(ok({ kind: 'opened', session: 4 }));
    clock.advance(5000);
    expect(results).toHaveLength(1);
    expect(kinds(asked)).toEqual(['open']);
  });

  it('retries opening for commands that have not timed out, and fails them if it is rejected', () => {
    const { clock, asked, put } = rig();
    const short = put(100);
    const long = put(5000);
    clock.advance(100);
    asked[0]?.answer({ outcome: 'unknown', code: 'timed-out', reason: 'nothing came' });
    expect(short).toMatchObject([{ outcome: 'failed', code: 'no-leader' }]);
    expect(kinds(asked)).toEqual(['open', 'open']);
    asked[1]?.answer({ outcome: 'failed', code: 'not-a-member', reason: 'removed' });
    expect(long).toMatchObject([{ outcome: 'failed', code: 'not-a-member' }]);
    expect(kinds(asked)).toEqual(['open', 'open']);
  });

  it('does not retry at once if the leader refuses to open it, and reports the command as failed', () => {
    const { asked, put } = rig();
    const results = put(5000);
    asked[0]?.answer({ outcome: 'unknown', code: 'overloaded', reason: 'too much' });
    expect(results).toEqual([{ outcome: 'failed', code: 'overloaded', reason: 'too much' }]);
    expect(kinds(asked)).toEqual(['open']);
  });

  it('reports a command as unknown after session expiry, and reopens for the next command', () => {
    const { asked, put } = rig();
    const results = put();
    asked[0]?.answer(ok({ kind: 'opened', session: 4 }));
    asked[1]?.answer(ok({ kind: 'expired' }));
    expect(results).toMatchObject([{ outcome: 'unknown', code: 'session-expired' }]);
    put();
    expect(kinds(asked)).toEqual(['open', 'session', 'open']);
  });

  it('sends a command in the next session if the expired one has never sent it', () => {
    const { session, asked } = rig();
    const sent: OperationResult[] = [];
    const held: OperationResult[] = [];
    // This command fills the window, so the next one waits.
    session.command(new Uint8Array(2 * 1024 * 1024), 1000, (result) => sent.push(result));
    session.command(Uint8Array.of(7), 1000, (result) => held.push(result));
    asked[0]?.answer(ok({ kind: 'opened', session: 4 }));
    asked[1]?.answer(ok({ kind: 'expired' }));
    expect([sent, held]).toMatchObject([[{ outcome: 'unknown', code: 'session-expired' }], []]);
    asked[2]?.answer(ok({ kind: 'opened', session: 8 }));
    expect(asked[3]?.envelope).toMatchObject({ session: 8, command: Uint8Array.of(7) });
    asked[3]?.answer(done);
    expect(held).toMatchObject([{ outcome: 'ok' }]);
  });

  it('is probed after a long idle time, and replaced before the next command if it has expired', () => {
    const { clock, asked, put } = rig();
    put();
    asked[0]?.answer(ok({ kind: 'opened', session: 4 }));
    asked[1]?.answer(done);
    clock.advance(3_600_000);
    const results = put();
    expect(asked.slice(2)).toMatchObject([{ envelope: { session: 4, command: Uint8Array.of(0) } }]);
    asked[2]?.answer(ok({ kind: 'expired' }));
    asked[3]?.answer(ok({ kind: 'opened', session: 8 }));
    expect(asked[4]?.envelope).toMatchObject({ session: 8, command: Uint8Array.of(7) });
    asked[4]?.answer(done);
    expect(results).toMatchObject([{ outcome: 'ok' }]);
  });

  it('passes on the driver’s answer to a command', () => {
    const { asked, put } = rig();
    const results = put();
    asked[0]?.answer(ok({ kind: 'opened', session: 4 }));
    asked[1]?.answer({ outcome: 'unknown', code: 'timed-out', reason: 'nothing came' });
    expect(results).toEqual([{ outcome: 'unknown', code: 'timed-out', reason: 'nothing came' }]);
  });
});
