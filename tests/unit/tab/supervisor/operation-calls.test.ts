import { afterEach, describe, expect, it } from 'vitest';
import type { Timeout } from '../../../../src/shared/base/deadline.ts';
import {
  decodeTransaction,
  encodeTransaction,
  type Instruction,
} from '../../../../src/core/kv/instruction.ts';
import { OperationCalls } from '../../../../src/tab/supervisor/operation-calls.ts';
import type { CallOf, OperationCall, OperationHandlers } from '../../../../src/node/contract/contract.ts';
import { serveOperations } from '../../../../src/node/operations/operation-port.ts';
import { systemClock } from '../../../../src/shared/base/clock.ts';

const WRITTEN = { outcome: 'ok', index: 7, term: 2 } as const;
const set = (key: string): Instruction[] => [{ op: 'SET', key, val: 'v' }];
const transact = (key: string): CallOf<'transact'> => ({
  method: 'transact',
  command: encodeTransaction(set(key)),
  session: null,
  needsOwner: key === 'key',
});
const readAll: CallOf<'items'> = {
  method: 'items',
  of: { from: '', to: null, limit: 9, isReversed: true },
  consistency: 'local',
};

let calls: OperationCalls | null = null;
afterEach(() => calls?.close());

/** Both ends of one port; `messages`: how many have come. */
function connected(handlers: Partial<OperationHandlers>): {
  calls: OperationCalls;
  messages: { count: number };
} {
  const { port1, port2 } = new MessageChannel();
  const messages = { count: 0 };
  serveOperations(port2, handlers as OperationHandlers, {
    timeoutOf: (leftMs) => leftMs,
    post: () => undefined,
    postSeen: () => undefined,
    handle: () => undefined,
  });
  const { onmessage } = port2;
  port2.onmessage = (event: MessageEvent<Uint8Array>) => {
    messages.count += 1;
    onmessage?.call(port2, event);
  };
  calls = new OperationCalls(port1, systemClock);
  return { calls, messages };
}

describe('the message port for operations', () => {
  it('ends a call that is made after the worker has ended', async () => {
    const { calls: port } = connected({ items: () => undefined });
    const earlier = port.call(readAll, 1000);
    port.close();
    expect(await port.call(readAll, 1000)).toEqual(await earlier);
  });

  it('batches calls from one task into one message, and responds to each', async () => {
    const { calls: port, messages } = connected({
      transact: (respond, id, { command }) =>
        respond(id, { ...WRITTEN, index: Number(decodeTransaction(command)[0]?.key) }),
    });
    const responses = await Promise.all([1, 2, 3].map((key) => port.call(transact(String(key)), 1000)));
    expect(responses).toEqual([1, 2, 3].map((index) => ({ ...WRITTEN, index })));
    expect(messages.count).toBe(1);
    await port.call(transact('4'), 1000);
    expect(messages.count).toBe(2);
  });

  it('passes every call and response through unchanged', async () => {
    const taken: { call: OperationCall; timeoutMs: Timeout }[] = [];
    const take =
      <R>(response: R) =>
      (done: (result: R) => void, call: OperationCall, timeoutMs: Timeout): void => {
        taken.push({ call, timeoutMs });
        done(response);
      };
    const items = [
      { key: '__proto__', value: 'own' },
      { key: 'schlüssel-🔑', value: 'x'.repeat(70_000) },
    ].map((item) => ({ ...item, revision: 3, createdRevision: 2, version: 1 }));
    const failed = { outcome: 'failed', code: 'no-leader', reason: 'Keiner da: „niemand“' } as const;
    const unknown = { outcome: 'unknown', code: 'timed-out', reason: '' } as const;
    const { calls: port } = connected({
      items: take({ outcome: 'ok', items, commitIndex: 2 ** 40, lastIndex: 2 ** 40 + 1 }),
      transact: (respond, id, call, timeoutMs) =>
        take(failed)((result) => respond(id, result), call, timeoutMs),
      readRegister: take({ outcome: 'ok', value: null }),
      writeRegister: take(unknown),
    });
    const asked: OperationCall[] = [
      { method: 'items', of: ['a', 'ü', '', 'z'.repeat(300)], consistency: 'linearizable' },
      readAll,
      { ...transact('key'), session: { id: 2 ** 33, sequence: 9, lowestPending: 3 } },
      transact('key'),
      { method: 'readRegister', key: 'register' },
      { method: 'writeRegister', key: 'register', value: 'y'.repeat(300) },
      { method: 'writeRegister', key: 'register', value: null },
    ];
    const responses = await Promise.all(asked.map((call) => port.call(call, 0.25)));
    expect(taken.map(({ call }) => call)).toEqual(asked);
    // In whole milliseconds, and none of them is given up before its time.
    expect(new Set(taken.map(({ timeoutMs }) => timeoutMs))).toEqual(new Set([1]));
    const read = { outcome: 'ok', items, commitIndex: 2 ** 40, lastIndex: 2 ** 40 + 1 };
    const value = { outcome: 'ok', value: null };
    expect(responses).toEqual([read, read, failed, failed, value, unknown, unknown]);
  });

  it('rejects only the call that cannot be serialized', async () => {
    const { calls: port } = connected({ transact: (respond, id) => respond(id, WRITTEN) });
    const odd = { method: 'items', of: new Set(['a']), consistency: 'local' } as unknown as CallOf<'items'>;
    const [before, rejected, after] = await Promise.allSettled(
      [transact('before'), odd, transact('after')].map((call) => port.call(call, 1000)),
    );
    expect([before, after]).toEqual(Array(2).fill({ status: 'fulfilled', value: WRITTEN }));
    expect(rejected).toMatchObject({ status: 'rejected' });
    // Also where it is the first of its message.
    const [alone, next] = await Promise.allSettled(
      [odd, transact('next')].map((call) => port.call(call, 1000)),
    );
    expect([alone?.status, next?.status]).toEqual(['rejected', 'fulfilled']);
  });

  it('rejects only the call whose response cannot be serialized', async () => {
    const { calls: port } = connected({
      transact: (respond, id) => respond(id, WRITTEN),
      readRegister: (done) => done({ outcome: 'ok', value: 7 as unknown as string }),
    });
    const [bad, good] = await Promise.allSettled([
      port.call({ method: 'readRegister', key: 'k' }, 1000),
      port.call(transact('k'), 1000),
    ]);
    expect(bad.status).toBe('rejected');
    expect(good).toEqual({ status: 'fulfilled', value: WRITTEN });
  });

  it('reports a bug in the worker as an error of the affected call', async () => {
    const { calls: port } = connected({
      transact: () => {
        throw new Error('a bug');
      },
      items: (done) => done({ outcome: 'ok', items: [], commitIndex: 1, lastIndex: 1 }),
    });
    const failing = port.call(transact('key'), 1000);
    const read = port.call(readAll, 1000);
    await expect(failing).rejects.toThrow('a bug');
    expect(await read).toMatchObject({ outcome: 'ok' });
  });

  it('resolves all in-flight calls as unknown once the node has stopped', async () => {
    const { calls: port } = connected({ transact: () => undefined });
    const waiting = port.call(transact('key'), 1000);
    port.close();
    expect(await waiting).toMatchObject({ outcome: 'unknown', code: 'not-running' });
  });
});

