import { expect, it, vi } from 'vitest';
import type { OperationHandlers } from '../../../../src/node/contract/contract.ts';
import { serveOperations } from '../../../../src/node/operations/operation-port.ts';
import type { Subscriptions } from '../../../../src/node/operations/subscriptions.ts';
import { TransferProgress } from '../../../../src/shared/base/deadline.ts';
import { OperationCalls } from '../../../../src/tab/supervisor/operation-calls.ts';
import { settled } from '../../../support/held-storage.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const WRITE = { method: 'transact', command: Uint8Array.of(1), session: null } as const;
const WRITTEN = { outcome: 'ok', index: 7, term: 2 } as const;

/** Connects a page to the worker's end of the port. Messages arrive at once, and transfer their buffers. */
function connect(handlers: Partial<OperationHandlers>) {
  const endTo = (other: () => MessagePort) =>
    ({
      postMessage: vi.fn((message: unknown, transfer: Transferable[] = []) => {
        const data = structuredClone(message, { transfer });
        other().onmessage?.({ data } as MessageEvent);
      }),
    }) as unknown as MessagePort;
  const pageEnd: MessagePort = endTo(() => workerEnd);
  const workerEnd: MessagePort = endTo(() => pageEnd);
  const subscriptions: Parameters<typeof serveOperations>[2] = {
    post: () => undefined,
    postSeen: () => undefined,
    handle: vi.fn<Subscriptions['handle']>(),
    timeoutOf: (leftMs, idleMs) => leftMs + idleMs / 1000,
  };
  serveOperations(workerEnd, handlers as OperationHandlers, subscriptions);
  const clock = new ManualClock();
  return { clock, subscriptions, page: new OperationCalls(pageEnd, clock) };
}

it('each call of a batch gets its own timeout and response, and an exception rejects only its call', async () => {
  const { clock, page } = connect({
    readRegister(done, { key }, timeout) {
      if (key === 'bad') throw new Error('a bug');
      done({ outcome: 'ok', value: `${key} ${Number(timeout)}` });
    },
  });
  const results = await Promise.allSettled([
    page.call({ method: 'readRegister', key: 'fixed' }, 70),
    page.call({ method: 'readRegister', key: 'bad' }, 70),
    page.call({ method: 'readRegister', key: 'sliding' }, new TransferProgress(clock).timeout(500, 80)),
  ]);
  expect(results).toMatchObject([
    { value: { value: 'fixed 70' } },
    { reason: { message: 'Error: a bug' } },
    { value: { value: 'sliding 80.5' } },
  ]);
});

it('a call of a module reaches its handler with its method and arguments', async () => {
  const { page } = connect({ invoke: (done, { f, args }) => done({ outcome: 'ok', value: f + args }) });
  const result = await page.call({ method: 'invoke', f: 'put', args: '["é",1]' }, 70);
  expect(result).toEqual({ outcome: 'ok', value: 'put["é",1]' });
});

it('a write reaches its handler with its choice of session', async () => {
  const sides: unknown[] = [];
  const { page } = connect({
    transact(respond, id, { command, usesSideSession = false }, timeout) {
      sides.push([...command, usesSideSession, timeout]);
      respond(id, WRITTEN);
    },
  });
  const writes = [false, true].map((usesSideSession) => page.call({ ...WRITE, usesSideSession }, 70));
  expect(await Promise.all(writes)).toEqual([WRITTEN, WRITTEN]);
  expect(sides).toEqual([
    [1, false, 70],
    [1, true, 70],
  ]);
});

it('a request goes to the subscriptions, and an event never overtakes an earlier message', async () => {
  const { page, subscriptions } = connect({});
  const received: unknown[] = [];
  page.onSeen = (write) => received.push(write);
  page.onEvent = (event) => received.push(event);
  page.post({ type: 'wake' });
  subscriptions.postSeen({ index: 7, term: 2 });
  subscriptions.post({ type: 'released', id: 1 });
  await settled();
  expect(subscriptions.handle).toHaveBeenCalledExactlyOnceWith({ type: 'wake' });
  expect(received).toEqual([
    { index: 7, term: 2 },
    { type: 'released', id: 1 },
  ]);
});
