import { describe, expect, it, vi } from 'vitest';
import type { RegisterResult } from '../../../../src/core/abd/interface.ts';
import { CLUSTER_VERSION, FIRST_CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { rangeOfPrefix } from '../../../../src/core/kv/range.ts';
import { encodeResult, type MachineResult } from '../../../../src/core/kv/transaction.ts';
import type { QueuedCall } from '../../../../src/node/calls/call-queue.ts';
import type { OnRead } from '../../../../src/node/calls/ordered-reads.ts';
import type { CallOf } from '../../../../src/node/contract/contract.ts';
import type { Fallback } from '../../../../src/node/operations/local-reads.ts';
import { NodeOperations, type NodeOperationDeps } from '../../../../src/node/operations/node-operations.ts';
import type { Follow, PageWrite } from '../../../../src/node/operations/page-write.ts';
import type { CommandResult } from '../../../../src/node/session/command-queue.ts';
import type { WriteResult } from '../../../../src/shared/base/results.ts';
import { entryAt } from '../../../support/entry-context.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const TROUBLE = { outcome: 'unknown', code: 'timed-out', reason: 'the reason' } as const;
const DONE = { outcome: 'ok', value: null };
const COMMAND = Uint8Array.of(1, 2, 3);

function machineOf(...instructions: Instruction[]): KeyValueMachine {
  const values = new KeyValueMachine();
  values.upgrade(FIRST_CLUSTER_VERSION, CLUSTER_VERSION, 1);
  values.transact(instructions, entryAt(2));
  return values;
}

const FALLBACK: Fallback = {
  values: machineOf({ op: 'SET', key: 'a', val: 'fallback' }),
  index: 30,
  markAt: () => 0,
  isForRejoin: false,
};

/** The operations of a node whose cluster is the test. */
function rig(overrides: object = {}) {
  const node = {
    clock: new ManualClock(),
    follow: null,
    values: machineOf({ op: 'SET', key: 'a', val: 'own' }),
    raft: { commitIndex: 8, log: { lastIndex: 9 }, role: 'follower', options: { tickMs: 50 } },
    lease: { id: 5 as number | null },
    driver: { stop: vi.fn(), unsentRequests: () => 'the unsent requests' },
    calls: {
      read: vi.fn<(timeout: number, done: OnRead) => void>(),
      readUnordered: vi.fn<(timeout: number, done: OnRead) => void>(),
      submit: vi.fn<(write: PageWrite) => void>(),
      queue: { add: vi.fn<(call: QueuedCall) => void>(), expire: vi.fn() },
    },
    session: {
      add: vi.fn(),
      command: vi.fn<(bytes: Uint8Array, timeout: number, done: () => void) => void>(),
    },
    sideSession: { add: vi.fn() },
    clients: { add: vi.fn() },
    applied: { hold: (write: PageWrite, result: WriteResult) => write.respond(result) },
    registers: {
      request: vi.fn<(request: object, timeoutMs: number, done: (result: RegisterResult) => void) => void>(),
    },
    ...overrides,
  };
  const operations = new NodeOperations(node as unknown as NodeOperationDeps);
  const results: unknown[] = [];
  const done = (result: unknown): void => void results.push(result);
  const read = (call: Partial<CallOf<'items'>> = {}): void =>
    operations.items(done, { method: 'items', of: ['a'], consistency: 'linearizable', ...call }, 70);
  const write = (call: Partial<CallOf<'transact'>> = {}): PageWrite => {
    const respond = (id: number, result: WriteResult): void => done({ id, ...result });
    operations.transact(respond, 4, { method: 'transact', command: COMMAND, session: null, ...call }, 70);
    return node.calls.submit.mock.lastCall?.[0] ?? expect.unreachable();
  };
  return { node, operations, results, done, read, write };
}

const committed = (result: MachineResult): CommandResult => ({
  outcome: 'ok',
  index: 12,
  term: 3,
  value: encodeResult(result),
});

describe('a read', () => {
  it.each([
    ['read', {}],
    ['readUnordered', { isUnordered: true }],
  ] as const)('through calls.%s returns the state at its confirmation, or the failure', (method, options) => {
    const { node, read, results } = rig({ localReads: { isBehind: true, fallback: FALLBACK } });
    read({ of: ['missing', 'a'], ...options });
    read(options);
    node.values.transact([{ op: 'SET', key: 'a', val: 'newer' }], entryAt(6));
    const [first, second] = node.calls[method].mock.calls;
    expect(first?.[0]).toBe(70);
    first?.[1](null);
    second?.[1](TROUBLE);
    const items = [{ key: 'a', value: 'newer', revision: 6, createdRevision: 2, version: 2 }];
    expect(results).toEqual([{ outcome: 'ok', commitIndex: 8, lastIndex: 9, items }, TROUBLE]);
  });

  it('of keys names the owner of an ephemeral key, and says whether that is this tab', () => {
    const values = machineOf(
      { op: 'OWN', key: 'mine', val: '', owner: 5 },
      { op: 'OWN', key: 'theirs', val: '', owner: 1 },
    );
    const { read, results } = rig({ values });
    read({ of: ['mine', 'theirs'], consistency: 'local' });
    const items = [
      { key: 'mine', owner: 5, isOwn: true },
      { key: 'theirs', owner: 1, isOwn: false },
    ];
    expect(results).toMatchObject([{ items }]);
  });

  it.each([
    ['a node that is up to date', { isBehind: false, fallback: null }, 'own', 8, 9],
    ['a node without other replicas', undefined, 'own', 8, 9],
    ['a node with a fallback', { isBehind: true, fallback: FALLBACK }, 'fallback', 30, 0],
  ])('that is local needs no majority on %s', (_, localReads, value, commitIndex, lastIndex) => {
    const { read, results } = rig({ localReads });
    for (const of of [['a'], rangeOfPrefix('')]) read({ of, consistency: 'local' });
    const items = [{ key: 'a', value, revision: 2, createdRevision: 2, version: 1 }];
    const result = { outcome: 'ok', commitIndex, lastIndex, items };
    expect(results).toEqual([result, result]);
  });

  it('that is local goes through the leader on a node that is behind and has no fallback', () => {
    const { node, read, results } = rig({ localReads: { isBehind: true, fallback: null } });
    read({ consistency: 'local' });
    expect([results, node.calls.read.mock.calls.length]).toEqual([[], 1]);
  });

  it('of the locks returns their queues, or the failure', () => {
    const lock = {
      op: 'LOCK',
      key: 'job',
      owner: 5,
      mode: 'shared',
      ifAvailable: false,
      steal: false,
    } as const;
    const { node, operations, results, done } = rig({ values: machineOf(lock) });
    for (const failure of [null, TROUBLE]) {
      operations.locks(done, { method: 'locks' }, 70);
      node.calls.read.mock.lastCall?.[1](failure);
    }
    expect(results).toMatchObject([{ outcome: 'ok', queues: [['job', [{ owner: 5 }]]] }, TROUBLE]);
  });
});

describe('a capture', () => {
  const contentsOf = (operations: NodeOperations, result: unknown): unknown[] => {
    const { revision, view } = operations.takeCapture((result as { value: string }).value);
    return [revision, ...view.entries()];
  };

  it('keeps its own state until the page takes it, once', () => {
    const { node, operations, results, done } = rig();
    operations.capture(done, { method: 'capture', consistency: 'local' }, 70);
    operations.capture(done, { method: 'capture', consistency: 'linearizable' }, 70);
    node.values.transact([{ op: 'SET', key: 'a', val: 'newer' }], entryAt(6));
    node.calls.read.mock.lastCall?.[1](null);
    expect(results.map((result) => contentsOf(operations, result))).toEqual([
      [2, ['a', 'own']],
      [6, ['a', 'newer']],
    ]);
    expect(() => contentsOf(operations, results[0])).toThrow('once');
  });

  it('uses the fallback only if it is local, and fails if its read fails', () => {
    const { node, operations, results, done } = rig({ localReads: { isBehind: true, fallback: FALLBACK } });
    for (const consistency of ['local', 'linearizable', 'linearizable'] as const)
      operations.capture(done, { method: 'capture', consistency }, 70);
    node.calls.read.mock.calls[0]?.[1](null);
    node.calls.read.mock.calls[1]?.[1](TROUBLE);
    expect(contentsOf(operations, results[0])).toEqual([2, ['a', 'fallback']]);
    expect(contentsOf(operations, results[1])).toEqual([2, ['a', 'own']]);
    expect(results[2]).toEqual(TROUBLE);
  });
});

describe('a write', () => {
  const PLACE = { id: 1, sequence: 2, lowestPending: 2 };

  it.each([
    [{}, 'session'],
    [{ usesSideSession: false, needsOwner: false }, 'session'],
    [{ usesSideSession: true }, 'sideSession'],
    [{ usesSideSession: true, needsOwner: true }, 'session'],
    [{ session: PLACE }, 'clients'],
  ] as const)('with %j is sent only through %s', (call, route) => {
    const { node, write } = rig();
    const sent = write(call);
    sent.send();
    const routes = (['session', 'sideSession', 'clients'] as const).flatMap((name) =>
      node[name].add.mock.calls.map((args: unknown[]) => [name, ...args]),
    );
    expect(routes).toEqual([route === 'clients' ? [route, PLACE, sent] : [route, sent]]);
    expect([sent.bytes, sent.deadline]).toEqual([COMMAND, node.clock.now() + 70]);
  });

  it('reports its log position, the revision that replaces it, or its failure', () => {
    const { write, results } = rig();
    write().onResult(committed({ applied: true }));
    write().onResult({ ...committed({ applied: true }), revision: 10 });
    write().onResult(TROUBLE);
    write().fail(TROUBLE);
    write().onResult(committed({ applied: false, malformed: 'why' }));
    expect(results).toEqual([
      { id: 4, outcome: 'ok', index: 12, term: 3 },
      { id: 4, outcome: 'ok', index: 10, term: 3 },
      { id: 4, ...TROUBLE },
      { id: 4, ...TROUBLE },
      { id: 4, outcome: 'failed', code: 'invalid', reason: 'why' },
    ]);
  });

  const SIXTY = 'x'.repeat(60);
  it.each([
    [{ expected: 'new', actual: null }, 'assertion', '"k" is absent, not "new": nothing was changed.'],
    [{ expected: `${SIXTY}y`, actual: SIXTY }, 'assertion', `"k" is "${SIXTY}", not "${SIXTY}…"`],
    [{ measure: 'version', actual: 7 }, 'assertion', '"k" has version 7, which is not the expected one'],
    [{ measure: 'range', actual: 0 }, 'assertion', 'A range of keys has changed'],
    [{ measure: 'lock', actual: 0 }, 'assertion', 'The lock "k" is no longer held with this token.'],
    [{ measure: 'room', actual: 0 }, 'assertion', 'Too many tabs wait for locks.'],
    [{ measure: 'session', actual: 0 }, 'session-expired', 'for too long to own "k"'],
  ] as const)('that is rejected with %j fails as %s, and says why', (rejection, code, text) => {
    const { write, results } = rig();
    write().onResult(committed({ applied: false, key: 'k', ...rejection }));
    const reason: unknown = expect.stringContaining(text);
    expect(results).toEqual([{ id: 4, outcome: 'failed', code, reason, index: 12 }]);
  });
});

describe('leaving', () => {
  it.each([
    ['follower', 0],
    ['leader', 100],
  ])('on a %s ends the lease’s ownership, and responds %i ms after the commit', (role, delayMs) => {
    const { node, operations, results, done } = rig();
    node.raft.role = role;
    operations.leave(done, { method: 'leave' }, 70);
    expect(node.calls.queue.add.mock.lastCall?.[0].start(60)).toBe(true);
    const [bytes, timeout, onCommit] = node.session.command.mock.lastCall ?? expect.unreachable();
    expect([bytes, timeout]).toEqual([encodeTransaction([{ op: 'DISOWN', key: '', owner: 5 }]), 60]);
    onCommit();
    node.clock.advance(delayMs - 1);
    expect(results).toEqual([]);
    node.clock.advance(1);
    expect(results).toEqual([DONE]);
  });

  it('without a lease writes nothing, and fails if its turn does not come', () => {
    const { node, operations, results, done } = rig({ lease: { id: null } });
    operations.leave(done, { method: 'leave' }, 70);
    const [call] = node.calls.queue.add.mock.lastCall ?? expect.unreachable();
    call.start(70);
    call.fail?.(TROUBLE);
    expect([call.timeout, results, node.session.command.mock.calls]).toEqual([70, [DONE, TROUBLE], []]);
  });
});

it('retiring stops the node and fails its queued calls before it responds', () => {
  const { node, operations, results, done } = rig();
  operations.retire(done);
  const reason = 'A new member replaces this one.';
  expect(node.driver.stop.mock.calls).toEqual([[reason, 'the unsent requests']]);
  expect(node.calls.queue.expire.mock.calls).toEqual([[{ outcome: 'failed', code: 'not-running', reason }]]);
  expect(results).toEqual([]);
  node.clock.settle();
  expect(results).toEqual([DONE]);
});

describe('a register', () => {
  const OK = { outcome: 'ok', value: 'v', tag: { counter: 6 }, epoch: 2 } as RegisterResult;
  const READ = { method: 'readRegister', key: 'k' } as const;
  const WRITE = { method: 'writeRegister', key: 'k', value: 'v' } as const;

  it.each([
    [OK, { outcome: 'ok', value: 'v' }, { outcome: 'ok', index: 6, term: 2 }],
    [
      { ...OK, tag: null },
      { outcome: 'ok', value: 'v' },
      { outcome: 'ok', index: 0, term: 2 },
    ],
    [TROUBLE, TROUBLE, TROUBLE],
  ])('read and write translate the result %j', (result, ...expected) => {
    const { node, operations, results, done } = rig();
    operations.readRegister(done, READ, 70);
    operations.writeRegister(done, WRITE, 80);
    const { calls } = node.registers.request.mock;
    expect(calls.map((args) => args.slice(0, 2))).toEqual([
      [{ kind: 'read', key: 'k' }, 70],
      [{ kind: 'write', key: 'k', value: 'v' }, 80],
    ]);
    for (const [, , onResult] of calls) onResult(result);
    expect(results).toEqual(expected);
  });

  it('call is invalid on a node without registers', () => {
    const { operations, results, done } = rig({ registers: null });
    operations.readRegister(done, READ, 70);
    operations.writeRegister(done, WRITE, 70);
    const failure = { outcome: 'failed', code: 'invalid', reason: 'This node has no registers.' };
    expect(results).toEqual([failure, failure]);
  });
});

it('a call goes to the module with its timeout, and is invalid on a node without one', async () => {
  const call = { method: 'invoke', f: 'get', args: '["k"]' } as const;
  const invoke = vi.fn(() => Promise.resolve(TROUBLE));
  const run = (overrides: object) => new Promise((done) => rig(overrides).operations.invoke(done, call, 70));
  expect(await run({ invoke })).toEqual(TROUBLE);
  expect(invoke.mock.calls).toEqual([[call, 70]]);
  expect(await run({})).toMatchObject({ outcome: 'failed', code: 'invalid' });
});

it('a node that keeps a trace records each operation with its subject and outcome, and still responds', () => {
  const trace: unknown[] = [];
  const follow: Follow = (operation, about, responseOf, onResponse) => (result) => {
    const response = responseOf(result);
    trace.push([operation, about, response.outcome]);
    onResponse(response);
  };
  const { node, operations, results, done, read, write } = rig({ follow });
  for (const of of [['a', 'b'], [], rangeOfPrefix('p')]) read({ of });
  for (const [, onRead] of node.calls.read.mock.calls) onRead(null);
  const sent = write();
  sent.send();
  sent.onResult(committed({ applied: true }));
  operations.readRegister(done, { method: 'readRegister', key: 'r' }, 70);
  operations.writeRegister(done, { method: 'writeRegister', key: 'w', value: null }, 70);
  for (const [, , onResult] of node.registers.request.mock.calls) onResult(TROUBLE);
  expect(trace).toEqual([
    ['read', 'a', 'ok'],
    ['read', null, 'ok'],
    ['read', 'p', 'ok'],
    ['transact', COMMAND, 'ok'],
    ['register read', 'r', 'unknown'],
    ['register write', 'w', 'unknown'],
  ]);
  expect(results).toHaveLength(6);
});
