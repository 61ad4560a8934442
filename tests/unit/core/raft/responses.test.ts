import { describe, expect, it } from 'vitest';
import { firstConfiguration } from '../../../../src/core/raft/configuration.ts';
import type { Input } from '../../../../src/core/raft/interface.ts';
import type { LogEntry } from '../../../../src/core/raft/log-entry.ts';
import type { Operation } from '../../../../src/core/raft/message.ts';
import { step } from '../../../../src/core/raft/raft.ts';
import { createRaft } from '../../../../src/core/raft/state.ts';
import { id, nameOf, options } from '../../../support/core-cluster.ts';

const COMMAND: Operation = { kind: 'command', command: new Uint8Array(1), repeatable: true };

it.each([
  ['commits the entry that matches its index and term', COMMAND, { index: 2, term: 2 }, 2],
  ['does not commit an entry with the same index but a different term', COMMAND, { index: 2, term: 3 }, 0],
  ['does not commit an entry that the follower lacks', COMMAND, { index: 4, term: 2 }, 0],
  ['to a leadership transfer commits nothing', { kind: 'transfer', to: id('B') }, { index: 2, term: 2 }, 0],
] as const)('a response %s', (_, operation, named, commitIndex) => {
  const configuration = firstConfiguration(id('A'), ['A']);
  const entries: LogEntry[] = [
    { index: 1, term: 1, payload: { kind: 'configuration', configuration } },
    ...[2, 3].map((index): LogEntry => ({ index, term: 2, payload: { kind: 'noop' } })),
  ];
  const raft = createRaft(options('B'), {
    hardState: null,
    snapshot: null,
    entries,
  });
  const envelope = { from: id('A'), to: id('B'), term: 3 };
  step(raft, [
    { type: 'message', message: { type: 'heartbeat', ...envelope, commitIndex: 0, readRound: 0 } },
    { type: 'request', request: 1, operation },
  ]);
  const result = { outcome: 'ok', ...named, value: new Uint8Array() } as const;
  step(raft, [
    { type: 'message', message: { type: 'forwardResponse', ...envelope, request: 1, attempt: 1, result } },
  ]);
  expect([raft.requests.size, raft.commitIndex]).toEqual([0, commitIndex]);
});

it.each([
  ['a command', COMMAND, 'A', ['forwardRequest']],
  ['a read', { kind: 'read' }, 'A', ['readIndexRequest']],
  ['no command that could take effect twice', { ...COMMAND, repeatable: false }, 'A', []],
  ['no command if the link is not to the leader', COMMAND, 'C', []],
  ['no read if the link is not to the leader', { kind: 'read' }, 'C', []],
] as const)('when a link opens, a follower resends %s', (_, operation, linked, repeated) => {
  const configuration = firstConfiguration(id('A'), ['A']);
  const raft = createRaft(options('B'), {
    hardState: null,
    snapshot: null,
    entries: [{ index: 1, term: 1, payload: { kind: 'configuration', configuration } }],
  });
  const envelope = { from: id('A'), to: id('B'), term: 1 };
  step(raft, [
    { type: 'message', message: { type: 'heartbeat', ...envelope, commitIndex: 0, readRound: 0 } },
    { type: 'request', request: 1, operation },
  ]);
  const sentOnLink = () =>
    step(raft, [{ type: 'links', linked: [id(linked)] }])
      .flatMap((effect) => (effect.type === 'send' ? [effect.message] : []))
      .filter((message) => 'batch' in message || ('request' in message && message.request === 1))
      .map(({ type }) => type);
  expect(sentOnLink()).toEqual(repeated);
  expect(sentOnLink()).toEqual([]);
});

describe('a joining node sends a command right after its join request', () => {
  function newcomer(request: Partial<Extract<Input, { type: 'request' }>> = {}) {
    const stored = { hardState: null, snapshot: null, entries: [] };
    const raft = createRaft(options('B'), stored);
    const sent = (...inputs: Input[]) =>
      step(raft, inputs).flatMap((effect) =>
        effect.type === 'send' && effect.message.type.endsWith('Request')
          ? [`${effect.message.type} to ${nameOf(effect.message.to)}`]
          : [],
      );
    sent({ type: 'request', request: 1, operation: COMMAND, ...request });
    return { raft, sent, first: sent({ type: 'links', linked: [id('A')] }) };
  }
  const heartbeatOf = (name: string): Input => ({
    type: 'message',
    message: { type: 'heartbeat', from: id(name), to: id('B'), term: 1, commitIndex: 0, readRound: 0 },
  });

  it('on its first link only', () => {
    const { first, sent } = newcomer();
    expect(first).toEqual(['joinRequest to A', 'forwardRequest to A']);
    expect(sent({ type: 'links', linked: [id('A'), id('C')] })).toEqual(['joinRequest to C']);
    expect(sent(heartbeatOf('A'))).toEqual([]);
  });

  it('and resends it immediately if another server is the leader', () => {
    expect(newcomer().sent(heartbeatOf('C'))).toEqual(['forwardRequest to C']);
  });

  it.each(['no-leader', 'not-a-member'] as const)(
    'and keeps it for a retry after the response %s',
    (code) => {
      const { raft, sent } = newcomer();
      const result = { outcome: 'failed', code, reason: '' } as const;
      const envelope = { from: id('A'), to: id('B'), term: 1 };
      sent({
        type: 'message',
        message: { type: 'forwardResponse', ...envelope, request: 1, attempt: 1, result },
      });
      expect([raft.requests.size, sent(heartbeatOf('A'))]).toEqual([1, ['forwardRequest to A']]);
    },
  );

  it.each([{ operation: { ...COMMAND, repeatable: false } }, { reportsLoss: true }] as const)(
    'unless it has %j',
    (request) => expect(newcomer(request).first).toEqual(['joinRequest to A']),
  );
});