describe('a node that retires', () => {
  const REFUSED = { outcome: 'failed', code: 'not-a-member', reason: '' } as const;
  const READ = { outcome: 'ok', items: [], commitIndex: 1, lastIndex: 1 } as const;
  const read = { ...readAll, consistency: 'linearizable' } as const;

  it.each<[string, OperationCall, object | null, string[]]>([
    ['a refused write', transact('b'), REFUSED, ['transact', 'transact']],
    ['a read without a response', read, null, ['transact', 'items']],
    ['a refused read', read, { ...REFUSED, outcome: 'unknown' }, ['transact', 'items']],
    ['a read that has failed', read, { ...REFUSED, code: 'no-leader' }, ['transact']],
    ['a local read', readAll, READ, ['transact']],
    ['a write that has failed', transact('b'), { ...REFUSED, code: 'too-large' }, ['transact']],
    ['a read that has succeeded', read, READ, []],
    ['a lock query', { method: 'locks' }, { outcome: 'ok', queues: [] }, []],
    ['a write that has succeeded', transact('b'), WRITTEN, []],
    ['a write whose condition has failed', transact('b'), { ...REFUSED, code: 'assertion', index: 7 }, []],
    ['a write with an unknown outcome', transact('b'), { ...REFUSED, outcome: 'unknown' }, []],
    ['a write without a response', transact('b'), null, []],
  ])('keeps the order of a refused write and %s', async (_, second, response, expected) => {
    const responses = [REFUSED, response];
    const handle = (done: (result: never) => void): void => {
      const next = responses.shift();
      if (next) done(next as never);
    };
    const { calls: port } = connected({
      transact: (respond, id) => handle((result) => respond(id, result)),
      items: handle,
      locks: handle,
      retire: (done) => done({ outcome: 'ok', value: null }),
    });
    const handedBack: string[] = [];
    port.isReplaceable = true;
    port.onHandedBack = ({ call }) => handedBack.push(call.method);
    const first = port.call(transact('a'), 60_000);
    void port.call(second, 60_000);
    await port.retire();
    port.close();
    expect(handedBack).toEqual(expected);
    if (expected.length === 0) expect(await first).toEqual(REFUSED);
  });

  it.each([
    ['immediately if no member will replace the node', false, 60_000],
    ['at its deadline if the node has not been replaced by then', true, 0],
  ])('fails a refused write %s', async (_, isReplaceable, timeoutMs) => {
    const { calls: port } = connected({ transact: (respond, id) => respond(id, REFUSED) });
    if (isReplaceable) port.isReplaceable = true;
    expect(await port.call(transact('a'), timeoutMs)).toEqual(REFUSED);
  });
});
