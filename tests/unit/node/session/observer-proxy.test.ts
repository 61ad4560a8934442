import { beforeEach, describe, expect, it } from 'vitest';
import type { Timeout } from '../../../../src/shared/base/deadline.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import type {
  LeaderOperation,
  Operation,
  OperationResult,
  RaftMessage,
} from '../../../../src/core/raft/message.ts';
import { timeoutsFor } from '../../../../src/core/raft/pace.ts';
import { RULES } from '../../../../src/core/raft/rules.ts';
import { createRaft, type Raft } from '../../../../src/core/raft/state.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { whyUnreadable } from '../../../../src/core/session/proposal.ts';
import { ObserverProxy } from '../../../../src/node/session/observer-proxy.ts';
import { bytes, id, options } from '../../../support/core-cluster.ts';

const OK: OperationResult = { outcome: 'ok', index: 7, term: 2, value: bytes(1) };
const COMMAND: LeaderOperation = {
  kind: 'command',
  command: encodeEnvelope({ kind: 'plain', command: encodeTransaction([]) }),
  repeatable: true,
};
const REMOVAL: LeaderOperation = { kind: 'change', changes: [{ kind: 'remove', id: id('C') }] };

let asked: {
  readonly operation: Operation;
  readonly timeoutMs: Timeout;
  readonly answer: (result: OperationResult) => void;
}[];
let sent: RaftMessage[];
let raft: Raft;
let proxy: ObserverProxy;

/** B supplies the observer X. */
beforeEach(() => {
  asked = [];
  sent = [];
  const stored = { hardState: { term: 2, votedFor: null, commitIndex: 0 }, snapshot: null, entries: [] };
  raft = createRaft(options('B'), stored, { ...RULES, whyUnreadable });
  const times = { heardAtTick: 0, retryAtTick: 0, suppliedAtTick: 0, proposedAtTick: 0 };
  raft.observers.children.set(id('X'), {
    index: 0,
    isWaiting: true,
    isAsking: false,
    ...times,
    transfer: null,
  });
  proxy = new ObserverProxy(
    raft,
    (operation, timeoutMs, answer) => asked.push({ operation, timeoutMs, answer }),
    (message) => sent.push(message),
  );
});

const envelope = { from: id('X'), to: id('B'), term: 2 };
const forward = (operation: LeaderOperation, attempt = 1, request = 9): boolean =>
  proxy.receive({ type: 'forwardRequest', ...envelope, request, attempt, operation });

describe('a node that proxies for an observer', () => {
  it('allows a large command enough time on a slow connection', () => {
    const command = encodeEnvelope({
      kind: 'plain',
      command: encodeTransaction([{ op: 'SET', key: 'k', val: 'x'.repeat(64_000) }]),
    });
    forward({ ...COMMAND, command });
    expect(asked[0]?.timeoutMs).toBeGreaterThanOrEqual(5000);
  });

  it('submits a retried command once, and responds to the latest attempt', () => {
    expect(forward(COMMAND)).toBe(true);
    forward(COMMAND, 2);
    expect(asked).toHaveLength(1);
    asked[0]?.answer(OK);
    expect(sent).toEqual([
      { type: 'forwardResponse', from: id('B'), to: id('X'), term: 2, request: 9, attempt: 2, result: OK },
    ]);
  });

  it('uses request timeouts longer than two round trips on a slow network', () => {
    raft.election.timeoutRange = timeoutsFor(raft.options, 6000);
    forward(COMMAND);
    proxy.receive({ type: 'readIndexRequest', ...envelope, batch: 1 });
    expect(asked.map(({ timeoutMs }) => Number(timeoutMs) > 12_000)).toEqual([true, true]);
  });

  it('makes a change once, even if the message is duplicated', () => {
    forward(REMOVAL);
    asked[0]?.answer(OK);
    forward(REMOVAL);
    expect(asked).toHaveLength(1);
    forward(REMOVAL, 1, 10);
    expect(asked).toHaveLength(2);
  });

  it('confirms each read index request with the leader', () => {
    for (const batch of [3, 4]) proxy.receive({ type: 'readIndexRequest', ...envelope, batch });
    expect(asked.map(({ operation }) => operation.kind)).toEqual(['read', 'read']);
    asked[1]?.answer(OK);
    expect(sent).toMatchObject([{ type: 'readIndexResponse', batch: 4, readIndex: 7 }]);
  });

  it('does not respond to a request that it could not complete, so that the observer retries', () => {
    forward(COMMAND);
    asked[0]?.answer({ outcome: 'unknown', code: 'timed-out', reason: '' });
    expect(sent).toEqual([]);
    forward(COMMAND, 2);
    expect(asked).toHaveLength(2);
  });

  it('rejects an undecodable command', () => {
    forward({ kind: 'command', command: bytes(99, 99), repeatable: true });
    expect(asked).toEqual([]);
    expect(sent).toMatchObject([{ type: 'forwardResponse', result: { outcome: 'unknown' } }]);
  });

  it('leaves members’ messages to the Raft core', () => {
    const question = { type: 'readIndexRequest', from: id('A'), to: id('B'), term: 2, batch: 1 } as const;
    expect(proxy.receive(question)).toBe(false);
    expect(asked).toEqual([]);
  });
});
